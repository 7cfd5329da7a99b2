import { readFully } from '../files/read-fully.js';
import type { ReadableFile } from '../ports.js';

/**
 * An open file that reads the same each time, although it has a writer. A writer changes only a file's end: it appends,
 * overwrites or cuts off the zeros of a log, and truncates a removed file. So the size is fixed, and the end is copied.
 */
export class HeldFile implements ReadableFile {
  readonly #file: ReadableFile;
  #fileBytes: Promise<number> | undefined;
  #copy = new Uint8Array(0);
  #copyPosition = Infinity;

  constructor(file: ReadableFile) {
    this.#file = file;
  }

  async freeze(copiedBytes: number): Promise<void> {
    const fileBytes = await this.size();
    const copy = new Uint8Array(Math.min(copiedBytes, fileBytes));
    await readFully(this.#file, copy, fileBytes - copy.length);
    this.#copy = copy;
    this.#copyPosition = fileBytes - copy.length;
  }

  size(): Promise<number> {
    return (this.#fileBytes ??= this.#file.size());
  }

  read(into: Uint8Array, position: number): Promise<number> {
    const offset = position - this.#copyPosition;
    if (offset < 0) return this.#file.read(into.subarray(0, -offset), position);
    const bytes = this.#copy.subarray(offset, offset + into.length);
    into.set(bytes);
    return Promise.resolve(bytes.length);
  }

  /** The file stays open until `release`, because recovery opens and closes a log several times. */
  close(): Promise<void> {
    return Promise.resolve();
  }

  release(): Promise<void> {
    this.#copy = new Uint8Array(0);
    return this.#file.close().catch(() => undefined);
  }
}
