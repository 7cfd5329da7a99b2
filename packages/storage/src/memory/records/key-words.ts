import { xxh32Words } from './xxh32-words.js';

/** Holds a key as 32-bit words, which are faster to hash, compare and write than bytes. */
export class KeyWords {
  /** The bytes behind the key, up to the next word, are zeros. */
  words = new Int32Array(64);
  bytes = 0;
  /** XXH32, seed 0, as a signed integer. */
  hash = 0;

  /**
   * @param key at most 65,535 bytes
   * @param hash the key's hash, if it is known
   */
  load(key: Uint8Array, hash?: number): void {
    const bytes = key.length;
    const whole = bytes >>> 2;
    if (whole >= this.words.length) this.words = new Int32Array(2 * whole);
    const { words } = this;
    let position = 0;
    for (let word = 0; word < whole; word += 1, position += 4) {
      words[word] =
        key[position]! | (key[position + 1]! << 8) | (key[position + 2]! << 16) | (key[position + 3]! << 24);
    }
    if (position < bytes) {
      let last = key[position]!;
      if (position + 1 < bytes) last |= key[position + 1]! << 8;
      if (position + 2 < bytes) last |= key[position + 2]! << 16;
      words[whole] = last;
    }
    this.bytes = bytes;
    this.hash = hash === undefined ? xxh32Words(words, 0, bytes) : hash | 0;
  }

  /**
   * Works like `load` for a string, without encoding it first, which would be most of the cost of a lookup.
   *
   * @returns false unless the text is short and ASCII; the loaded words are then invalid
   */
  loadText(text: string): boolean {
    const bytes = text.length;
    if (bytes > textBytesMax) return false;
    const { words } = this;
    const whole = bytes >>> 2;
    let seen = 0;
    let position = 0;
    for (let word = 0; word < whole; word += 1, position += 4) {
      const a = text.charCodeAt(position);
      const b = text.charCodeAt(position + 1);
      const c = text.charCodeAt(position + 2);
      const d = text.charCodeAt(position + 3);
      seen |= a | b | c | d;
      words[word] = a | (b << 8) | (c << 16) | (d << 24);
    }
    if (position < bytes) {
      let last = 0;
      for (let shift = 0; position < bytes; position += 1, shift += 8) {
        const code = text.charCodeAt(position);
        seen |= code;
        last |= code << shift;
      }
      words[whole] = last;
    }
    if (seen > 0x7f) return false;
    this.bytes = bytes;
    this.hash = xxh32Words(words, 0, bytes);
    return true;
  }
}

/** For longer texts the native encoder is faster than a loop. The words have room for more. */
const textBytesMax = 64;
