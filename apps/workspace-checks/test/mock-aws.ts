/** A server on loopback that stands in for a bucket, and for the services of AWS that hand out credentials. */
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';

export interface MockAws {
  readonly url: string;
  /** The access keys that have signed requests to the bucket. Each service hands out its own name as the key. */
  readonly signers: ReadonlySet<string>;
  stop(): void;
}

export const bucketName = 'backups';

const expiration = '2100-01-01T00:00:00Z';

export async function startMockAws(): Promise<MockAws> {
  const files = new Map<string, Buffer>();
  const signers = new Set<string>();
  const server = createServer((request, response) => {
    void buffer(request).then((body) => {
      const content = answer(request, body);
      response.statusCode = content === undefined ? 404 : 200;
      response.end(content);
    });
  });

  function answer({ method, url = '', headers }: IncomingMessage, body: Buffer): Buffer | string | undefined {
    const { pathname, searchParams } = new URL(url, 'http://127.0.0.1');
    if (!pathname.startsWith(`/${bucketName}`)) return credentialsAt(pathname);
    signers.add(/Credential=([^/]+)/.exec(headers.authorization ?? '')?.[1] ?? 'unsigned');
    if (searchParams.has('list-type')) return listing(files, searchParams.get('prefix') ?? '');
    const key = decodeURIComponent(pathname.slice(`/${bucketName}/`.length));
    if (method === 'GET') return files.get(key);
    if (method === 'PUT') files.set(key, body);
    if (method === 'DELETE') files.delete(key);
    return '';
  }

  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return { url: `http://127.0.0.1:${port}`, signers, stop: () => void server.close() };
}

function listing(files: ReadonlyMap<string, Buffer>, prefix: string): string {
  const entries = [...files.keys()]
    .filter((key) => key.startsWith(prefix))
    .sort()
    .map((key) => `<Contents><Key>${key}</Key><Size>${files.get(key)!.length}</Size></Contents>`);
  return `<ListBucketResult><IsTruncated>false</IsTruncated>${entries.join('')}</ListBucketResult>`;
}

function credentialsAt(path: string): string | undefined {
  const rest = { SecretAccessKey: 'made-up', Token: 'made-up', Expiration: expiration };
  switch (path) {
    case '/container':
      return JSON.stringify({ AccessKeyId: 'container', ...rest });
    case '/latest/api/token':
    case '/latest/meta-data/iam/security-credentials/':
      return 'made-up';
    case '/latest/meta-data/iam/security-credentials/made-up':
      return JSON.stringify({ AccessKeyId: 'instance', ...rest });
    case '/federation/credentials':
      return JSON.stringify({
        roleCredentials: {
          accessKeyId: 'sso',
          secretAccessKey: 'made-up',
          sessionToken: 'made-up',
          expiration: Date.parse(expiration),
        },
      });
    case '/':
      return `<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
        <AccessKeyId>web-identity</AccessKeyId>
        <SecretAccessKey>made-up</SecretAccessKey>
        <SessionToken>made-up</SessionToken>
        <Expiration>${expiration}</Expiration>
      </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`;
    default:
      return undefined;
  }
}
