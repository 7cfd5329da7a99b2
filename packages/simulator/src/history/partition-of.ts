import { hashKey, partitionOfHash } from '@kv/storage';

export function partitionOf(key: string, partitions: number): number {
  return partitionOfHash(hashKey(Buffer.from(key, 'latin1')), partitions);
}
