/**
 * An owner's side of the rule *Write recovery*. It remembers the stamps that this copy has lately stored, acknowledged or promised. So it
 * can tell whether a proposed version, whose answer was lost, may have been read before a newer record replaced it.
 *
 * 1. Every such stamp above `#horizon` is in the ring. The horizon rises when the ring drops an entry, and whenever this copy may have
 *    missed something: at its start, while it is a suspect, and in each new view.
 * 2. No write-back up to `#deniedUpTo` is acknowledged by `newer`. So a version that was denied can never be returned by a read.
 *    After a restart the horizon covers it, because a denial waits until the newer record is durable.
 */
import { compareVersions, type Version } from '@kv/hlc';
import { type ApplyResults, forEachStamp, hashKey, type RecordView } from '@kv/storage';

import { rememberedVersionsMax } from '../limits.js';
import { isAbove } from '../messages/newest-record.js';
import type { Objection, RecallRequest, Recollection } from '../ports.js';
import { LocalGuard } from './local-guard.js';
import type { LocalReplicaPorts } from './local-ports.js';
import { isRecentPromise } from './local-promises.js';

type VersionMemoryPorts = Pick<LocalReplicaPorts, 'engine' | 'hlc' | 'view'>;

export class VersionMemory {
  readonly #ports: VersionMemoryPorts;
  readonly #guard: LocalGuard;
  /** The timestamps of the ring, which grows until it is full. That of a promise is negated. */
  #timestamps = new Float64Array(firstLength);
  /** The hash of each entry's key. For a record it is combined with the node of its stamp. */
  #tags = new Int32Array(firstLength);
  /** No timestamp in a block of the ring has ever been above its entry here. */
  readonly #highestOfBlocks: number[] = [];
  #next = 0;
  #horizon = 0;
  #deniedUpTo = 0;
  /** The epoch since whose beginning this process has counted in quorums, or 0. */
  #countedIn = 0;

  constructor(ports: VersionMemoryPorts) {
    this.#ports = ports;
    this.#guard = new LocalGuard(ports);
  }

  /** Returns why this copy cannot be the first of the two that lie below a proposed version (rule *Fast path*), or undefined. */
  objectionTo({ key, version, epoch }: RecallRequest): Objection | undefined {
    const { engine } = this.#ports;
    if (!this.#counts(epoch) || version.timestamp <= engine.purging.floor) return 'unstored';
    const promise = engine.promises.size === 0 ? undefined : engine.promises.get(key)?.ballot;
    if (promise !== undefined && isRecentPromise(promise, this.#ports)) return 'contended';
    if (promise !== undefined && compareVersions(promise, version) > 0) return 'unstored';
    try {
      return isAbove(version, engine.peek(key)) ? undefined : 'unstored';
    } catch {
      return 'unstored'; // The record is damaged, which the request for a ticket reports.
    }
  }

  async recall({ key, version, epoch }: RecallRequest): Promise<Recollection> {
    const { engine } = this.#ports;
    this.#catchUp();
    const keyHash = hashKey(key);
    if (!this.#counts(epoch) || this.#guard.refusalOf(this.#guard.partitionOf(keyHash)) !== undefined)
      return 'unsure';
    const record = engine.peek(key);
    const order = record === undefined ? -1 : compareVersions(record.stamp, version);
    if (order === 0 || this.#has(version, keyHash)) return 'seen';
    if (order < 0 || version.timestamp <= this.#horizon) return 'unsure';
    const firstPromise = this.#firstPromise(key, keyHash, version);
    this.#deniedUpTo = Math.max(this.#deniedUpTo, version.timestamp);
    await engine.durable(engine.appended);
    return { firstPromise };
  }

  notePromise(keyHash: number, ballot: Version): void {
    this.#catchUp();
    this.#add(-Number(ballot.timestamp), keyHash);
  }

  /**
   * Applies records and notes their stamps. A write-back that meets a newer record is noted too, because its read returns it.
   *
   * @returns the results, and the indexes of the write-backs that must not count, because they may have been denied
   */
  noteApplied(
    records: Uint8Array | readonly RecordView[],
    { areWriteBacks }: { readonly areWriteBacks: boolean },
    apply: () => ApplyResults,
  ): { readonly results: ApplyResults; readonly denied: readonly number[] | undefined } {
    this.#catchUp();
    const results = apply();
    let denied: number[] | undefined;
    const note = (index: number, timestamp: number, node: number, keyHash: number): void => {
      const kind = results.kindAt(index);
      const isPassed = areWriteBacks && kind === 'newer';
      if (isPassed && timestamp <= this.#deniedUpTo) (denied ??= []).push(index);
      else if ((isPassed || kind === 'stored') && timestamp > this.#horizon)
        this.#add(timestamp, node ^ keyHash);
    };
    if ('byteLength' in records) forEachStamp(records, note);
    else records.forEach(({ stamp, keyHash }, index) => note(index, stamp.timestamp, stamp.node, keyHash));
    return { results, denied };
  }

  /** A copy that has restarted, was rebuilt or has entered a view knows only that it holds nothing above its newest record. */
  #catchUp(): void {
    const { engine, view } = this.#ports;
    const epoch = this.#guard.isCertain ? view.epoch() : 0;
    if (epoch !== 0 && epoch === this.#countedIn) return;
    this.#countedIn = epoch;
    this.#horizon = Math.max(this.#horizon, engine.newestTimestamp);
    this.#deniedUpTo = Math.max(this.#deniedUpTo, this.#horizon);
  }

  #counts(epoch: number): boolean {
    return this.#guard.isCertain && !this.#guard.refusesAny && this.#ports.view.epoch() === epoch;
  }

  #add(timestamp: number, tag: number): void {
    if (this.#next === this.#timestamps.length) this.#makeRoom();
    const dropped = Math.abs(this.#timestamps[this.#next]!);
    if (dropped > this.#horizon) this.#horizon = dropped;
    this.#timestamps[this.#next] = timestamp;
    this.#tags[this.#next] = tag;
    const block = Math.floor(this.#next / blockLength);
    this.#highestOfBlocks[block] = Math.max(this.#highestOfBlocks[block] ?? 0, Math.abs(timestamp));
    this.#next += 1;
  }

  #makeRoom(): void {
    const { length } = this.#timestamps;
    if (length >= rememberedVersionsMax) {
      this.#next = 0;
      return;
    }
    const timestamps = new Float64Array(2 * length);
    const tags = new Int32Array(2 * length);
    timestamps.set(this.#timestamps);
    tags.set(this.#tags);
    this.#timestamps = timestamps;
    this.#tags = tags;
  }

  /** Returns the timestamp of the lowest promise from this version on, or Infinity. */
  #firstPromise(key: Uint8Array, keyHash: number, { timestamp }: Version): number {
    const { promises, purging } = this.#ports.engine;
    const latest = promises.get(key, keyHash)?.ballot.timestamp ?? 0;
    // This saves the search. A purge may have dropped a promise below its floor, but the ring still has that.
    if (latest < timestamp && purging.floor <= timestamp) return Infinity;
    let first = latest < timestamp ? Infinity : latest;
    for (const noted of this.#timestampsWith(keyHash | 0, timestamp))
      if (-noted >= timestamp) first = Math.min(first, -noted);
    return first;
  }

  #has({ timestamp, node }: Version, keyHash: number): boolean {
    return this.#timestampsWith(node ^ keyHash, timestamp).includes(timestamp);
  }

  /**
   * Returns the ring's timestamps with this tag, from the blocks that reach `from`. A search of the whole ring takes half a
   * millisecond, and a node that dies leaves hundreds of writes to recover at once.
   */
  #timestampsWith(tag: number, from: number): number[] {
    const found: number[] = [];
    for (const [block, highest] of this.#highestOfBlocks.entries()) {
      if (highest < from) continue;
      for (let at = block * blockLength; at < (block + 1) * blockLength; at += 1)
        if (this.#tags[at] === tag) found.push(this.#timestamps[at]!);
    }
    return found;
  }
}

const firstLength = 1_024;
const blockLength = 1_024;
