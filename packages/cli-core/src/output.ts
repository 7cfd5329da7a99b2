import { once } from 'node:events';
import type { Writable } from 'node:stream';

import { escapeControls } from '@kv/errors';

import { printable, textOf } from './bytes.js';
import { BrokenPipeError } from './errors.js';
import type { ImportIo } from './ports.js';

/**
 * Writes as fast as the reader reads, and no faster: an export may be larger than memory. Text may come from keys, files and nodes,
 * so its control characters are escaped here, for all commands. JSON keeps its meaning.
 */
export interface Output {
  /** Text is escaped. Bytes are data: a file or a pipe gets them as they are, a terminal as escaped text or base64. */
  write(chunk: string | Uint8Array): Promise<void>;
  line(text: string): Promise<void>;
  /** Whether the stream is a terminal that understands escape codes. */
  readonly canErase: boolean;
  /** Erases the line of the cursor, or the screen. Does nothing unless `canErase` is true. */
  erase(what: keyof typeof erasures): Promise<void>;
  /** Resolves once everything written has been handed to the system, and rejects if that failed. */
  flushed(): Promise<void>;
  /** Rejects with the first error of the stream. It never causes an unhandled rejection. */
  readonly broken: Promise<never>;
}

const erasures = { line: '\r\u001b[K', screen: '\u001b[H\u001b[J' } as const;

export function createOutput(stream: Writable & { readonly isTTY?: boolean }, env: ImportIo['env']): Output {
  const isTerminal = stream.isTTY === true;
  const canErase = isTerminal && env['TERM'] !== 'dumb';
  let failure: Error | undefined;
  const broken = new Promise<never>((_, reject) => {
    stream.on('error', (error: NodeJS.ErrnoException) => {
      failure ??= error.code === 'EPIPE' ? new BrokenPipeError('the reader went away') : error;
      reject(failure);
    });
  });
  broken.catch(() => undefined);

  async function send(chunk: string | Uint8Array): Promise<void> {
    if (failure !== undefined) throw failure;
    if (stream.write(chunk)) return;
    const controller = new AbortController();
    try {
      await Promise.race([once(stream, 'drain', { signal: controller.signal }), broken]);
    } finally {
      controller.abort();
    }
  }

  return {
    write(chunk) {
      if (typeof chunk === 'string') return send(escapedLines(chunk));
      return send(isTerminal ? escapedLines(textOf(chunk) ?? `${printable(chunk)}\n`) : chunk);
    },
    line: (text) => send(`${escapedLines(text)}\n`),
    canErase,
    erase: (what) => (canErase ? send(erasures[what]) : Promise.resolve()),
    async flushed() {
      if (failure !== undefined) throw failure;
      if (stream.writableLength === 0) return;
      await Promise.race([new Promise<void>((resolve) => stream.write('', () => resolve())), broken]);
    },
    broken,
  };
}

/** Escapes control characters, except for the line feeds and tabs that lay the output out. */
export function escapedLines(text: string): string {
  return text.replaceAll(/[^\n\t -~]+/g, escapeControls);
}
