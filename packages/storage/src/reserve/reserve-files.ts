import { isMissing } from '../files/file-errors.js';
import { joinPath } from '../format/file-names.js';
import { writePartsFully } from '../format/write-file.js';
import { reserveFileBytesMax, reserveFileBytesMin } from '../limits.js';
import type { FileSystem } from '../ports.js';

/** Every second file is twice as long as the one before: a small store has a small reserve, and a large one few files. */
export function pieceBytes(index: number): number {
  return Math.min(reserveFileBytesMin * 2 ** (index >>> 1), reserveFileBytesMax);
}

/**
 * The files `reserve-0`, `reserve-1` … of a directory. Nothing depends on them, so their names are not
 * synced, and one that a crash left short counts as whole. Calls must not overlap.
 */
export class ReserveFiles {
  count = 0;
  bytes = 0;
  readonly #fileSystem: FileSystem;
  readonly #directory: string;
  #areFound = false;

  constructor(fileSystem: FileSystem, directory: string) {
    this.#fileSystem = fileSystem;
    this.#directory = directory;
  }

  /** Counts the files of earlier runs. It must precede any other call. */
  async find(): Promise<void> {
    if (this.#areFound) return;
    const names = await this.#fileSystem.list(this.#directory);
    while (names.includes(nameOf(this.count))) this.#countOneMore();
    this.#areFound = true;
  }

  async add(): Promise<void> {
    const path = joinPath(this.#directory, nameOf(this.count));
    const file = await this.#fileSystem.create(path);
    try {
      // Use a single write, to keep pace with the log.
      const parts = new Array<Uint8Array>(pieceBytes(this.count) / reserveFileBytesMin).fill(noise());
      await writePartsFully(file, parts, 0);
      // Some file systems allocate nothing before a sync.
      await file.sync();
    } catch (error) {
      await file.close().catch(() => undefined);
      await this.#fileSystem.remove(path).catch(() => undefined);
      throw error;
    }
    this.#countOneMore();
    await file.close();
  }

  async removeLast(): Promise<void> {
    await this.#fileSystem
      .remove(joinPath(this.#directory, nameOf(this.count - 1)))
      .catch((error: unknown) => {
        if (!isMissing(error)) throw error;
      });
    this.count -= 1;
    this.bytes -= pieceBytes(this.count);
  }

  #countOneMore(): void {
    this.bytes += pieceBytes(this.count);
    this.count += 1;
  }
}

function nameOf(index: number): string {
  return `reserve-${index}`;
}

/** Zeros would take no room on a file system that compresses. */
function noise(): Uint8Array {
  const words = new Int32Array(reserveFileBytesMin / 4);
  let word = 1;
  for (let index = 0; index < words.length; index += 1) {
    word ^= word << 13;
    word ^= word >>> 17;
    word ^= word << 5;
    words[index] = word;
  }
  return new Uint8Array(words.buffer);
}
