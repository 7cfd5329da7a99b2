import type { Version } from '@kv/hlc';
import type { ExplainedReplica, ExplainResponse } from '@kv/proto';

import { versionOf } from '../../operations/kinds/entry.js';

/** Where a key is stored, and which version wins. */
export interface KeyExplanation {
  readonly partition: number;
  /** The owners, in order of preference. */
  readonly replicas: readonly ReplicaExplanation[];
  /** A summary for people to read. */
  readonly verdict: string;
}

export interface ReplicaExplanation extends Readonly<Omit<ExplainedReplica, 'version'>> {
  readonly version: Version | undefined;
}

export function keyExplanationOf({ partition, replicas, verdict }: ExplainResponse): KeyExplanation {
  return {
    partition,
    replicas: replicas.map((replica) => ({
      ...replica,
      version: replica.version && versionOf(replica.version),
    })),
    verdict,
  };
}
