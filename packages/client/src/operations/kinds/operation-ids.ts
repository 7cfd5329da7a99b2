import type { Random } from '../../ports.js';

/**
 * Returns a generator of operation ids. An id has 16 bytes, which all attempts share: 8 random bytes of the client, then a
 * counter.
 */
export function createOperationIds(random: Random): () => Buffer<ArrayBuffer> {
  const first = random.uint32();
  const second = random.uint32();
  let sequence = 0;
  return () => {
    sequence += 1;
    const bytes = Buffer.allocUnsafe(16);
    bytes.writeUInt32BE(first, 0);
    bytes.writeUInt32BE(second, 4);
    bytes.writeUInt32BE(Math.floor(sequence / 2 ** 32), 8);
    bytes.writeUInt32BE(sequence % 2 ** 32, 12);
    return bytes;
  };
}
