/** Finds a bucket's endpoint, region and style of address. The library finds the credentials by the variables, files and roles of AWS. */
import { homedir } from 'node:os';

import { S3Client, type S3ServiceException } from '@aws-sdk/client-s3';

import { UsageError } from '../errors.js';
import type { CliIo } from '../io.js';
import { withStallTimeout } from './stall-timeout.js';

/** An error of the store, the library or the network. */
export type BucketError = NodeJS.ErrnoException & Partial<S3ServiceException> & { readonly Region?: string };

export interface BucketClient {
  /** Runs a request, and runs it once more if its error shows a better region or style of address, or if refused credentials were renewed. */
  run<Result>(send: (client: S3Client) => Promise<Result>): Promise<Result>;
  /** Returns whether any request has succeeded, which shows that the settings are right. */
  hasSucceeded(): boolean;
  close(): void;
}

const unknownHostCodes = new Set(['ENOTFOUND', 'EAI_AGAIN', 'ERR_TLS_CERT_ALTNAME_INVALID']);

/** Stores have no common code for expired or revoked credentials, but they answer with one of these statuses. */
const refusalStatuses = new Set([400, 401, 403]);

/** A client passes its options on to the providers of credentials. Without this one they read the files in ~/.aws only once. */
const credentialOptions = { ignoreCache: true };

export async function openBucketClient(env: CliIo['env']): Promise<BucketClient> {
  let style = styleOf(env);
  prepareEnvironment();
  const { config } = new S3Client();
  const isOtherStore = Boolean(await config.serviceConfiguredEndpoint?.());
  let region = env['AWS_REGION'] || env['AWS_DEFAULT_REGION'];
  region ||= await (isOtherStore ? regionOfProfile(config) : config.region().catch(explainRegion));
  let hasSucceeded = false;
  let client = newClient();
  let renewal: Promise<void> | undefined;

  function newClient(): S3Client {
    return new S3Client({
      requestHandler: withStallTimeout(config.requestHandler),
      ...credentialOptions,
      region: () => Promise.resolve(region!),
      forcePathStyle: style === 'path',
      // The region and the style may still change.
      cacheEndpoints: false,
      // Other stores often know no newer checksums. The files have their own.
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
    });
  }

  /** A client keeps its credentials, so a new one reads them again. The old one stays if they are the same, or cannot be read just now. */
  async function renewCredentials(): Promise<void> {
    const fresh = newClient();
    // The profile may name another store by now, which must not get the rest of a series.
    Object.assign(fresh.config, { serviceConfiguredEndpoint: config.serviceConfiguredEndpoint });
    const [before, after] = await Promise.all([client, fresh].map(credentialsOf));
    if (after !== undefined && after !== before) client = fresh;
    renewal = undefined;
  }

  function correctSettings({ code = '', $response, Region }: BucketError): void {
    // The library's `followRegionRedirects` would send every request twice, and fails when requests overlap.
    if ($response?.statusCode === 301 || $response?.statusCode === 400)
      region = $response.headers['x-amz-bucket-region'] || Region || region;
    if (isOtherStore && !hasSucceeded && unknownHostCodes.has(code)) style ??= 'path';
    client.config.forcePathStyle = style === 'path';
  }

  return {
    async run(send) {
      const used = { region, style, client };
      const result = await send(client).catch(async (error: unknown) => {
        correctSettings(error as BucketError);
        const isRefused = refusalStatuses.has((error as BucketError).$response?.statusCode ?? 0);
        if (isRefused && client === used.client) await (renewal ??= renewCredentials());
        if (region === used.region && style === used.style && client === used.client) throw error;
        return send(client);
      });
      hasSucceeded = true;
      return result;
    },
    hasSucceeded: () => hasSucceeded,
    close: () => config.requestHandler.destroy?.(),
  };
}

function credentialsOf(client: S3Client): Promise<string | undefined> {
  return client.config.credentials().then(
    ({ accessKeyId, secretAccessKey, sessionToken }) => [accessKeyId, secretAccessKey, sessionToken].join(),
    () => undefined,
  );
}

/** Returns undefined for AWS and for a profile's endpoint, where the bucket's own host name is tried first. */
function styleOf(env: CliIo['env']): 'path' | 'virtual' | undefined {
  const style = env['KV_S3_ADDRESSING_STYLE'];
  if (style === 'path' || style === 'virtual') return style;
  if (style) throw new UsageError(`KV_S3_ADDRESSING_STYLE is path or virtual, not ${JSON.stringify(style)}`);
  // Other stores often have no host name for each bucket.
  return env['AWS_ENDPOINT_URL_S3'] || env['AWS_ENDPOINT_URL'] ? 'path' : undefined;
}

/** The library takes the home directory only from the environment of the process. */
function prepareEnvironment(): void {
  try {
    homedir();
  } catch {
    // It looks for ~/.aws, and ends the process if the user has no home, as a dynamic user of systemd.
    process.env['HOME'] = '/';
  }
}

/** Returns the profile's region, or the one that stores without regions accept. */
async function regionOfProfile(config: S3Client['config']): Promise<string> {
  // The library would go on to ask EC2 for the machine's region, which says nothing about another store.
  const before = process.env['AWS_EC2_METADATA_DISABLED'];
  process.env['AWS_EC2_METADATA_DISABLED'] = 'true';
  const region = await config.region().catch(() => 'us-east-1');
  if (before === undefined) delete process.env['AWS_EC2_METADATA_DISABLED'];
  else process.env['AWS_EC2_METADATA_DISABLED'] = before;
  return region;
}

function explainRegion(cause: unknown): never {
  throw new Error(
    "the bucket's region is unknown; set AWS_REGION, or AWS_ENDPOINT_URL for another store than AWS",
    { cause },
  );
}
