import {
  expiryForRoomMsMin,
  freeingReserveShare,
  missedPutsMs,
  missedReserveShare,
  usedPerLiveBytesMax,
} from '../limits.js';
import type { WriteAheadLog } from '../log/write-ahead-log.js';
import type { Cleaner } from '../memory/cleaner.js';
import type { ExpirySweep } from '../memory/expiry-sweep.js';
import type { SegmentedMemory } from '../memory/segmented-memory.js';
import type { FrozenStates } from '../memory/frozen-states.js';
import type { Clock } from '../ports.js';
import type { DiskReserve } from '../reserve/disk-reserve.js';
import type { ApplyOptions, EngineStats, Headroom, RefusalCode } from './engine.js';

export interface CapacityCheckParts {
  readonly memory: SegmentedMemory;
  /** The records that are kept for frozen states count against the limit. */
  readonly frozenStates: FrozenStates;
  readonly cleaner: Cleaner;
  /** The sweep exists only if this store is the only copy of its data. */
  readonly sweep: ExpirySweep | undefined;
  readonly log: WriteAheadLog;
  readonly clock: Clock;
  readonly memoryBytesMax: number;
  readonly memoryReserveBytes: number;
  readonly diskReserve: DiskReserve | undefined;
}

export interface Needs {
  /** The size of the records that would be appended. */
  readonly bytes: number;
  /** By how much live records grow, which is less where records are replaced. */
  readonly growth: number;
}

/**
 * Decides whether records may be taken in, before any of them is.
 *
 * A put that adds to the live records is taken while `usedBytes` is below the limit. The last one may end in the reserve, so
 * a replica that refuses puts always shows a full memory, however large the values are. Repairs may use the whole reserve,
 * and so may records that make room (`makes-room.ts`). The other intents of a commit that frees more than it stores may use most of it.
 */
export class CapacityCheck {
  /** The memory of all images. It is no part of `usedBytes`, because an image gives way to writes. */
  imageBytes = 0;
  readonly #parts: CapacityCheckParts;
  #credit = 0;
  /** The time is on the monotonic clock. */
  #expiryNotBeforeMs = -Infinity;
  /** The lowest `usedBytes` since the engine was opened. */
  #usedBytesLowest = Infinity;
  /**
   * The growth of recently refused puts, which other replicas may have stored. It is forgotten at `untilMs`,
   * on the monotonic clock.
   */
  #missed = { bytes: 0, untilMs: -Infinity };

  constructor(parts: CapacityCheckParts) {
    this.#parts = parts;
    this.#reserveEndBytes();
  }

  /**
   * Live records count with 1.4 times their size, the most that they can occupy. The index and the records
   * kept for frozen states are added.
   */
  get usedBytes(): number {
    const { memory, frozenStates, memoryBytesMax } = this.#parts;
    const other = memory.bytes - memory.space.usedBytes + frozenStates.bytes;
    const bytes = Math.ceil(memory.liveBytes * usedPerLiveBytesMax) + other;
    // A limit beyond what the segments can hold is reached when they run out.
    return memory.space.segmentsLeft < segmentsLeftForPutsMin ? Math.max(bytes, memoryBytesMax) : bytes;
  }

  get freeBytes(): number {
    return this.#parts.memoryBytesMax - this.usedBytes;
  }

  /** Works like `usedBytes`, but leaves out what purging frees. Tombstones count with their share of the index. */
  get keptBytes(): number {
    const { index, promises, tombstones, tombstoneBytes } = this.#parts.memory;
    const indexBytes = promises.indexBytes + (index.tableBytes * tombstones) / Math.max(1, index.entries);
    const recordBytes = (tombstoneBytes + promises.liveBytes) * usedPerLiveBytesMax;
    return Math.max(0, Math.round(this.usedBytes - recordBytes - indexBytes));
  }

  /** While this is true, puts are refused. Deletes and repairs may still use the reserve. */
  get isDiskFull(): boolean {
    return this.#parts.diskReserve?.isFull === true || this.#parts.log.state.kind === 'full';
  }

  /** Whether the disk has room for records that are not deletes. */
  hasDiskFor({ isRepair = false }: ApplyOptions): boolean {
    return isRepair ? this.#parts.diskReserve?.isLow !== true : !this.isDiskFull;
  }

  stats(): Pick<EngineStats, 'memoryUsedBytes' | 'memoryBytesMax' | 'memoryReserveBytes' | 'diskFull'> {
    const { memoryBytesMax, memoryReserveBytes } = this.#parts;
    return { memoryUsedBytes: this.usedBytes, memoryBytesMax, memoryReserveBytes, diskFull: this.isDiskFull };
  }

  headroom(): Headroom {
    const { memoryBytesMax, memoryReserveBytes, clock } = this.#parts;
    const { usedBytes, isDiskFull } = this;
    if (usedBytes < memoryBytesMax || clock.monotonicMs() >= this.#missed.untilMs) this.#missed.bytes = 0;
    const missedUpTo = this.#reserveEndBytes() - memoryReserveBytes * (1 - missedReserveShare);
    const recordBytesUpTo = (bytes: number): number => Math.ceil((bytes - usedBytes) / usedPerLiveBytesMax);
    return {
      putBytes: isDiskFull ? 0 : Math.max(0, recordBytesUpTo(memoryBytesMax)),
      missedBytes: Math.max(0, recordBytesUpTo(missedUpTo) - this.#missed.bytes),
      isDiskFull,
    };
  }

  /** Returns the code with which the log's state refuses writes, if it does. */
  stateRefusal(): RefusalCode | undefined {
    switch (this.#parts.log.state.kind) {
      case 'open':
        return undefined;
      case 'full':
        return 'disk-full';
      case 'failed':
        return 'internal';
      case 'closed':
        return 'closed';
    }
  }

  /** Cheaply checks the usual case, in which this many more bytes fit no matter what they replace. */
  isRoomyFor(bytes: number): boolean {
    this.#credit -= bytes;
    return this.#credit >= 0 || this.#renewCredit(bytes);
  }

  /** Accounts for bytes that were appended without a check. */
  taken(bytes: number): void {
    this.#credit -= bytes;
  }

  /**
   * Returns whether the records fit, after cleaning the memory if necessary.
   *
   * Remainders take no room from a repair. They are purged only once the replicas are equal, so a replica whose
   * reserve they had filled would stay full for ever.
   */
  fits(needs: Needs, { isRepair = false, isMakingRoom = false, isFreeing = false } = {}): boolean {
    if (this.isRoomyFor(needs.bytes)) return true;
    if (this.#parts.memory.space.segmentsLeft < segmentsLeftMin) return false;
    const mayUseReserve = isRepair || isMakingRoom;
    const endBytes = this.#reserveEndBytes() + (isRepair ? this.usedBytes - this.keptBytes : 0);
    const { memoryBytesMax, memoryReserveBytes } = this.#parts;
    const freeingEndBytes = endBytes - memoryReserveBytes * (1 - freeingReserveShare);
    const limitBytes = mayUseReserve ? endBytes : isFreeing ? freeingEndBytes : memoryBytesMax;
    const mayGrow = (): boolean => {
      const { usedBytes } = this;
      return usedBytes < limitBytes && usedBytes + needs.growth * usedPerLiveBytesMax <= endBytes;
    };
    if (needs.growth <= 0 || mayGrow() || (this.#dropExpired() && mayGrow())) {
      return this.#cleanDownTo(endBytes - needs.bytes);
    }
    if (!mayUseReserve) this.#noteMissed(needs.growth);
    return false;
  }

  #noteMissed(bytes: number): void {
    const nowMs = this.#parts.clock.monotonicMs();
    if (nowMs >= this.#missed.untilMs) this.#missed = { bytes: 0, untilMs: nowMs + missedPutsMs };
    this.#missed.bytes += bytes;
  }

  /** Computes how much may be appended before the memory in use is checked again. */
  #renewCredit(bytes: number): boolean {
    const { memory, frozenStates, memoryBytesMax } = this.#parts;
    const taken = memory.bytes * usedPerLiveBytesMax + frozenStates.bytes + indexGrowthBytes;
    this.#credit = 0;
    if (memory.space.segmentsLeft < segmentsLeftForPutsMin || taken + bytes > memoryBytesMax) return false;
    this.#credit = Math.min(creditBytes, (memoryBytesMax - taken - bytes) / 2);
    this.#usedBytesLowest = 0;
    return true;
  }

  /** A replica that was opened above its limit, which may have been lowered, has its reserve on top of what it holds. */
  #reserveEndBytes(): number {
    const { memoryBytesMax, memoryReserveBytes } = this.#parts;
    if (memoryReserveBytes === 0) return memoryBytesMax;
    this.#usedBytesLowest = Math.min(this.#usedBytesLowest, this.usedBytes);
    return Math.max(memoryBytesMax, this.#usedBytesLowest) + memoryReserveBytes;
  }

  /** Superseded records take memory until the log has written them and cleaning has come by. */
  #cleanDownTo(bytesMax: number): boolean {
    const { memory, frozenStates, cleaner, log, clock } = this.#parts;
    const limits = { durableUpTo: log.written, nowMs: clock.nowMs(), eager: true };
    while (memory.bytes + frozenStates.bytes > bytesMax) {
      if (!cleaner.clean(limits)) return false;
    }
    return true;
  }

  /** Drops expired records, but not on every one of a series of refusals. Returns whether it swept. */
  #dropExpired(): boolean {
    const { sweep, clock } = this.#parts;
    const nowMs = clock.monotonicMs();
    if (sweep === undefined || nowMs < this.#expiryNotBeforeMs) return false;
    this.#expiryNotBeforeMs = nowMs + expiryForRoomMsMin;
    const limits = { nowMs: clock.nowMs(), durableUpTo: this.#parts.log.written };
    while (sweep.sweep(limits));
    return true;
  }
}

/** Cleaning needs some free segments, and so does a batch that was already accepted. */
const segmentsLeftMin = 16;

/** Puts are refused with fewer free segments, to leave the rest for repairs. */
const segmentsLeftForPutsMin = 256;

/** At most this many bytes are appended between two checks of the memory in use. */
const creditBytes = 256 * 1024;

/** This leaves room for a hash table that doubles. */
const indexGrowthBytes = 1024 * 1024;
