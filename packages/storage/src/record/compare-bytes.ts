/**
 * Compares bytes lexicographically, which is the order of keys. The result is negative if `a` comes first. A
 * prefix sorts before longer keys.
 */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const shared = Math.min(a.length, b.length);
  for (let index = 0; index < shared; index += 1) {
    const difference = a[index]! - b[index]!;
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}
