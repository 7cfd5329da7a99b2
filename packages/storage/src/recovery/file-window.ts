import { readFully } from '../files/read-fully.js';
import type { ReadableFile } from '../ports.js';

/** This much is examined in one turn of the event loop. */
const windowBytes = 256 * 1024;

/** Looks at a file piece by piece, so that a long one takes no more memory than a short one. */
export class FileWindow {
  readonly fileBytes: number;
  /** The loaded piece. */
  readonly bytes: Uint8Array;
  readonly #file: ReadableFile;
  #start = 0;
  #end = 0;

  constructor(file: ReadableFile, fileBytes: number) {
    this.#file = file;
    this.fileBytes = fileBytes;
    this.bytes = new Uint8Array(Math.min(windowBytes, fileBytes));
  }

  /** @returns where in `bytes` these few bytes of the file begin, which must exist; -1 if they have to be loaded first */
  offsetOf(position: number, length: number): number {
    return position >= this.#start && position + length <= this.#end ? position - this.#start : -1;
  }

  /** Loads the file from `position` on into `bytes`. Returns the offset of that position, which is 0. */
  async load(position: number): Promise<number> {
    const length = Math.min(this.bytes.length, this.fileBytes - position);
    this.#start = this.#end = position;
    await readFully(this.#file, this.bytes.subarray(0, length), position);
    this.#end = position + length;
    return 0;
  }

  /** Reads bytes of the file, which must exist, into memory of their own. */
  async copy(start: number, end: number): Promise<Uint8Array> {
    const copy = new Uint8Array(end - start);
    await readFully(this.#file, copy, start);
    return copy;
  }
}
