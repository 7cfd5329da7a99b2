/**
 * @limit The number of partitions of a new cluster. It cannot be changed later.
 * @setBy `--partitions`
 * @remarks With three copies, 100 nodes still hold about 30 partitions each, and a digest per partition stays small.
 */
export const partitionsDefault = 1_024;
/**
 * @limit The largest number of partitions.
 * @remarks More would only make every view, digest and metric larger.
 */
export const partitionsMax = 65_536;

/** With more replicas, every write would wait for machines that add nothing. */
export const replicationFactorMax = 15;

/** A member number is 16 bits of every version, and 0 means nobody. */
export const memberNumberMax = 0xffff;

/** Weights are ratios, so a value outside this range is probably a mix-up of units. */
export const weightMin = 0.001;
export const weightMax = 1_000_000;
