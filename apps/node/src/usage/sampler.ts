/** Takes this node's samples: of its records for `kv usage`, and of its clients' operations for `kv top`. */
import { startsWith } from '@kv/access';
import { nextTurn } from '@kv/arguments';
import { KvError } from '@kv/errors';
import type { SampleRequest, SampleResponse } from '@kv/proto/internal';
import type { StorageEngine } from '@kv/storage';
import { nameOf } from '@kv/watch';

import { listedNamesMax, topMsMax, walkSliceMs } from '../limits.js';
import type { UserMeter } from '../monitoring/user-meter.js';
import type { NodePorts } from '../ports.js';
import { KeySample } from './key-sample.js';
import type { Quotas } from './quotas.js';

export interface SamplerPorts extends Pick<NodePorts, 'clock' | 'timers' | 'random'> {
  readonly engine: Pick<StorageEngine, 'walkValues'>;
  readonly quotas: Quotas | undefined;
  readonly users: UserMeter;
}

export type SampleQuestion = Omit<SampleRequest, 'header'>;

/** The walk reads the clock after this many records. */
const recordsPerStep = 1_024;

export class Sampler {
  readonly #ports: SamplerPorts;
  /** Settles when the latest walk has ended. Walks take turns, so that many of them delay clients no more than one. */
  #walking: Promise<unknown> = Promise.resolve();

  constructor(ports: SamplerPorts) {
    this.#ports = ports;
  }

  /** @throws KvError `timeout` if the signal aborts */
  take({ prefixes, durationMs }: SampleQuestion, signal: AbortSignal): Promise<SampleResponse> {
    if (durationMs > 0) return this.#watchOperations(prefixes, Math.min(durationMs, topMsMax), signal);
    const walk = this.#walking.then(() => this.#walkRecords(prefixes, signal));
    this.#walking = walk.catch(() => undefined);
    return walk;
  }

  async #walkRecords(prefixes: readonly Uint8Array[], signal: AbortSignal): Promise<SampleResponse> {
    const { engine, quotas, clock, timers } = this.#ports;
    const sample = new KeySample({ largestMax: listedNamesMax });
    const walk = engine.walkValues(prefixes, {
      wants: (memoryBytes, keyHash) => sample.wants(memoryBytes, drawOf(keyHash)),
      take: ({ key, memoryBytes, keyHash, expires }) =>
        sample.add({ key, size: memoryBytes, draw: drawOf(keyHash), isMarked: !expires }),
    });
    for (let hasMore = true; hasMore;) {
      if (signal.aborted) throw givenUp();
      const endsAtMs = clock.monotonicMs() + walkSliceMs;
      do hasMore = walk.step(recordsPerStep);
      while (hasMore && clock.monotonicMs() < endsAtMs);
      await nextTurn(timers);
    }
    return { ...sample.toMessage(), quotas: quotas?.list() ?? [], users: [] };
  }

  async #watchOperations(
    prefixes: readonly Uint8Array[],
    durationMs: number,
    signal: AbortSignal,
  ): Promise<SampleResponse> {
    const { users, random } = this.#ports;
    const sample = new KeySample({ largestMax: 0 });
    const before = new Map(users.all().map((totals) => [totals.name, totals]));
    const stopListening = users.listen((key, size, isWrite) => {
      const draw = random.uint32();
      if (sample.wants(size, draw) && prefixes.some((prefix) => startsWith(key, prefix)))
        sample.add({ key: nameOf(key), size, draw, isMarked: isWrite });
    });
    await this.#sleep(durationMs, signal).finally(stopListening);
    const rates = users.all().map(({ name, operations, refusals }) => ({
      name,
      operationsPerSecond: ((operations - (before.get(name)?.operations ?? 0)) * 1_000) / durationMs,
      refusalsPerSecond: ((refusals - (before.get(name)?.refusals ?? 0)) * 1_000) / durationMs,
    }));
    return { ...sample.toMessage(), quotas: [], users: rates };
  }

  #sleep(delayMs: number, signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      const onAbort = (): void => {
        cancel();
        reject(givenUp());
      };
      const cancel = this.#ports.timers.after(delayMs, () => {
        signal.removeEventListener('abort', onAbort);
        resolve();
      });
      signal.addEventListener('abort', onAbort, { once: true });
    });
  }
}

/** The top bits of a hash are its partition. The multiplication mixes the other bits in, so that a member's draws are uniform. */
function drawOf(keyHash: number): number {
  return Math.imul(keyHash, 0x9e37_79b1) >>> 0;
}

function givenUp(): KvError {
  return new KvError('timeout', 'the caller gave up');
}
