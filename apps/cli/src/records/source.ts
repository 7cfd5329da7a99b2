import type { Readable } from 'node:stream';

import type { OfflineContext } from '../command.js';
import { UnreadableInputError } from '../errors.js';
import { withInput } from '../input.js';
import { detectGzip } from './gzip.js';
import type { Chunks } from './peek.js';
import { spool, standardInputInPlace } from './spool.js';

/** The raw input of an import. If it is gzip, it is still compressed. */
export interface Source {
  readonly isGzip: boolean;
  /** The size of the input, if it is known. */
  readonly bytes: number | undefined;
  readonly chunks: Chunks;
  /** The same bytes once more, to be read after `chunks`. A pipe has them only if it was spooled. */
  readonly again: Chunks | undefined;
}

/**
 * Opens a file, or standard input for `-` and for no path, and closes it afterwards.
 *
 * @param isReadTwice copies gzip from a pipe into a temporary file. Plain text is never copied, because the program that writes it
 * may wait for its records to arrive.
 */
export function withSource<T>(
  context: Pick<OfflineContext, 'io' | 'signal'>,
  { path, isReadTwice }: { readonly path: string | undefined; readonly isReadTwice: boolean },
  read: (source: Source) => Promise<T>,
): Promise<T> {
  return withInput(context, path, async ({ stream, bytes = 0 }) => {
    const { isGzip, chunks } = await detectGzip(stream);
    if (bytes > 0) {
      // The file is opened a second time right away, because the next export may replace it during the check.
      return withInput(context, path, (second) =>
        read({ isGzip, bytes, chunks, again: unchanged(second.stream, bytes) }),
      );
    }
    let copy = isReadTwice ? await standardInputInPlace(stream, chunks) : undefined;
    if (isReadTwice && isGzip) copy ??= await (context.io.spool ?? spool)(chunks);
    if (copy === undefined) return read({ isGzip, bytes: undefined, chunks, again: undefined });
    try {
      return await read({ isGzip, bytes: copy.bytes, chunks: copy.read(), again: copy.read() });
    } finally {
      await copy.close();
    }
  });
}

async function* unchanged(stream: Readable, bytes: number): AsyncGenerator<Uint8Array, void, undefined> {
  let bytesRead = 0;
  for await (const chunk of stream as Chunks) {
    bytesRead += chunk.length;
    yield chunk;
  }
  if (bytesRead === bytes) return;
  throw new UnreadableInputError(
    `the file changed during the import: it had ${bytes} bytes, and then ${bytesRead}`,
  );
}
