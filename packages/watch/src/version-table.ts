import { Buffer } from 'node:buffer';

import type { Version } from '@kv/hlc';

import { hashOf } from './hash.js';

/** The offsets of an entry's fields. The key follows them. */
const timestampAt = 0;
const nodeAt = 8;
const stateAt = 12;
const keyLengthAt = 13;
const keyAt = 17;

/** The states of an entry. A deleted one keeps its place until the table is rebuilt. */
const deleted = 0;
const certain = 1;
const doubted = 2;

const slotsMin = 8;
const bytesMin = 64;

/**
 * Maps keys to versions in two arrays of bytes, with about 30 bytes for each key beside the key itself. A `Map` takes five times as much,
 * and the garbage collector lets the heap grow to a multiple of that.
 */
export class VersionTable {
  /** The entries, end to end. The first byte is unused, so that the offset 0 can mean an empty slot. */
  #bytes = new Uint8Array(bytesMin);
  #view = new DataView(this.#bytes.buffer);
  #end = 1;
  /** The offsets of the entries, by the hashes of their keys, with linear probing. */
  #slots = new Uint32Array(slotsMin);
  #usedSlots = 0;

  has(key: Uint8Array): boolean {
    return this.#isLive(this.#slots[this.#slotOf(key)]!);
  }

  /** Stores the version, and ends any doubt about the key. Returns whether the key is new or had another version. */
  set(key: Uint8Array, { timestamp, node }: Version): boolean {
    const at = this.#slots[this.#slotOf(key)] || this.#append(key);
    const view = this.#view;
    const isSame =
      this.#isLive(at) &&
      view.getFloat64(at + timestampAt) === timestamp &&
      view.getUint32(at + nodeAt) === node;
    view.setFloat64(at + timestampAt, timestamp);
    view.setUint32(at + nodeAt, node);
    this.#bytes[at + stateAt] = certain;
    return !isSame;
  }

  /** Returns whether the key was there. */
  delete(key: Uint8Array): boolean {
    const at = this.#slots[this.#slotOf(key)]!;
    if (!this.#isLive(at)) return false;
    this.#bytes[at + stateAt] = deleted;
    return true;
  }

  /** Puts every key in doubt until it is set again. */
  doubtAll(): void {
    for (let at = 1; at < this.#end; at = this.#endOf(at))
      if (this.#isLive(at)) this.#bytes[at + stateAt] = doubted;
  }

  /** Deletes the keys that are still in doubt, and returns them. */
  deleteDoubted(): Buffer[] {
    const keys: Buffer[] = [];
    for (let at = 1; at < this.#end; at = this.#endOf(at)) {
      if (this.#bytes[at + stateAt] !== doubted) continue;
      this.#bytes[at + stateAt] = deleted;
      keys.push(Buffer.from(this.#bytes.subarray(at + keyAt, this.#endOf(at))));
    }
    return keys;
  }

  #isLive(at: number): boolean {
    return at !== 0 && this.#bytes[at + stateAt] !== deleted;
  }

  #endOf(at: number): number {
    return at + keyAt + this.#view.getUint32(at + keyLengthAt);
  }

  /** Returns the slot of the key between these offsets, or the empty slot where it belongs. */
  #slotOf(source: Uint8Array, start = 0, end = source.length): number {
    const bytes = this.#bytes;
    const slots = this.#slots;
    // The multiplication spreads the hashes of similar keys, and its highest bits are the best.
    let slot = Math.imul(hashOf(source, start, end), 0x9e3779b1) >>> (Math.clz32(slots.length) + 1);
    for (; ; slot = (slot + 1) & (slots.length - 1)) {
      const at = slots[slot]!;
      if (at === 0) return slot;
      if (this.#endOf(at) - at - keyAt !== end - start) continue;
      let index = end - 1;
      while (index >= start && source[index] === bytes[at + keyAt + index - start]) index -= 1;
      if (index < start) return slot;
    }
  }

  /** Adds a deleted entry for a key that has none, and returns its offset. */
  #append(key: Uint8Array): number {
    const length = keyAt + key.length;
    if (this.#end + length > this.#bytes.length || 4 * this.#usedSlots >= 3 * this.#slots.length)
      this.#rebuild(length);
    const at = this.#end;
    this.#view.setUint32(at + keyLengthAt, key.length);
    this.#bytes[at + stateAt] = deleted;
    this.#bytes.set(key, at + keyAt);
    this.#index(at);
    return at;
  }

  /** Makes the entry at the end of the array part of the table. */
  #index(at: number): void {
    this.#end = this.#endOf(at);
    this.#slots[this.#slotOf(this.#bytes, at + keyAt, this.#end)] = at;
    this.#usedSlots += 1;
  }

  /** Drops the deleted entries, and makes room for as many entries again as are left. */
  #rebuild(neededBytes: number): void {
    let end = 1;
    let count = 0;
    for (let at = 1, next; at < this.#end; at = next) {
      next = this.#endOf(at);
      if (!this.#isLive(at)) continue;
      if (end < at) this.#bytes.copyWithin(end, at, next);
      end += next - at;
      count += 1;
    }
    const kept = this.#bytes.subarray(0, end);
    this.#bytes = new Uint8Array(2 * end + neededBytes + bytesMin);
    this.#bytes.set(kept);
    this.#view = new DataView(this.#bytes.buffer);
    this.#slots = new Uint32Array(2 ** Math.ceil(Math.log2(2 * count + slotsMin)));
    this.#end = 1;
    this.#usedSlots = 0;
    while (this.#end < end) this.#index(this.#end);
  }
}
