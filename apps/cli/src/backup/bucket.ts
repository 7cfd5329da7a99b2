/** A destination on any store that speaks S3. */
import { createHash, getFips } from 'node:crypto';

import {
  DeleteObjectCommand,
  GetObjectCommand,
  ListObjectsV2Command,
  type ListObjectsV2Output,
  PutObjectCommand,
  type S3Client,
} from '@aws-sdk/client-s3';

import { UsageError } from '../errors.js';
import type { CliIo } from '../io.js';
import { type BucketError, openBucketClient } from './bucket-client.js';
import type { Destination } from './destination.js';
import { Listing } from './listing.js';
import { StalledError } from './stall-timeout.js';

/** A failing request is repeated for about as long as an import repeats a write to the cluster. */
const retryingMsMax = 60_000;
const retryDelayMsMin = 250;
const retryDelayMsMax = 8_000;
const transientStatuses = new Set([408, 429, 500, 502, 503, 504]);

/** S3 asks for another try with these errors, although their statuses 400 and 409 otherwise mean a refusal. */
const transientErrors = new Set(['RequestTimeout', 'OperationAborted']);

type Tries = 'once' | 'repeated';
type Send<Result> = (client: S3Client) => Promise<Result>;

interface Place {
  readonly Bucket: string;
  readonly folder: string;
  readonly request: <Result>(tries: Tries, file: string, send: Send<Result>) => Promise<Result>;
}

export async function bucketAt(
  name: string,
  io: CliIo,
  { repeatsUploads = false } = {},
): Promise<Destination> {
  const [, Bucket, path = ''] = /^s3:\/\/([\w.-]+)(?:\/+(.*?))?\/*$/is.exec(name) ?? [];
  if (Bucket === undefined) throw new UsageError('a bucket is given as s3://BUCKET or s3://BUCKET/PREFIX');
  const folder = path === '' ? '' : `${path}/`;
  const at = (file: string) => ({ Bucket, Key: folder + file });
  const bucket = await openBucketClient(io.env);
  const closed = new AbortController();
  const ended = AbortSignal.any([io.signal, closed.signal]);
  const place = { Bucket, folder, request };
  const failedUploads = new Set<string>();

  async function request<Result>(tries: Tries, file: string, send: Send<Result>): Promise<Result> {
    for (let waitedMs = 0; ;) {
      try {
        return await bucket.run(send);
      } catch (cause) {
        const error = cause as BucketError;
        if (tries === 'repeated' && waitedMs < retryingMsMax && isTransient(error, bucket.hasSucceeded())) {
          const delayMs = Math.min(retryDelayMsMin + waitedMs, retryDelayMsMax);
          waitedMs += cause instanceof StalledError ? retryingMsMax : delayMs;
          await io.sleep(delayMs, ended).catch(() => undefined);
          if (!ended.aborted) continue;
        }
        // The library's errors name neither the bucket nor the file.
        throw new Error(`s3://${Bucket}/${folder}${file}: ${reasonOf(error)}`, { cause });
      }
    }
  }

  /** A write-once bucket refuses a file that an earlier attempt has stored. Stores have no common status for that, so the bytes decide. */
  async function write(file: string, Body: Uint8Array): Promise<void> {
    const input = { ...at(file), ...checksumOf(Body), Body };
    try {
      await request(repeatsUploads ? 'repeated' : 'once', file, (client) =>
        client.send(new PutObjectCommand(input)),
      );
    } catch (error) {
      const cause = (error as Error).cause as BucketError;
      const isRefused = !isTransient(cause, bucket.hasSucceeded());
      // A store that refuses a large upload early may cut the connection, so a lasting failure can be a refusal too.
      const isLasting = (repeatsUploads || failedUploads.has(file)) && !(cause instanceof StalledError);
      failedUploads.add(file);
      if (!isRefused && !isLasting) throw error;
      const stored = await download(place, isRefused ? 'repeated' : 'once', file).catch(() => undefined);
      if (stored?.equals(Body) !== true) throw error;
    }
    failedUploads.delete(file);
  }

  return {
    name,
    list: (prefix) => list(place, prefix),
    read: (file) => download(place, 'repeated', file),
    write,
    async delete(file) {
      await request('once', file, (client) =>
        client.send(new DeleteObjectCommand(at(file))).catch(ignoreMissing),
      );
    },
    close() {
      closed.abort();
      bucket.close();
    },
  };
}

async function list({ Bucket, folder, request }: Place, prefix = ''): Promise<Listing> {
  const files = new Listing();
  let ContinuationToken: string | undefined;
  do {
    const input = { Bucket, Prefix: folder + prefix, Delimiter: '/', ContinuationToken };
    const page = await request('repeated', prefix, async (client) => {
      const answer = await client.send(new ListObjectsV2Command(input));
      if (isWholePage(answer, input.ContinuationToken)) return answer;
      throw new Error(
        'the answer is not a complete listing; check that the endpoint serves ListObjectsV2 of S3',
      );
    });
    for (const { Key, Size = 0 } of page.Contents ?? []) {
      // A web console makes a folder by storing an empty object under the folder's own name.
      if (Key !== folder) files.add(Key!.slice(folder.length), Size);
    }
    ContinuationToken = page.IsTruncated === true ? page.NextContinuationToken : undefined;
  } while (ContinuationToken !== undefined);
  return files;
}

function download(place: Place, tries: Tries, file: string): Promise<Buffer> {
  const { Bucket, folder, request } = place;
  return request(tries, file, async (client) => {
    const { Body, ContentLength, $metadata } = await client.send(
      new GetObjectCommand({ Bucket, Key: folder + file }),
    );
    const bytes = Buffer.from(await Body!.transformToByteArray());
    // A proxy may drop the length, and then a broken connection looks like the end of the file.
    const size = ContentLength ?? (await list(place, file)).sizeOf(file) ?? 0;
    if ($metadata.httpStatusCode === 200 && bytes.length >= size) return bytes;
    throw new Error('the store sent only a part of the file');
  });
}

function isTransient(error: BucketError, hasSucceeded: boolean): boolean {
  if (transientErrors.has(error.name)) return true;
  const status = error.$metadata?.httpStatusCode;
  if (status !== undefined) return status === 200 || transientStatuses.has(status);
  // Until a request has succeeded, a wrong address or missing credentials are likelier than an outage.
  return hasSucceeded || error.code === 'ECONNRESET';
}

/** Some errors have no message, and others have a second line of advice for programmers. */
function reasonOf({ message, code, name, $metadata }: BucketError): string {
  const reason = message.split('\n')[0] || code || name;
  const status = $metadata?.httpStatusCode;
  return status === undefined ? reason : `${reason} (${name}, HTTP ${status})`;
}

/** S3 may send invalid XML with the status 200, and the library takes an empty body or a web page for an empty listing. */
function isWholePage(page: ListObjectsV2Output, sentToken: string | undefined): boolean {
  const { IsTruncated, NextContinuationToken, KeyCount = 0, Contents = [], CommonPrefixes = [] } = page;
  if (IsTruncated === undefined || Contents.length + CommonPrefixes.length < KeyCount) return false;
  return !IsTruncated || (Boolean(NextContinuationToken) && NextContinuationToken !== sentToken);
}

/** Object Lock demands a checksum. Every store knows MD5, but Node refuses to compute it in FIPS mode. */
function checksumOf(bytes: Uint8Array) {
  const digest = (algorithm: string) => createHash(algorithm).update(bytes).digest('base64');
  return getFips() === 1 ? { ChecksumSHA256: digest('sha256') } : { ContentMD5: digest('md5') };
}

/** AWS reports success for the delete of a file that is gone, but other stores may not. */
function ignoreMissing(error: unknown): void {
  if ((error as BucketError).name !== 'NoSuchKey') throw error;
}
