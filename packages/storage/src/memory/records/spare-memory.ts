/**
 * Keeps the memory of dropped segments for the next ones. The garbage collector would free it only in a full
 * collection, which V8 starts after each 64 MiB of it. At a hundred thousand writes a second that is every
 * two seconds, and its marking threads take CPU time from everything else.
 */
export class SpareMemory {
  /** The oldest piece comes first. */
  #pieces: ArrayBuffer[] = [];

  put(piece: ArrayBuffer): void {
    this.#pieces.push(piece);
    if (this.#pieces.length > piecesMax) this.#pieces.shift();
  }

  /** Leaves longer pieces to the garbage collector. */
  keepUpTo(bytesMax: number): void {
    this.#pieces = this.#pieces.filter(({ byteLength }) => byteLength <= bytesMax);
  }

  take(bytes: number): ArrayBuffer | undefined {
    const at = this.#pieces.findIndex(({ byteLength }) => byteLength === bytes);
    return at < 0 ? undefined : this.#pieces.splice(at, 1)[0];
  }
}

/**
 * A segment is a twenty-fourth of the store, and segments are cleaned as fast as they are filled, so few
 * spares are needed.
 */
const piecesMax = 2;
