import { startsWith } from '@kv/access';
import { KvError } from '@kv/errors';
import type { Quota } from '@kv/proto';
import type { QuotaPort } from '@kv/replication';
import { fullLogQuietMs, type StorageEngine } from '@kv/storage';

import { quotaReserveBytesMin, quotaReserveShare } from '../limits.js';
import type { NodeOptions } from '../options.js';
import type { NodePorts } from '../ports.js';

type QuotasPorts = Pick<NodePorts, 'clock' | 'logger'> & {
  readonly engine: Pick<StorageEngine, 'prefixBytes' | 'stats'>;
};

/** Returns the prefixes whose memory the engine has to count, in the order in which `Quotas` reads its sums. */
export function quotaPrefixesOf({ quotas = {} }: Pick<NodeOptions, 'quotas'>): Uint8Array[] {
  return Object.keys(quotas).map((prefix) => Buffer.from(prefix));
}

/** Compares the memory that prefixes take on this node with their quotas (protocol rule *Quotas*). */
export class Quotas implements QuotaPort {
  readonly #quotas;
  readonly #usedBytes: ArrayLike<number>;
  readonly #ports: QuotasPorts;

  constructor(quotas: NonNullable<NodeOptions['quotas']>, ports: QuotasPorts) {
    this.#quotas = Object.entries(quotas).map(([prefix, bytesMax]) => ({
      prefix,
      bytesMax,
      encoded: Buffer.from(prefix),
      lastRefusalAtMs: -Infinity,
      /** The lowest usage that `hasReserve` has seen since the quota became full. */
      lowestBytes: Infinity,
    }));
    this.#usedBytes = ports.engine.prefixBytes;
    this.#ports = ports;
    const { memoryBytesMax } = ports.engine.stats();
    for (const { prefix, bytesMax } of this.#quotas.filter((quota) => quota.bytesMax > memoryBytesMax))
      ports.logger.warn(
        { prefix, bytesMax, memoryBytesMax },
        'a quota is above the memory limit, so it cannot protect the other keys',
      );
  }

  list(): Quota[] {
    return this.#quotas.map(({ prefix, bytesMax }, index) => ({
      prefix,
      usedBytes: this.#usedBytes[index]!,
      bytesMax,
    }));
  }

  isFull(key: Uint8Array): boolean {
    for (let index = 0; index < this.#quotas.length; index += 1) {
      const quota = this.#quotas[index]!;
      if (this.#usedBytes[index]! < quota.bytesMax) quota.lowestBytes = Infinity;
      else if (startsWith(key, quota.encoded)) return true;
    }
    return false;
  }

  prefixOf(key: Uint8Array): string | undefined {
    return this.#quotas[this.#indexOf(key)]?.prefix;
  }

  /** The reserve lies on top of the lowest usage, so that a prefix far above its quota can drain too. */
  hasReserve(key: Uint8Array): boolean {
    const index = this.#indexOf(key);
    const [quota, usedBytes] = [this.#quotas[index]!, this.#usedBytes[index]!];
    quota.lowestBytes = Math.min(quota.lowestBytes, usedBytes);
    return usedBytes - quota.lowestBytes < Math.max(quota.bytesMax * quotaReserveShare, quotaReserveBytesMin);
  }

  #indexOf(key: Uint8Array): number {
    return this.#quotas.findIndex(({ encoded }) => startsWith(key, encoded));
  }

  refuse(key: Uint8Array): KvError {
    const quota = this.#quotas[this.#indexOf(key)]!;
    const { prefix, bytesMax } = quota;
    const nowMs = this.#ports.clock.monotonicMs();
    if (nowMs - quota.lastRefusalAtMs >= fullLogQuietMs)
      this.#ports.logger.warn({ prefix, bytesMax }, 'a quota is full, so puts under its prefix are refused');
    quota.lastRefusalAtMs = nowMs;
    const message = `the quota of ${bytesMax} bytes for ${JSON.stringify(prefix)} is full: delete keys with that prefix, or raise --quota`;
    return new KvError('memory-full', message, { reason: 'quota-full', outcome: 'not-applied' });
  }
}
