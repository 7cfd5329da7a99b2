/**
 * The stored form of hashes, sets, sorted sets and lists. Numbers are big-endian.
 *
 *     marker (16) | format (1) | type (1) | items | CRC-32 of all bytes before it (4)
 *     item: length (4) | bytes
 *
 * A string is stored as it is, unless it begins with the marker. Then it is stored as the only item of the type `string`.
 */
import { crc32 } from 'node:zlib';

import { CommandError } from '../resp/errors.js';

/** These bytes were drawn at random. No UTF-8 text begins with the first. */
const marker = Buffer.from('fc3d97055ab46d33fe250944634f7561', 'hex');
const format = 1;

/** The index of a type is its stored number. */
const types = ['string', 'hash', 'set', 'zset', 'list'] as const;
export type TypeName = (typeof types)[number];

const headerBytes = marker.length + 2;
const checksumBytes = 4;
export const valueOverheadBytes = headerBytes + checksumBytes;
export const itemOverheadBytes = 4;
/** Up to this length, a loop copies an item faster than a native call does. */
const shortItemBytesMax = 16;

export function hasMarker(bytes: Uint8Array): boolean {
  return bytes[0] === marker[0] && marker.equals(bytes.subarray(0, marker.length));
}

/** Each character of an item stands for one byte (latin1). */
export function encode(type: TypeName, items: readonly string[]): Buffer {
  const end = items.reduce((sum, item) => sum + itemOverheadBytes + item.length, headerBytes);
  const bytes = Buffer.allocUnsafe(end + checksumBytes);
  bytes.set([...marker, format, types.indexOf(type)]);
  let at = headerBytes;
  for (const item of items) {
    at = bytes.writeUInt32BE(item.length, at);
    if (item.length > shortItemBytesMax) bytes.write(item, at, 'latin1');
    else for (let index = 0; index < item.length; index += 1) bytes[at + index] = item.charCodeAt(index);
    at += item.length;
  }
  bytes.writeUInt32BE(crc32(bytes.subarray(0, end)), end);
  return bytes;
}

export function encodeString(string: Buffer): Buffer {
  return hasMarker(string) ? encode('string', [string.toString('latin1')]) : string;
}

/** @throws CommandError */
export function storedTypeOf(bytes: Uint8Array): TypeName {
  if (!hasMarker(bytes)) return 'string';
  if (bytes.length < valueOverheadBytes) throw damaged('it is cut short');
  const [storedFormat, type] = bytes.subarray(marker.length, headerBytes);
  if (storedFormat !== format)
    throw damaged(`it has format ${storedFormat}, and this release knows only ${format}`);
  if (type! >= types.length) throw damaged(`it has the unknown type ${type}`);
  return types[type!]!;
}

/** Returns the items of a value whose header `storedTypeOf` has accepted. @throws CommandError */
export function decode({ buffer, byteOffset, length }: Uint8Array): string[] {
  const bytes = Buffer.from(buffer, byteOffset, length);
  const end = length - checksumBytes;
  if (crc32(bytes.subarray(0, end)) !== bytes.readUInt32BE(end)) throw damaged('its checksum is wrong');
  const text = bytes.toString('latin1');
  const items: string[] = [];
  for (let at = headerBytes; at < end;) {
    const start = at + itemOverheadBytes;
    at = start + bytes.readUInt32BE(at);
    if (at > end) throw damaged('an item is longer than the value');
    items.push(text.slice(start, at));
  }
  return items;
}

/** Counts the items without decoding them. It accepts a damaged value too. */
export function countItems({ buffer, byteOffset, length }: Uint8Array): number {
  const view = new DataView(buffer, byteOffset, length);
  let count = 0;
  for (let at = headerBytes; at < length - checksumBytes; at += itemOverheadBytes + view.getUint32(at))
    count += 1;
  return count;
}

export function damaged(cause: string): CommandError {
  return new CommandError(
    `CORRUPT the key's value cannot be read, because ${cause}. Another client may have changed it; DEL or SET replaces it`,
  );
}
