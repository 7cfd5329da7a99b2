/** Draws whole numbers below a bound uniformly, with xorshift32. The seed is fixed, so every system is asked for the same keys. */
export function createIndexes(below: number, seed = 1): () => number {
  let state = (seed * 0x9e37_79b9) >>> 0 || 1;
  return () => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    state >>>= 0;
    return Math.floor((state / 2 ** 32) * below);
  };
}

/** Creates values of random bytes, so that no system can compress or share them. */
export function createValues(count: number, bytes: number): readonly Buffer[] {
  const next = createIndexes(256, 7);
  return Array.from({ length: count }, () => Buffer.from(Array.from({ length: bytes }, next)));
}
