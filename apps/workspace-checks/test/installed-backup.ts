/** The AWS SDK loads each provider of credentials only when it needs that provider. */
import { hash } from 'node:crypto';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';

import { expect } from '@jest/globals';

import { type Installation, temporaryFolder } from './installation.js';
import { bucketName, startMockAws } from './mock-aws.js';

interface Settings {
  readonly variables?: Record<string, string>;
  /** The files in the user's home, by their paths. */
  readonly files?: Record<string, string>;
}

const profile = (...lines: string[]): string => ['[default]', ...lines].join('\n');

/** Each source yields its own name as the access key. */
const sources = {
  environment: () => ({ variables: { AWS_ACCESS_KEY_ID: 'environment', AWS_SECRET_ACCESS_KEY: 'made-up' } }),
  profile: () => ({
    files: { '.aws/credentials': profile('aws_access_key_id = profile', 'aws_secret_access_key = made-up') },
  }),
  process: (_, home) => ({
    files: {
      '.aws/config': profile(`credential_process = cat "${join(home, 'keys.json')}"`),
      'keys.json': JSON.stringify({ Version: 1, AccessKeyId: 'process', SecretAccessKey: 'made-up' }),
    },
  }),
  sso: (url) => ({
    files: {
      '.aws/config': profile(
        'sso_session = work',
        'sso_account_id = 1',
        'sso_role_name = backup',
        '[sso-session work]',
        'sso_region = us-east-1',
        `sso_start_url = ${url}`,
      ),
      [`.aws/sso/cache/${hash('sha1', 'work')}.json`]: JSON.stringify({
        accessToken: 'made-up',
        expiresAt: '2100-01-01T00:00:00Z',
      }),
    },
  }),
  'web-identity': (_, home) => ({
    variables: {
      AWS_WEB_IDENTITY_TOKEN_FILE: join(home, 'token'),
      AWS_ROLE_ARN: 'arn:aws:iam::1:role/backup',
    },
    files: { token: 'made-up' },
  }),
  container: (url) => ({ variables: { AWS_CONTAINER_CREDENTIALS_FULL_URI: `${url}/container` } }),
  instance: () => ({ variables: { AWS_EC2_METADATA_DISABLED: 'false' } }),
} satisfies Record<string, (url: string, home: string) => Settings>;

export const credentialSources = Object.keys(sources) as (keyof typeof sources)[];

/** Backs a cluster up to a bucket with the installed `kv`, deletes a key, and restores it from the bucket. */
export async function expectBackupToBucket(
  application: Installation,
  { endpoints }: { endpoints: string },
  source: keyof typeof sources,
): Promise<void> {
  const aws = await startMockAws();
  const home = await temporaryFolder();
  try {
    const { variables, files }: Settings = sources[source](aws.url, home);
    // If the SDK ignored the endpoint, it could otherwise reach the real AWS.
    const noLookups = "require('node:dns').lookup = (host) => { throw new Error(`looked up ${host}`); };";
    for (const [path, text] of Object.entries({ 'no-lookups.cjs': noLookups, ...files })) {
      await mkdir(dirname(join(home, path)), { recursive: true });
      await writeFile(join(home, path), text);
    }
    const kv = (...words: string[]) =>
      application.run('node_modules/.bin/kv', words, {
        HOME: home,
        NODE_OPTIONS: `--require "${join(home, 'no-lookups.cjs')}"`,
        KV_ENDPOINTS: endpoints,
        AWS_REGION: 'us-east-1',
        AWS_ENDPOINT_URL: aws.url,
        AWS_EC2_METADATA_SERVICE_ENDPOINT: aws.url,
        AWS_EC2_METADATA_DISABLED: 'true',
        ...variables,
      });
    const key = `backed-up/${source}`;
    await kv('put', key, 'saved');
    await kv('backup', `s3://${bucketName}/kv`);
    await kv('delete', key);
    await kv('import', `s3://${bucketName}/kv`, '--prefix', key);
    expect(await kv('get', key)).toBe('saved\n');
    expect([...aws.signers]).toEqual([source]);
  } finally {
    aws.stop();
    await rm(home, { recursive: true });
  }
}
