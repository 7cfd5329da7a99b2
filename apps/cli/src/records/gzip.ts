/**
 * A gzip stream ends with a checksum and the length of its content. That trailer is what proves a backup's end, so it is written only
 * after the last record, and a reader accepts nothing without it.
 */
import { pipeline } from 'node:stream';
import { constants, createGunzip, createGzip } from 'node:zlib';

import { IncompleteInputError, UnreadableInputError } from '../errors.js';
import { type Chunks, peek } from './peek.js';

const magic = Buffer.from([0x1f, 0x8b]);

/** With the default buffers, reading and compressing would take turns instead of running side by side. */
const gzipOptions = { chunkSize: 256 * 1024, highWaterMark: 1024 * 1024 };

/** Compresses the chunks. If reading them fails, the output stops without a trailer. */
export async function* gzipped(chunks: Chunks): AsyncGenerator<Uint8Array, void, undefined> {
  const gzip = createGzip(gzipOptions);
  // The header goes first. Otherwise an export that fails at once would leave nothing, which is a whole plain export of no records.
  gzip.flush();
  let hasBegun = false;
  for await (const chunk of gzip as Chunks) {
    yield chunk;
    // A failure destroys `gzip`, and this loop throws it.
    if (!hasBegun) pipeline(chunks, gzip, () => undefined);
    hasBegun = true;
  }
}

/** Reads the first bytes to tell gzip from text. The returned `chunks` has the whole input, these bytes included. */
export async function detectGzip(input: Chunks): Promise<{ isGzip: boolean; chunks: Chunks }> {
  const { head, chunks } = await peek(input, ({ length }) => length >= magic.length);
  // A backup may be cut after its first byte.
  const isGzip = head.length > 0 && head.subarray(0, magic.length).equals(magic.subarray(0, head.length));
  return { isGzip, chunks };
}

/**
 * Unpacks one gzip stream, or several in a row. Damage may be noticed only after the damaged bytes have been yielded.
 *
 * @param mayBeCut accepts a missing trailer, and yields all text before the cut
 * @throws UnreadableInputError if the input is cut short, is damaged, or has other bytes after its end
 */
export async function* gunzipped(
  chunks: Chunks,
  { mayBeCut }: { readonly mayBeCut: boolean },
): AsyncGenerator<Uint8Array, void, undefined> {
  const finishFlush = mayBeCut ? constants.Z_SYNC_FLUSH : constants.Z_FINISH;
  const gunzip = createGunzip({ chunkSize: 64 * 1024, finishFlush });
  let bytesRead = 0;
  async function* counted(): AsyncGenerator<Uint8Array, void, undefined> {
    for await (const chunk of chunks) {
      bytesRead += chunk.length;
      yield chunk;
    }
  }
  try {
    yield* pipeline(counted(), gunzip, () => undefined) as Chunks;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'Z_BUF_ERROR')
      throw new IncompleteInputError('the gzip data is cut short: its end is missing');
    if (code === 'Z_DATA_ERROR') throw new UnreadableInputError(`the gzip data is damaged (${message})`);
    throw error;
  }
  // Node stops without an error at a zero behind a trailer. A crash leaves such zeros where an appended backup should be.
  if (gunzip.bytesWritten < bytesRead) {
    throw new UnreadableInputError(
      `the gzip data ends after ${gunzip.bytesWritten} bytes, and other bytes follow`,
    );
  }
}
