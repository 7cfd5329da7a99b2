import { hashKey, partitionOfHash } from '@kv/storage';

export function partitionOf(key: string, partitions: number): number {
  return partitionOfHash(hashKey(Buffer.from(key, 'latin1')), partitions);
}

/** Returns a key for probes, by partition. */
export function keyOfEachPartition(partitions: number): Map<number, string> {
  const keys = new Map<number, string>();
  for (let number = 0; keys.size < partitions; number += 1) {
    keys.set(partitionOf(`probe${number}`, partitions), `probe${number}`);
  }
  return keys;
}
