/** A destination on any store that speaks S3. The library finds the credentials by the usual variables, files and roles of AWS. */
import { homedir } from 'node:os';

import {
  DeleteObjectCommand,
  GetObjectCommand,
  ListObjectsV2Command,
  PutObjectCommand,
  S3Client,
} from '@aws-sdk/client-s3';

import { UsageError } from '../errors.js';
import type { CliIo } from '../io.js';
import type { Destination } from './destination.js';

/** A request with its retries may take this long. No file has much more than 4 MiB. */
const requestMsMax = 60_000;

export function bucketAt(name: string, env: CliIo['env']): Destination {
  const [, Bucket, path = ''] = /^s3:\/\/([\w.-]+)(?:\/+(.*?))?\/*$/is.exec(name) ?? [];
  if (Bucket === undefined) throw new UsageError('a bucket is given as s3://BUCKET or s3://BUCKET/PREFIX');
  const folder = path === '' ? '' : `${path}/`;
  const isOtherStore = Boolean(env['AWS_ENDPOINT_URL_S3'] || env['AWS_ENDPOINT_URL']);
  const region = env['AWS_REGION'] || env['AWS_DEFAULT_REGION'] || (isOtherStore ? 'us-east-1' : undefined);
  prepareEnvironment();
  const client = new S3Client({
    ...(region !== undefined && { region }),
    followRegionRedirects: true,
    // Other stores often have no host name for each bucket, and know no newer checksums. The files have their own.
    forcePathStyle: isOtherStore,
    requestChecksumCalculation: 'WHEN_REQUIRED',
    responseChecksumValidation: 'WHEN_REQUIRED',
  });

  /** The library's errors name neither the bucket nor the file, and some have no message. */
  async function request<Result>(file: string, send: (options: Timed) => Promise<Result>): Promise<Result> {
    const abortSignal = AbortSignal.timeout(requestMsMax);
    try {
      return await send({ abortSignal });
    } catch (cause) {
      const { message, code, name: kind } = cause as NodeJS.ErrnoException;
      const reason = abortSignal.aborted ? `no answer within ${requestMsMax} ms` : message || code || kind;
      throw new Error(`s3://${Bucket}/${folder}${file}: ${reason}`, { cause });
    }
  }
  const at = (file: string) => ({ Bucket, Key: folder + file });

  return {
    name,
    async list(prefix = '') {
      const files = new Map<string, number>();
      let ContinuationToken: string | undefined;
      do {
        const input = { Bucket, Prefix: folder + prefix, Delimiter: '/', ContinuationToken };
        const page = await request(prefix, (options) =>
          client.send(new ListObjectsV2Command(input), options),
        );
        for (const { Key, Size = 0 } of page.Contents ?? []) files.set(Key!.slice(folder.length), Size);
        ContinuationToken = page.IsTruncated === true ? page.NextContinuationToken : undefined;
      } while (ContinuationToken !== undefined);
      return files;
    },
    read: (file) =>
      request(file, async (options) => {
        const { Body } = await client.send(new GetObjectCommand(at(file)), options);
        return Buffer.from(await Body!.transformToByteArray());
      }),
    async write(file, Body) {
      await request(file, (options) => client.send(new PutObjectCommand({ ...at(file), Body }), options));
    },
    async delete(file) {
      await request(file, (options) => client.send(new DeleteObjectCommand(at(file)), options));
    },
    close: () => client.destroy(),
  };
}

/** The library takes these settings only from the environment of the process. */
function prepareEnvironment(): void {
  // It warns on Node 20 of its later versions, which a user of this command cannot choose anyway.
  process.env['AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED'] ??= 'true';
  try {
    homedir();
  } catch {
    // It looks for ~/.aws, and ends the process if the user has no home, as a dynamic user of systemd.
    process.env['HOME'] = '/';
  }
}

interface Timed {
  readonly abortSignal: AbortSignal;
}
