/**
 * Reads the lines that an export usually writes, up to twice as fast as `JSON.parse`, because it makes no
 * strings. It declines every other line, which `record-line.ts` then judges. So it only has to agree with
 * that file on the lines that it takes.
 */
import { isUtf8 } from 'node:buffer';

import { bytesOfBase64 } from '../bytes.js';
import type { RecordLine } from '../record-line.js';
import { backslash, hasAt, keyStart, quote, valueStart } from './line-bytes.js';

const closingBrace = 0x7d;
const base64Start = Buffer.from('","valueBase64":"');
const expiryStart = Buffer.from('","expiresAtMs":');

/** An expiry with this many digits is within the limits, and cannot be meant as seconds. */
const expiryDigits = 13;

/** Holds the byte that each short escape stands for, and 0 for other characters. */
const escapes = new Uint8Array(256);
for (const letter of '"\\/bfnrt')
  escapes[letter.charCodeAt(0)] = (JSON.parse(`"\\${letter}"`) as string).charCodeAt(0);

/**
 * Keys and values are copied into slabs of this size. As views, a few records could keep much of the input in
 * memory.
 */
const slabBytes = 16 * 1024;

/** `JSON.parse` reads a longer line faster than a loop over its bytes does. */
const lineBytesMax = 320;

export class UsualLineReader {
  #slab = Buffer.alloc(0);
  #used = 0;
  /** The offset of the next byte to read. */
  #at = 0;

  /**
   * Returns the record between these offsets, which leave out the line's ending, or `undefined` if the line
   * is not a usual one.
   */
  read(text: Uint8Array, start = 0, end = text.length): RecordLine | undefined {
    this.#at = start;
    if (end - start > lineBytesMax) return undefined;
    if (text[end - 1] !== closingBrace || !this.#skip(text, keyStart)) return undefined;
    if (this.#used + end - start > this.#slab.length) {
      this.#slab = Buffer.allocUnsafeSlow(slabBytes);
      this.#used = 0;
    }
    const key = this.#string(text, end);
    const value = key && this.#value(text, end);
    if (key === undefined || value === undefined) return undefined;
    if (this.#at === end - 2) return new UsualRecord(key, value, undefined);
    const expiresAtMs = this.#expiry(text, end - 1);
    return expiresAtMs === undefined ? undefined : new UsualRecord(key, value, expiresAtMs);
  }

  #skip(text: Uint8Array, part: Uint8Array): boolean {
    if (!hasAt(text, part, this.#at)) return false;
    this.#at += part.length;
    return true;
  }

  /** Reads the characters of a string, and stops at its closing quote. */
  #string(text: Uint8Array, end: number): Buffer | undefined {
    const slab = this.#slab;
    let used = this.#used;
    let allBits = 0;
    let at = this.#at;
    for (; at < end; at += 1) {
      let byte = text[at]!;
      if (byte === quote) break;
      if (byte < 0x20) return undefined;
      if (byte === backslash) {
        at += 1;
        byte = escapes[text[at]!]!;
        if (byte === 0) return undefined;
      }
      allBits |= byte;
      slab[used] = byte;
      used += 1;
    }
    if (at >= end) return undefined;
    const bytes = slab.subarray(this.#used, used);
    this.#used = used;
    this.#at = at;
    return allBits < 0x80 || isUtf8(bytes) ? bytes : undefined;
  }

  #value(text: Uint8Array, end: number): Uint8Array | undefined {
    if (this.#skip(text, valueStart)) return this.#string(text, end);
    const base64 = this.#skip(text, base64Start) ? this.#string(text, end) : undefined;
    return base64 && bytesOfBase64(base64.toString('latin1'));
  }

  #expiry(text: Uint8Array, end: number): number | undefined {
    if (!this.#skip(text, expiryStart) || end - this.#at !== expiryDigits) return undefined;
    let expiresAtMs = 0;
    for (let at = this.#at; at < end; at += 1) {
      const digit = text[at]! - 0x30;
      if (digit < 0 || digit > 9) return undefined;
      expiresAtMs = 10 * expiresAtMs + digit;
    }
    // JSON allows no leading zero.
    return expiresAtMs < 10 ** (expiryDigits - 1) ? undefined : expiresAtMs;
  }
}

/**
 * This is a class, because V8 would allocate a literal in the old generation once it has seen many of them
 * wait for their writes.
 */
export class UsualRecord implements RecordLine {
  constructor(
    readonly key: Uint8Array,
    readonly value: Uint8Array,
    readonly expiresAtMs: number | undefined,
  ) {}
}
