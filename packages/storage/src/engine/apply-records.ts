import { type ErrorCode, KvError } from '@kv/errors';
import type { Timestamp } from '@kv/hlc';

import type { FormatLevel } from '../format/format-level.js';
import { atomicBatchBytesMax, fullLogQuietMs, stagedBytesMax } from '../limits.js';
import {
  hasIntentAt,
  keyBytesAt,
  keyHashWord,
  lengthAt,
  timestampAt,
  valueLengthWord,
} from '../memory/records/record-words.js';
import { type Segment, wordOf } from '../memory/records/segment.js';
import type { SegmentedMemory } from '../memory/segmented-memory.js';
import type { Clock, Logger } from '../ports.js';
import { compareRecords, partitionOfHash, readRecords, type RecordView } from '../record/record.js';
import { flagsOffset, promiseFlag } from '../record/record-layout.js';
import { ResultColumns } from './apply-results.js';
import type { CapacityCheck, Needs } from './capacity-check.js';
import type { ApplyOptions, ApplyResults, RecordFacts } from './engine.js';
import { makesRoom } from './makes-room.js';

export interface ApplyParts {
  readonly memory: SegmentedMemory;
  readonly capacity: CapacityCheck;
  readonly refused: ReadonlySet<number>;
  readonly level: Pick<FormatLevel, 'refusedFlags'>;
  readonly clock: Clock;
  readonly logger: Logger | undefined;
}

/**
 * Applies records so that the newest stamp wins, and reports the result of each.
 *
 * Received bytes are copied to the end of the memory, verified there, and then decided one by one: a new
 * record stays, and any other is overwritten by the next. Views, and inputs too long for that, are applied
 * one record at a time.
 */
export class RecordApplier {
  readonly #parts: ApplyParts;
  readonly #facts = new FactsCursor();
  #refusedRepairs = 0;
  #lastFullAtMs = -Infinity;

  constructor(parts: ApplyParts) {
    this.#parts = parts;
  }

  get refusedRepairs(): number {
    return this.#refusedRepairs;
  }

  apply(input: Uint8Array | readonly RecordView[], options = noOptions): ApplyResults {
    if (ArrayBuffer.isView(input) && input.length <= stagedBytesMax) return this.#applyBytes(input, options);
    const { gate } = options;
    const records = ArrayBuffer.isView(input) ? readRecords(input) : input;
    const groups = gate === undefined ? groupsOf(records) : records.map((record) => [record]);
    for (const group of groups) refuseTooLong(bytesOf(group));
    const results = new ResultColumns(records.length, options);
    for (const group of groups) this.#applyGroup(group, options, results);
    return results;
  }

  #applyBytes(input: Uint8Array, options: ApplyOptions): ApplyResults {
    const { memory, capacity, level } = this.#parts;
    // If some records may be refused, apply them as views, so that the others still get through.
    const isOpen = this.#parts.refused.size === 0 && capacity.stateRefusal() === undefined;
    if (!isOpen || !this.#isRoomyFor(input.length, options))
      return this.apply(readRecords(input.slice()), options);
    const { segment, start, end, records, flags } = memory.stage(input);
    if ((flags & (promiseFlag | level.refusedFlags)) !== 0)
      return this.apply(readRecords(input.slice()), options);
    if (options.hashes !== undefined) memory.index.expectIn(options.hashes, records);
    const results = new ResultColumns(records, options);
    const { gate } = options;
    let fetched = start;
    for (let offset = start; offset < end;) {
      if (offset >= fetched) fetched = memory.ahead.forRecords(segment.words, offset, end);
      const next = offset + lengthAt(segment.words, offset >>> 2);
      const code = gate?.(this.#facts.of(segment.words, offset >>> 2));
      if (code === undefined) this.#offer(segment, offset, results);
      else results.refuse(code);
      offset = next;
    }
    return results;
  }

  #applyGroup(group: readonly RecordView[], options: ApplyOptions, results: ResultColumns): void {
    const { gate, isRepair = false } = options;
    const refusal = this.#refusalOf(group, options);
    if (isRepair && (refusal === 'memory-full' || refusal === 'disk-full'))
      this.#refusedRepairs += group.length;
    for (const record of group) {
      if (refusal !== undefined) {
        results.refuse(refusal);
        continue;
      }
      const { segment, start } = this.#parts.memory.stageVerified(record);
      const code = gate?.(this.#facts.of(segment.words, start >>> 2));
      if (code === undefined) this.#offer(segment, start, results);
      else results.refuse(code);
    }
  }

  #offer(segment: Segment, offset: number, results: ResultColumns): void {
    const { memory } = this.#parts;
    const length = lengthAt(segment.words, offset >>> 2);
    const ballot =
      memory.promises.size === 0 ? undefined : memory.promises.ballotAbove(segment.words, offset >>> 2);
    if (ballot !== undefined) results.notePromise(ballot);
    const { offer, present, isClash } = memory.offer(segment, offset);
    if (isClash) this.#reportClash(present);
    const position = offer === 'stored' ? memory.appended - (length >>> 3) + 1 : memory.positionAt(present);
    const before = present === 0 ? undefined : memory.segmentAt(present);
    results.add(offer, position, before, wordOf(present) << 2);
  }

  #reportClash(location: number): void {
    const { memory, logger } = this.#parts;
    const { stamp, keyHash } = memory.viewAt(location);
    logger?.error(
      { version: stamp, partition: partitionOfHash(keyHash, memory.partitions) },
      'two different records have the same version: a data directory was copied, or its node number given twice',
    );
  }

  #reportFull(): void {
    const { capacity, clock, logger } = this.#parts;
    const nowMs = clock.monotonicMs();
    if (nowMs - this.#lastFullAtMs >= fullLogQuietMs) {
      const { memoryUsedBytes, memoryBytesMax } = capacity.stats();
      logger?.warn({ memoryUsedBytes, memoryBytesMax }, 'the memory is full, so puts are refused');
    }
    this.#lastFullAtMs = nowMs;
  }

  /** Decides for a whole atomic batch before any of it is applied. */
  #refusalOf(group: readonly RecordView[], options: ApplyOptions): ErrorCode | undefined {
    const { memory, capacity, refused, level } = this.#parts;
    const state = capacity.stateRefusal();
    if (state === 'closed' || state === 'internal') return state;
    for (const { keyHash, isPromise, bytes } of group) {
      if (isPromise) return 'invalid-argument';
      if ((bytes[flagsOffset]! & level.refusedFlags) !== 0) return 'unavailable';
      if (refused.has(partitionOfHash(keyHash, memory.partitions))) return 'corrupt';
    }
    if (state !== undefined) return state;
    if (this.#isRoomyFor(bytesOf(group), options)) return undefined;
    // Deletes must get through: they are how memory is freed. So must renewals, or a full store could not be read.
    if (group.every(({ tombstone, isRenewed }) => tombstone || isRenewed)) return undefined;
    const needs = this.#needsOf(group);
    if (needs.bytes === 0) return undefined;
    if (!capacity.hasDiskFor(options)) return 'disk-full';
    const isMakingRoom = group.every((record) => makesRoom(record, this.#presentOf(record)));
    const isFreeing = options.isFreeing !== undefined && group.every(options.isFreeing);
    if (!capacity.fits(needs, { isRepair: options.isRepair, isMakingRoom, isFreeing })) {
      this.#reportFull();
      return 'memory-full';
    }
    return needs.growth > 0 && !isMakingRoom ? options.growthGate?.(group[0]!) : undefined;
  }

  /** Returns whether this many bytes can be accepted without checking what they replace. */
  #isRoomyFor(bytes: number, { growthGate }: ApplyOptions): boolean {
    const { capacity } = this.#parts;
    return growthGate === undefined && !capacity.isDiskFull && capacity.isRoomyFor(bytes);
  }

  /** A record that is already stored, or older than the stored one, needs no room. */
  #needsOf(group: readonly RecordView[]): Needs {
    let bytes = 0;
    let growth = 0;
    for (const record of group) {
      const present = this.#presentOf(record);
      if (present !== undefined && compareRecords(record, present) <= 0) continue;
      bytes += record.bytes.length;
      growth += record.bytes.length - (present?.bytes.length ?? 0);
    }
    return { bytes, growth };
  }

  #presentOf({ key }: RecordView): RecordView | undefined {
    const { memory } = this.#parts;
    const location = memory.find(key);
    return location === 0 ? undefined : memory.viewAt(location);
  }
}

const noOptions: ApplyOptions = {};

/** Splits records into atomic batches, each of which is accepted or refused as a whole. */
function groupsOf(records: readonly RecordView[]): (readonly RecordView[])[] {
  const groups: (readonly RecordView[])[] = [];
  for (let start = 0; start < records.length;) {
    let end = start + 1;
    while (end < records.length && records[end - 1]!.batchContinues) end += 1;
    groups.push(records.slice(start, end));
    start = end;
  }
  return groups;
}

function bytesOf(group: readonly RecordView[]): number {
  return group.reduce((sum, { bytes }) => sum + bytes.length, 0);
}

/** @throws KvError `invalid-argument` if the batch is larger than the log can write in one piece */
export function refuseTooLong(batchBytes: number): void {
  if (batchBytes <= atomicBatchBytesMax) return;
  throw new KvError(
    'invalid-argument',
    `an atomic batch of ${batchBytes} bytes exceeds ${atomicBatchBytesMax}`,
    {
      outcome: 'not-applied',
    },
  );
}

/**
 * Exposes the facts of one record at a time. It is reused, because a gate is called too often to allocate an
 * object each time.
 */
class FactsCursor implements RecordFacts {
  timestamp = 0 as Timestamp;
  keyHash = 0;
  keyBytes = 0;
  valueBytes = 0;
  hasIntent = false;

  of(words: Int32Array, record: number): RecordFacts {
    this.timestamp = timestampAt(words, record) as Timestamp;
    this.keyHash = words[record + keyHashWord]! >>> 0;
    this.keyBytes = keyBytesAt(words, record);
    this.valueBytes = words[record + valueLengthWord]! >>> 0;
    this.hasIntent = hasIntentAt(words, record);
    return this;
  }
}
