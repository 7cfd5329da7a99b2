/** The share of gets in each workload. The other operations are puts. */
export const getShares = { put: 0, get: 1, mixed: 0.8, 'read-heavy': 0.95, 'write-heavy': 0.05 } as const;

/** A load describes the operations of one measurement. */
export interface Load {
  readonly workload: keyof typeof getShares;
  readonly keyOrder: 'uniform' | 'zipf';
  /** The operations in flight of all clients together. */
  readonly inFlight: number;
  readonly clients: number;
  readonly keys: number;
  readonly valueBytes: number;
  /** The load runs for this long before it is counted. */
  readonly warmUpMs: number;
  readonly durationMs: number;
}

export interface LoadFigures {
  readonly opsPerSecond: number;
  readonly p50Us: number;
  readonly p99Us: number;
}

export const defaultLoad: Load = {
  workload: 'put',
  keyOrder: 'uniform',
  inFlight: 256,
  clients: 1,
  keys: 10_000,
  valueBytes: 100,
  warmUpMs: 300,
  durationMs: 1_000,
};
