import { createProgress } from '@kv/cli-core';

import type { OfflineContext, ProgressOptions } from '../command.js';
import { gunzipped } from './gzip.js';
import type { Source } from './source.js';

/** One reading of an input, from its first byte to its last. */
export interface Pass extends Pick<Source, 'isGzip' | 'bytes' | 'chunks'> {
  readonly phase: string;
  /** Returns the text beside the progress bar. */
  readonly describe: () => string;
}

/** Gives `read` the uncompressed text, and a way to print a line above the progress bar. An interruption ends the text. */
export async function withPass(
  { io, err, options, signal }: OfflineContext<ProgressOptions>,
  { isGzip, bytes, chunks, phase, describe }: Pass,
  read: (text: AsyncIterable<Uint8Array>, report: (line: string) => Promise<void>) => Promise<void>,
): Promise<void> {
  const progress = createProgress(io, { err, phase, printsLines: options.progress });
  let bytesRead = 0;
  const update = (): void => progress.update({ done: bytesRead, total: bytes, text: describe() });
  update();
  async function* counted(): AsyncGenerator<Uint8Array, void, undefined> {
    for await (const chunk of chunks) {
      bytesRead += chunk.length;
      yield chunk;
    }
  }
  async function* text(): AsyncGenerator<Uint8Array, void, undefined> {
    for await (const chunk of isGzip ? gunzipped(counted()) : counted()) {
      signal.throwIfAborted();
      yield chunk;
      update();
    }
  }
  try {
    await read(text(), (line) => progress.report(line));
  } finally {
    progress.stop();
  }
}
