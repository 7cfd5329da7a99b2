/** Versions are ordered by timestamp, then by node. */
export interface Version {
  readonly timestamp: number;
  readonly node: number;
}

export type Level = 'one' | 'quorum' | 'all' | 'linearizable';

export type Outcome = 'ok' | 'not-applied' | 'unknown';
