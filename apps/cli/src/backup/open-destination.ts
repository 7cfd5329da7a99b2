import { stat } from 'node:fs';
import { mkdir, opendir, readFile, rm } from 'node:fs/promises';
import { constants } from 'node:os';
import { join, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';

import { messageOf, UsageError } from '../errors.js';
import { statIfThere } from '../file-locks.js';
import type { CliIo } from '../io.js';
import { filesOf, seriesIn } from './catalog.js';
import type { Destination } from './destination.js';
import { Listing } from './listing.js';
import { Pacer } from './pacer.js';

interface Opening {
  readonly name: string;
  readonly io: CliIo;
  /** Makes a missing directory. */
  readonly creates?: boolean;
  /** Repeats a bucket's uploads like its reads. That hides an outage, so the caller has to confirm its earlier files afterwards. */
  readonly repeatsUploads?: boolean;
}

const urlScheme = /^([a-z][a-z\d+.-]+):\/\//i;
const mistypedBuckets = [
  // An env file of Docker keeps the quotes around a value.
  /^\s*["'`‘’“”]/,
  // A URL has lost a slash, or follows a space.
  /^\s*[a-z][a-z\d+.-]+:[/\\]/i,
  /^\s*s3[; ]?:?\/\//i,
  // Other tools, such as restic, rclone and the console of AWS, spell a bucket in these ways.
  /^\s*(s3[an]?|arn|aws|azure|b2|gc?s|minio|r2|rclone|remote):/i,
  /^\s*\w[\w.-]*\.amazonaws\.com(\/|$)/i,
];

/** Stores have no common code for a lack of room, so their words are matched too. */
const noRoom = /\b(ENOSPC|EDQUOT|HTTP 507)\b|StorageFull|(quota|storage cap) ?exceeded/i;

/** Returns whether the argument of an import names a destination, and not a file. */
export async function isDestination(name: string): Promise<boolean> {
  if (urlScheme.test(name)) return true;
  // A mistyped bucket counts, so that `withDestination` explains the mistake.
  return (await statIfThere(name))?.isDirectory() ?? isMistyped(name);
}

/** Opens a directory or a bucket, and closes it afterwards. */
export async function withDestination<Result>(
  { name, io, creates = false, repeatsUploads = false }: Opening,
  use: (destination: Destination) => Promise<Result>,
): Promise<Result> {
  const scheme = urlScheme.exec(name)?.[1]?.toLowerCase();
  if (name === '' || (scheme !== undefined && scheme !== 's3'))
    throw new UsageError(`a destination is a directory or s3://BUCKET/PREFIX, not ${JSON.stringify(name)}`);
  if (scheme === undefined && isMistyped(name)) {
    throw new UsageError(
      `${JSON.stringify(name)} looks like a mistyped bucket, or has quotes in its name; a bucket is given as s3://BUCKET/PREFIX, ` +
        `and a local directory of this name, which an earlier release may have written, as ${JSON.stringify(`./${name}`)}`,
    );
  }
  if (scheme === undefined && creates) await mkdir(name, { recursive: true, mode: 0o700 });
  // The library is loaded only on demand, because it would delay the start of every command.
  const destination =
    scheme === undefined
      ? directoryAt(resolve(name), io)
      : await (await import('./bucket.js')).bucketAt(name, io, { repeatsUploads });
  try {
    return await use({ ...destination, write: (file, bytes) => writeOrAdvise(destination, file, bytes) });
  } finally {
    destination.close?.();
  }
}

function isMistyped(name: string): boolean {
  return mistypedBuckets.some((pattern) => pattern.test(name));
}

async function writeOrAdvise(destination: Destination, file: string, bytes: Uint8Array): Promise<void> {
  try {
    await destination.write(file, bytes);
  } catch (cause) {
    // Node has no name for the error of a disk quota.
    const isOverQuota = (cause as NodeJS.ErrnoException).errno === -constants.errno.EDQUOT;
    if (!isOverQuota && !noRoom.test(messageOf(cause))) throw cause;
    throw new Error(
      `${messageOf(cause)}; ${destination.name} is full: enlarge it, or delete all files of unfinished exports and of the oldest exports and bases ` +
        'that kv backup list shows, but never single files or the newest ones',
      { cause },
    );
  }
}

function directoryAt(name: string, io: CliIo): Destination {
  return {
    name,
    list: (prefix = '') => listDirectory(name, prefix, new Pacer(io)),
    read: (file) => readFile(join(name, file)),
    async write(file, bytes) {
      const created = await io.createFile(join(name, file), { isSecret: true });
      try {
        await pipeline([bytes], created.stream);
        await created.commit();
      } catch (error) {
        await created.discard();
        throw error;
      }
    },
    delete: (file) => rm(join(name, file), { force: true }),
  };
}

/** A week of changes has about 60,000 files, and the `stat` of `fs/promises` is slower than this one. */
const statOf = promisify(stat);
const namesPerBatch = 256;

async function listDirectory(directory: string, prefix: string, pacer: Pacer): Promise<Listing> {
  const listing = new Listing();
  async function add(file: string): Promise<void> {
    const size = await sizeAt(join(directory, file));
    if (size !== undefined) listing.add(file, size);
  }
  for await (const files of namesIn(directory, prefix)) await Promise.all(files.map(add));
  // A directory has no order. Of two files that were stored during the first pass, that pass may have seen only the later one.
  for await (const files of namesIn(directory, prefix))
    await Promise.all(files.filter((file) => listing.hasSkipped(file)).map(add));
  await removeDeletedEnds(listing, directory, pacer);
  return listing;
}

/** Another run deletes a series from its end. A file that was listed just before its deletion would make earlier ones look missing. */
export async function removeDeletedEnds(listing: Listing, directory: string, pacer?: Pacer): Promise<void> {
  const deleted = new Set<string>();
  for (const series of seriesIn(listing)) {
    if (pacer?.isDue) await pacer.pause();
    if (series.missing === undefined) continue;
    for (const { name } of [...filesOf(series, 'lost'), ...series.labels])
      if ((await sizeAt(join(directory, name))) === undefined) deleted.add(name);
  }
  if (deleted.size > 0) listing.remove((name) => deleted.has(name));
}

/** Returns undefined for a file that is gone. Any other fault is reported when the file is read. */
async function sizeAt(path: string): Promise<number | undefined> {
  try {
    return (await statOf(path)).size;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT' ? undefined : 0;
  }
}

async function* namesIn(directory: string, prefix: string): AsyncGenerator<string[], void> {
  const batch: string[] = [];
  for await (const { name } of await opendir(directory, { bufferSize: namesPerBatch })) {
    if (name.startsWith(prefix)) batch.push(name);
    if (batch.length === namesPerBatch) yield batch.splice(0);
  }
  yield batch;
}
