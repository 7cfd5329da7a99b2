import { isKvError } from '@kv/errors';
import type { Version } from '@kv/hlc';
import type { NodeComposition } from '@kv/node';
import type { EvictorPorts } from '@kv/replication';
import type { HistoryRecorder, RecordedWrite } from '@kv/testing/checkers';

import { latin1 } from '../disk/record-scan.js';
import { evictPrefixes } from '../plan/draw-cache.js';
import type { MonitorPorts } from './monitor-ports.js';

/** Lets the other checkers follow an eviction as they follow a client's delete. */
interface EvictionEvidence extends Pick<MonitorPorts, 'object'> {
  requested(operationId: Uint8Array, write: RecordedWrite): void;
  acknowledgedAtQuorum(write: { key: Buffer; operationId: Buffer; version: Version }): void;
}

/** Each eviction is recorded with a client of its own, because nothing orders it after the one before. */
const firstClient = 1_000;

/**
 * Demands that only named keys are evicted, and records each eviction as a delete. The checkers of histories then object if an
 * evicted value comes back, or if a key vanishes in any other way.
 */
export class EvictionMonitor {
  /** The number of evictions that were acknowledged. */
  evictions = 0;
  readonly #evidence: EvictionEvidence;
  readonly #recorder: HistoryRecorder;
  #begun = 0;

  constructor(evidence: EvictionEvidence, recorder: HistoryRecorder) {
    this.#evidence = evidence;
    this.#recorder = recorder;
  }

  observed(composition: NodeComposition): NodeComposition {
    return {
      ...composition,
      evictorPorts: (sound) => {
        const ports = composition.evictorPorts?.(sound) ?? sound;
        return { ...ports, coordinator: { delete: (request) => this.#delete(request, ports) } };
      },
    };
  }

  async #delete(
    request: Parameters<EvictorPorts['coordinator']['delete']>[0],
    { coordinator }: EvictorPorts,
  ) {
    const key = latin1(request.key);
    if (!evictPrefixes.some((prefix) => key.startsWith(prefix)))
      this.#evidence.object('eviction', key, 'a key is evicted whose prefix only one owner names, or none');
    this.#begun += 1;
    const operationId = Buffer.from(`evict${this.#begun}`.padEnd(16));
    const client = firstClient + this.#begun;
    const write = this.#recorder.write({ client, key, level: 'quorum', value: undefined });
    this.#evidence.requested(operationId, write);
    try {
      const result = await coordinator.delete({ ...request, operationId });
      const { version } = result;
      this.#evidence.acknowledgedAtQuorum({ key: Buffer.from(request.key), operationId, version });
      write.ended({ outcome: 'ok', version });
      this.evictions += 1;
      return result;
    } catch (error) {
      write.ended({ outcome: (isKvError(error) ? error.outcome : undefined) ?? 'unknown' });
      throw error;
    }
  }
}
