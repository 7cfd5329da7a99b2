/** Short copies are cut from this pool, because a separate allocation costs ten times as much. */
let pool = new Uint8Array(0);
/** Reading `pool.buffer` would take longer than the rest of a copy. */
let poolMemory = pool.buffer;
let used = 0;

/** A copy of `bytes[start, end)`. Short ones share memory with other copies, as Node's own short buffers do. */
export function copyOf(bytes: Uint8Array, start: number, end: number): Uint8Array {
  const length = end - start;
  if (length > pooledBytesMax) return bytes.slice(start, end);
  if (used + length > pool.length) {
    pool = new Uint8Array(poolBytes);
    poolMemory = pool.buffer;
    used = 0;
  }
  const at = used;
  // Align the next copy to 8 bytes, as some readers need.
  used += (length + 7) & ~7;
  if (length > loopedBytesMax) pool.set(bytes.subarray(start, end), at);
  else for (let index = 0; index < length; index += 1) pool[at + index] = bytes[start + index]!;
  return new Uint8Array(poolMemory, at, length);
}

const poolBytes = 32 * 1024;

/** Up to this length a loop is faster than making a view for `set`. */
const loopedBytesMax = 32;

/** A longer copy gets its own allocation. */
export const pooledBytesMax = 512;
