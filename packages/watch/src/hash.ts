/** The hash FNV-1a, cut to 30 bits so that V8 keeps every hash as a small integer. */

export const emptyHash = 0x011c9dc5;

export function nextHash(hash: number, byte: number): number {
  return Math.imul(hash ^ byte, 0x01000193) & 0x3fffffff;
}

export function hashOf(bytes: Uint8Array, start = 0, end = bytes.length): number {
  let hash = emptyHash;
  for (let index = start; index < end; index += 1) hash = nextHash(hash, bytes[index]!);
  return hash;
}
