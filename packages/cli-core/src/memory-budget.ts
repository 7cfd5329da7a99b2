/**
 * Keeps an import from filling a cache to its memory limit, where the puts of all other clients would fail too. An
 * import is far faster than eviction and purging, so it cannot wait until it is refused. Instead it asks the members how
 * much room they have, spends half of that, and asks again.
 */
import type { NodeStatus } from '@kv/client';

import { evictionWaitMsMax } from './eviction-wait.js';
import { memberStatuses, type StatusPorts } from './member-statuses.js';
import type { ImportIo, RecordLine, StoredRecord } from './ports.js';
import { evictionShare, indexBytesPerKey, memoryBytesOf } from './record-memory.js';

type BudgetPorts = StatusPorts & { readonly io: Pick<ImportIo, 'nowMs'> };

/** An import of this size does not ask, because that would take longer than storing it. */
const firstBudgetBytes = 32 * 1024;

/**
 * The import takes this share of the memory above the level to which eviction returns. That is usually up to 90 % of the
 * limit. With less, too few tombstones would gather to make the nodes hurry their purging.
 */
const importShare = 2 / 3;

/** Freeing less than this share of the limit is not worth a wait. */
const freeableShareMin = 0.02;

/** The first pauses are short, because the writes in flight may be all that is in the way. Eviction takes a turn this often. */
const pauseMsMax = 100;

/** Nodes learn of each other's freed memory only this often, and until then refuse all puts that seem not to fit. */
const probeIntervalMs = 1_000;

export class MemoryBudget {
  readonly #ports: BudgetPorts;
  #leftBytes = firstBudgetBytes;
  /** The memory of the records that have not ended, which the members' answers may not include yet. */
  #pendingBytes = 0;
  /** The time since which some member has had no room. */
  #stalledAtMs: number | undefined;

  constructor(ports: BudgetPorts) {
    this.#ports = ports;
  }

  /** Returns a promise if the record must wait for room. Wait for that before you call this again. */
  spend(record: RecordLine): Promise<void> | undefined {
    if (this.#leftBytes <= 0) return this.#renew().then(() => this.spend(record));
    const bytes = bytesOf(record);
    this.#leftBytes -= bytes;
    this.#pendingBytes += bytes;
    return undefined;
  }

  /** Call this once for each record that was passed to `spend`, when its write is over. */
  end(record: RecordLine): void {
    this.#pendingBytes -= bytesOf(record);
  }

  /** Makes the next record ask again, after a refusal has shown that the budget was too large. */
  revoke(): void {
    this.#leftBytes = 0;
  }

  async #renew(): Promise<void> {
    const { io, signal } = this.#ports;
    const pendingBytes = this.#pendingBytes;
    const statuses = (await memberStatuses(this.#ports)).map(({ status }) => status);
    const roomBytes = roomOf(statuses) - pendingBytes;
    const stalledMs = this.#stalledAtMs === undefined ? 0 : io.nowMs() - this.#stalledAtMs;
    if (roomBytes > 0) {
      if (stalledMs > probeIntervalMs) await io.sleep(probeIntervalMs, signal);
      this.#stalledAtMs = undefined;
      this.#leftBytes = roomBytes / 2;
      return;
    }
    this.#stalledAtMs ??= io.nowMs();
    if (stalledMs < evictionWaitMsMax) return io.sleep(Math.min(Math.max(1, stalledMs), pauseMsMax), signal);
    // Purging is probably blocked. The records may still fit below the limit, so they go on in small steps.
    this.#leftBytes = freeableShareMin * Math.min(...statuses.map(({ memoryBytesMax }) => memoryBytesMax));
  }
}

/** Returns how much an import may add to the fullest member. It is Infinity where a wait would make no room. */
function roomOf(statuses: readonly NodeStatus[]): number {
  if (statuses.some(({ eviction }) => eviction?.doPrefixesDiffer === true)) return Infinity;
  const rooms = statuses.map(({ memoryBytes, memoryBytesMax, eviction }) => {
    if (eviction?.pinnedBytes === undefined) return Infinity;
    const settledBytes = Math.max(evictionShare * memoryBytesMax, eviction.pinnedBytes);
    const allowedBytes = Math.max(
      importShare * (memoryBytesMax - settledBytes),
      freeableShareMin * memoryBytesMax,
    );
    return settledBytes + allowedBytes - memoryBytes;
  });
  return Math.min(...rooms);
}

/** Each record counts as a new key on every member, which errs on the safe side. */
function bytesOf(record: RecordLine): number {
  return record.value === undefined ? 0 : memoryBytesOf(record as StoredRecord) + indexBytesPerKey;
}
