import type { Readable } from 'node:stream';

import type { OfflineContext } from './command.js';

export interface Input {
  readonly stream: Readable;
  /** Its size, where that is known. */
  readonly bytes?: number | undefined;
}

/** Reads a file, or standard input for `-` and for none. What is open is closed afterwards, also when the user interrupts. */
export async function withInput<T>(
  { io, signal }: Pick<OfflineContext, 'io' | 'signal'>,
  path: string | undefined,
  read: (input: Input) => Promise<T>,
): Promise<T> {
  const input: Input = path === undefined || path === '-' ? { stream: io.stdin() } : await io.openFile(path);
  // An interruption may come before anything reads the stream. Its reader still gets the error later.
  input.stream.on('error', () => undefined);
  // Input may never come, as from a terminal.
  const onAbort = (): void => void input.stream.destroy(signal.reason as Error);
  signal.addEventListener('abort', onAbort, { once: true });
  try {
    return await read(input);
  } finally {
    signal.removeEventListener('abort', onAbort);
    input.stream.destroy();
  }
}
