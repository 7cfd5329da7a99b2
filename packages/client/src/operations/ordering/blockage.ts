/**
 * A write that cannot succeed for now must not hold up its key (protocol rule *Blocked writes*). Reads pass it, and a later write that
 * can succeed ends its retries. Further writes that would meet the same obstacle wait behind it, and share its fate.
 */
import type { KvError } from '@kv/errors';
import { ConsistencyLevel } from '@kv/proto';

import type { KeyQueue, QueueBlockage, Operation, Turn } from './key-queue.js';

/** A replica does not answer a write at ALL, or the nodes' clocks do not agree on a time to live. */
type Obstacle = 'missing-replica' | 'disputed-clocks';

/** With fewer replicas than this, a majority needs all of them too. */
const replicasMin = 3;

/** Returns `undefined` for a failure that another node may mend, or that all writes would meet. */
export function obstacleOf({ consistency, isUnderLoad }: Operation, error: KvError): Obstacle | undefined {
  const { code, reason, required = 0 } = error;
  if (reason === 'clocks-disputed') return 'disputed-clocks';
  const isUnanswered = code === 'unavailable' || (code === 'timeout' && !isUnderLoad);
  if (consistency === ConsistencyLevel.ALL && required >= replicasMin && isUnanswered)
    return 'missing-replica';
  return undefined;
}

/** The state of a queue whose writes in flight all meet one obstacle. */
export class Blockage implements QueueBlockage {
  /** A write that can succeed waits in the queue, so reads no longer pass. */
  isEnding = false;
  readonly #queue: KeyQueue;
  readonly #obstacle: Obstacle;

  constructor(queue: KeyQueue, obstacle: Obstacle) {
    this.#queue = queue;
    this.#obstacle = obstacle;
  }

  /** Returns whether the operation is a write that does not meet the obstacle. */
  spares({ isWrite, consistency, setsExpiry }: Operation): boolean {
    if (this.#obstacle === 'disputed-clocks') return isWrite && !setsExpiry;
    return isWrite && consistency !== ConsistencyLevel.ALL;
  }

  /** Ends the blocked writes if a write that can succeed waits for them. Otherwise it returns the reads, which pass now. */
  resolve(): Turn[] {
    const { wave = [], waiting = new Set<Turn>() } = this.#queue;
    const turns = [...waiting];
    const firstSpared = turns.findIndex(({ operation }) => this.spares(operation));
    this.isEnding = firstSpared >= 0;
    if (!this.isEnding) return turns.filter(({ operation }) => !operation.isWrite);
    // An attempt in flight goes on while its answer may make the outcome certain. Its failure leads here again.
    if (wave.some(({ operation }) => operation.awaitsOutcome)) return [];
    for (const { operation } of [...turns.slice(0, firstSpared), ...wave])
      if (operation.isWrite) operation.endRetries();
    return [];
  }
}
