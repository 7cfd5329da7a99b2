import { createProgress, type ProgressState } from '@kv/cli-core';

import type { OfflineContext, ProgressOptions } from '../command.js';
import { gunzipped } from './gzip.js';
import type { Source } from './source.js';

export interface PassOptions extends ProgressOptions {
  readonly allowIncomplete?: boolean;
}

/** One reading of an input, from its first byte to its last. */
export interface Pass extends Pick<Source, 'isGzip' | 'chunks'> {
  readonly phase: string;
  /** Is given the bytes that were read so far, which may be far ahead of the work on their records. */
  readonly state: (bytesRead: number) => ProgressState;
}

/** Gives `read` the uncompressed text, and a way to print a line above the progress bar. An interruption ends the text. */
export async function withPass<T>(
  { io, err, options, signal }: OfflineContext<PassOptions>,
  { isGzip, chunks, phase, state }: Pass,
  read: (text: AsyncIterable<Uint8Array>, report: (line: string) => Promise<void>) => Promise<T>,
): Promise<T> {
  let bytesRead = 0;
  const printsLines = options.progress;
  const progress = createProgress(io, { err, phase, printsLines, state: () => state(bytesRead) });
  async function* counted(): AsyncGenerator<Uint8Array, void, undefined> {
    for await (const chunk of chunks) {
      bytesRead += chunk.length;
      yield chunk;
    }
  }
  async function* text(): AsyncGenerator<Uint8Array, void, undefined> {
    const mayBeCut = options.allowIncomplete === true;
    for await (const chunk of isGzip ? gunzipped(counted(), { mayBeCut }) : counted()) {
      signal.throwIfAborted();
      yield chunk;
    }
  }
  try {
    return await read(text(), (line) => progress.report(line));
  } finally {
    progress.stop();
  }
}
