import type { Readable } from 'node:stream';

import type { OfflineContext } from './command.js';
import { UsageError } from './errors.js';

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

/** Reads the whole input. @throws UsageError as soon as it exceeds `bytesMax`; the message calls the input `name` */
export function readInput(
  context: Pick<OfflineContext, 'io' | 'signal'>,
  path: string | undefined,
  { name, bytesMax }: { readonly name: string; readonly bytesMax: number },
): Promise<Buffer> {
  return withInput(context, path, async ({ stream }) => {
    const chunks: Uint8Array[] = [];
    let length = 0;
    for await (const chunk of stream as AsyncIterable<Uint8Array>) {
      chunks.push(chunk);
      length += chunk.length;
      if (length > bytesMax) throw new UsageError(`${name}: at most ${bytesMax} bytes are allowed`);
    }
    return Buffer.concat(chunks);
  });
}
