/** Paths such as /dev/stdout and /dev/fd/3, which name a file that the process has open already. */
import { fstatSync, statSync } from 'node:fs';
import { readlink, realpath } from 'node:fs/promises';
import { basename, dirname, isAbsolute } from 'node:path';
import type { Writable } from 'node:stream';

/** Returns the file descriptor that the path names, also through symbolic links. */
export async function descriptorOf(path: string): Promise<number | undefined> {
  const directory = await realpath(dirname(path));
  if (directory === '/dev/fd' || directory === `/proc/${process.pid}/fd`) return Number(basename(path));
  const next = await readlink(path).catch(() => undefined);
  return next === undefined ? undefined : descriptorOf(isAbsolute(next) ? next : `${directory}/${next}`);
}

/** Implements `CliIo.isSameFile` for this process. */
export function isSameFile(target: string | Writable, stream: Writable): boolean {
  const identity = identityOf(stream);
  return identity !== undefined && identity === identityOf(target);
}

function identityOf(file: string | (Writable & { readonly fd?: number })): string | undefined {
  try {
    const options = { bigint: true } as const;
    const { dev, ino } = typeof file === 'string' ? statSync(file, options) : fstatSync(file.fd!, options);
    // Windows gives every pipe and console the number 0.
    return ino === 0n ? undefined : `${dev}:${ino}`;
  } catch {
    // The file does not exist yet, or the stream has no descriptor.
    return undefined;
  }
}
