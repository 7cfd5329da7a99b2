/**
 * Caches use URLs and queries as keys, which may be longer than a store allows. Such a key is stored as its first bytes and a hash of
 * the whole, so that ranges by prefix still find it. The value then begins with a line that holds the whole key.
 */
import { Buffer } from 'node:buffer';
import { TextEncoder } from 'node:util';

import { sha256 } from './sha256.adapter.js';

/** This is the limit of a cluster, and the default limit of an embedded store. */
const keyBytesMax = 1024;

const separator = '\u001e';
const suffixBytes = separator.length + 64;

export function isLong(key: string): boolean {
  return key.length * 3 > keyBytesMax && Buffer.byteLength(key) > keyBytesMax;
}

/** Whether a key has the form of those that `hashedKey` makes. */
export function isHashed(key: string): boolean {
  return key.at(-suffixBytes) === separator && /^[0-9a-f]+$/.test(key.slice(1 - suffixBytes));
}

export function hashedKey(key: string): string {
  // `encodeInto` stops before a character that does not fit completely.
  const { read } = new TextEncoder().encodeInto(key, new Uint8Array(keyBytesMax - suffixBytes));
  return key.slice(0, read) + separator + sha256(JSON.stringify(key));
}

export function packEntry(key: string, value: string): string {
  if (typeof value !== 'string') throw new TypeError(`value: a key over ${keyBytesMax} bytes needs a string`);
  return `${JSON.stringify(key)}\n${value}`;
}

export function unpackEntry(packed: string): [key: string, value: string] {
  const end = packed.indexOf('\n');
  return [JSON.parse(packed.slice(0, end)) as string, packed.slice(end + 1)];
}

/**
 * Returns undefined if `packEntry` did not make the value, because one foreign entry must not end a watch.
 */
export function tryUnpackEntry(packed: string | undefined): [key: string, value: string] | undefined {
  try {
    const entry = unpackEntry(packed ?? '');
    return typeof entry[0] === 'string' ? entry : undefined;
  } catch {
    return undefined;
  }
}
