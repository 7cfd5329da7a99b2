import type { FileHandle } from 'node:fs/promises';
import { Writable } from 'node:stream';
import { callbackify } from 'node:util';

const syncIntervalBytes = 8 * 1024 * 1024;

/**
 * Writes a file, syncs it as it grows, and closes it. Left to itself, the system would write back a gigabyte at once. The log of a node on
 * the same disk would wait behind that for a second.
 */
export function syncingStream(
  file: Pick<FileHandle, 'appendFile' | 'sync' | 'close'>,
  highWaterMark: number,
): Writable {
  let unsyncedBytes = 0;
  let lastSync = Promise.resolve();
  return new Writable({
    highWaterMark,
    writev: callbackify(async (chunks: { chunk: Buffer }[]) => {
      const bytes = Buffer.concat(chunks.map(({ chunk }) => chunk));
      await file.appendFile(bytes);
      unsyncedBytes += bytes.length;
      if (unsyncedBytes < syncIntervalBytes) return;
      unsyncedBytes = 0;
      await lastSync;
      lastSync = file.sync();
      // Writing goes on beside the sync, whose failure is reported before the next one.
      lastSync.catch(() => undefined);
    }),
    final: callbackify(() => lastSync.then(() => file.sync())),
    destroy: (error, done) => callbackify(() => file.close())((failure) => done(error ?? failure)),
  });
}
