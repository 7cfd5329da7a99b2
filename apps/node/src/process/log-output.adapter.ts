import { fstatSync, write, writeSync } from 'node:fs';

import { logCharactersWaitingMax } from '../limits.js';

/** Writes the bytes, and later tells `done` how many of them were taken. */
export type LogSink = (bytes: Buffer, done: (bytesTaken: number) => void) => void;

/**
 * Buffers the lines of the log for standard output. The reader may hang or be gone, and the disk may be full or stalled. The
 * node goes on regardless, and lines that are not taken are dropped and counted.
 */
export class LogOutput {
  readonly #sink: LogSink;
  readonly #onLost: (lines: number) => void;
  #waiting = '';
  #isWriting = false;
  #linesLost = 0;

  /** @param onLost is called with the number of lost lines, once the sink takes lines again */
  constructor(sink: LogSink, onLost: (lines: number) => void) {
    this.#sink = sink;
    this.#onLost = onLost;
  }

  write(line: string): void {
    if (this.#waiting.length + line.length > logCharactersWaitingMax) this.#linesLost += 1;
    else this.#waiting += line;
    if (!this.#isWriting) this.#writeWaiting();
  }

  /** Writes as much of the waiting text as is taken at once. Call it when the process is about to exit. */
  flushSync(): void {
    const text = this.#waiting;
    this.#waiting = '';
    try {
      if (text !== '') writeSync(standardOutput, text);
    } catch {
      // There is nowhere left to report the error.
    }
  }

  #writeWaiting(): void {
    const bytes = Buffer.from(this.#waiting);
    this.#waiting = '';
    this.#isWriting = true;
    this.#sink(bytes, (bytesTaken) => {
      this.#isWriting = false;
      this.#noteTaken(bytes, bytesTaken);
      if (this.#waiting !== '') this.#writeWaiting();
    });
  }

  #noteTaken(bytes: Buffer, bytesTaken: number): void {
    if (bytesTaken < bytes.length) {
      this.#linesLost += bytes.subarray(bytesTaken).toString().split('\n').length - 1;
      // The next line must not go on where this one was cut.
      const isCut = bytesTaken > 0 && bytes[bytesTaken - 1] !== newline;
      if (isCut) this.#waiting = `\n${this.#waiting}`;
    } else if (this.#linesLost > 0) {
      const lines = this.#linesLost;
      this.#linesLost = 0;
      this.#onLost(lines);
    }
  }
}

const standardOutput = 1;
const newline = 0x0a;

/** Returns a sink that writes to standard output without ever blocking, whether that is a file, a pipe or a terminal. */
export function standardOutputSink({ stdout }: Pick<NodeJS.Process, 'stdout'>): LogSink {
  if (isFile()) {
    // The write runs in the thread pool, so a stalled disk holds up nothing else.
    return (bytes, done) => write(standardOutput, bytes, (error, taken) => done(error === null ? taken : 0));
  }
  // Node makes terminals block, and one that was stopped by Ctrl-S would stop the node.
  (stdout as { _handle?: { setBlocking?(isBlocking: boolean): void } })._handle?.setBlocking?.(false);
  stdout.on('error', () => undefined); // The callback of `write` gets the error too.
  return (bytes, done) =>
    void stdout.write(bytes, (error) => done(error === undefined || error === null ? bytes.length : 0));
}

function isFile(): boolean {
  const stat = fstatSync(standardOutput);
  return !stat.isFIFO() && !stat.isSocket() && !process.stdout.isTTY;
}
