import { Buffer } from 'node:buffer';

/** A key as a string with one character for each byte, by which maps and sets can hold it. */
export type KeyName = string;

export function nameOf({ buffer, byteOffset, length }: Uint8Array): KeyName {
  return Buffer.from(buffer, byteOffset, length).toString('latin1');
}

export function keyNamed(name: KeyName): Buffer {
  return Buffer.from(name, 'latin1');
}
