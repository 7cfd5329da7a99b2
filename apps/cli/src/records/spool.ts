import { randomBytes } from 'node:crypto';
import { createReadStream, fstatSync } from 'node:fs';
import { type FileHandle, open, unlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';

import type { Spool } from '../io.js';

const chunkBytes = 64 * 1024;

/** Copies the chunks into a temporary file. The file loses its name at once, so not even SIGKILL leaves a copy of the data behind. */
export async function spool(chunks: AsyncIterable<Uint8Array>): Promise<Spool> {
  const path = join(tmpdir(), `kv-import-${randomBytes(8).toString('hex')}`);
  const handle = await open(path, 'wx+', 0o600).catch(explained);
  try {
    await unlink(path);
    for await (const chunk of chunks) await writeFile(handle, chunk).catch(explained);
    const { size } = await handle.stat();
    return { bytes: size, read: () => chunksOf(handle), close: () => handle.close() };
  } catch (error) {
    await handle.close();
    throw error;
  }
}

/**
 * Standard input that is a regular file, as in `kv import < FILE`, can be read again without a copy. Returns undefined for any other
 * stream, and then leaves its chunks unread.
 */
export async function standardInputInPlace(
  { fd }: Readable & { readonly fd?: number },
  chunks: AsyncIterable<Uint8Array>,
): Promise<Spool | undefined> {
  if (fd !== 0 || !fstatSync(fd).isFile()) return undefined;
  // An earlier command may have read a part of the file. Node.js cannot ask for the position, so the remaining bytes are counted.
  let bytes = 0;
  for await (const chunk of chunks) bytes += chunk.length;
  const start = Math.max(0, fstatSync(fd).size - bytes);
  return {
    bytes,
    read: () => createReadStream('', { fd, start, autoClose: false }),
    close: () => Promise.resolve(),
  };
}

async function* chunksOf(handle: FileHandle): AsyncGenerator<Uint8Array, void, undefined> {
  for (let position = 0; ;) {
    const { buffer, bytesRead } = await handle.read({ buffer: Buffer.allocUnsafe(chunkBytes), position });
    if (bytesRead === 0) return;
    position += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}

function explained(cause: NodeJS.ErrnoException): never {
  throw new Error(
    `gzip from a pipe is checked in a temporary file, which cannot be written in ${tmpdir()} (${String(cause.code)}); set TMPDIR to a writable directory with room for the backup, or import from a file`,
    { cause },
  );
}
