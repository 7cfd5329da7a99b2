import type { Readable } from 'node:stream';

import type { OfflineContext } from './command.js';

export interface Input {
  readonly stream: Readable;
  /** The size of the input, if it is known. */
  readonly bytes?: number | undefined;
}

/**
 * Reads a file, or standard input if the path is `-` or missing. The stream is closed afterwards, even if the user
 * interrupts.
 */
export async function withInput<T>(
  { io, signal }: Pick<OfflineContext, 'io' | 'signal'>,
  path: string | undefined,
  read: (input: Input) => Promise<T>,
): Promise<T> {
  const input: Input = path === undefined || path === '-' ? { stream: io.stdin() } : await io.openFile(path);
  // An interruption may come before anything reads the stream. Its reader still gets the error later.
  input.stream.on('error', () => undefined);
  // An interruption must end the stream, because input from a terminal may never come.
  const onAbort = (): void => void input.stream.destroy(signal.reason as Error);
  signal.addEventListener('abort', onAbort, { once: true });
  try {
    return await read(input);
  } finally {
    signal.removeEventListener('abort', onAbort);
    input.stream.destroy();
  }
}
