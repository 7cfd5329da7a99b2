import { Buffer } from 'node:buffer';

/** A key as a string with one character for each byte, by which maps and sets can hold it. */
export type KeyName = string;

export function nameOf(key: Uint8Array): KeyName {
  return (Buffer.isBuffer(key) ? key : Buffer.from(key.buffer, key.byteOffset, key.length)).toString(
    'latin1',
  );
}

export function keyNamed(name: KeyName): Buffer {
  return Buffer.from(name, 'latin1');
}
