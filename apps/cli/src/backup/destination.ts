import { mkdir, readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';

import { UsageError } from '../errors.js';
import { statIfThere } from '../file-locks.js';
import type { CliIo } from '../io.js';

/** A flat set of files that holds the backups of one cluster. */
export interface Destination {
  readonly name: string;
  /** Returns the names of the files that begin with the prefix, in any order. */
  list(prefix?: string): Promise<string[]>;
  read(file: string): Promise<Buffer>;
  /** The file appears whole or not at all, and is durable when this resolves. */
  write(file: string, bytes: Uint8Array): Promise<void>;
  /** A file that is gone already is no error. */
  delete(file: string): Promise<void>;
  close?(): void;
}

const urlScheme = /^([a-z][a-z\d+.-]+):\/\//i;

/** Returns whether the argument of an import names a destination, and not a file. */
export async function isDestination(name: string): Promise<boolean> {
  return urlScheme.test(name) || (await statIfThere(name))?.isDirectory() === true;
}

/** Opens a directory or a bucket, and closes it afterwards. With `creates`, a missing directory is made. */
export async function withDestination<Result>(
  { name, io, creates = false }: { readonly name: string; readonly io: CliIo; readonly creates?: boolean },
  use: (destination: Destination) => Promise<Result>,
): Promise<Result> {
  const scheme = urlScheme.exec(name)?.[1]?.toLowerCase();
  if (name === '' || (scheme !== undefined && scheme !== 's3'))
    throw new UsageError(`a destination is a directory or s3://BUCKET/PREFIX, not ${JSON.stringify(name)}`);
  if (scheme === undefined && creates) await mkdir(name, { recursive: true, mode: 0o700 });
  // The library is loaded only on demand, because it would delay the start of every command.
  const destination =
    scheme === undefined ? directoryAt(name, io) : (await import('./bucket.js')).bucketAt(name, io.env);
  try {
    return await use(destination);
  } finally {
    destination.close?.();
  }
}

function directoryAt(name: string, io: CliIo): Destination {
  return {
    name,
    list: async (prefix = '') => (await readdir(name)).filter((file) => file.startsWith(prefix)),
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
