/** Unsigned hashes of keys, both ends included. Empty if `first` lies behind `last`. */
export interface HashRange {
  readonly first: number;
  readonly last: number;
}

export const allHashes: HashRange = { first: 0, last: 0xffff_ffff };

export function hashesOfPartition(partition: number, partitions: number): HashRange {
  const hashes = 2 ** 32 / partitions;
  return { first: partition * hashes, last: (partition + 1) * hashes - 1 };
}
