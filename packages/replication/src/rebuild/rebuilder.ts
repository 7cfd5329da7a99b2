import { sleep } from '@kv/arguments';

import { rebuildGatherMs, rebuildLogIntervalMs, rebuildsMax } from '../limits.js';
import { type Background, holdersOf, isForeign, otherHolders } from '../repair/background.js';
import type { DigestBatcher } from '../repair/digest-batcher.js';
import { PartitionRebuild } from './partition-rebuild.js';
import { type MergeProgress, ProgressMeter } from './progress.js';

/** Running totals since the start. */
export interface RebuildCounters {
  partitionsRebuilt: number;
  /** The partitions that were served although they were in doubt, because the operator had accepted that beforehand. */
  partitionsInDoubt: number;
  /** The records and bytes that other owners sent for rebuilds, whether or not they were new here. */
  recordsMerged: number;
  bytesMerged: number;
  /** Partitions for which too few owners could be merged from, and which were tried again later. */
  pauses: number;
}

export interface RebuilderOptions {
  /** How long a partition waits for its next try after too few owners answered. */
  readonly pauseMs: number;
  readonly counters: RebuildCounters;
  /**
   * The partitions that this member refuses.
   * The rebuilder adds those that it finds in doubt, until they are whole (rule *Lost copies*).
   */
  readonly refused: Set<number>;
  /** Returns whether this member has lost a disk with which it had served. */
  hasLostDisk(): boolean;
  /** Returns whether this member was started on an old copy of its disk. Default false. */
  isOldCopy?(): boolean;
  /** This member has lost no data: its partitions are only suspect because it missed their transfer (rule *Transfer*). */
  isIntact(): boolean;
  /**
   * Returns whether a new incarnation is being stored. Its marks are set already, but `restart` comes only once it is durable.
   * Default false.
   */
  isBeginning?(): boolean;
}

/** Rebuilds suspect partitions from their other owners until none is left (rule *Suspects*). */
export class Rebuilder {
  readonly #options: RebuilderOptions;
  readonly #background: Background;
  readonly #digestBatcher: DigestBatcher;
  /** A rebuild is kept during a pause, so that it remembers which owners it has merged from. */
  readonly #rebuilds = new Map<number, PartitionRebuild>();
  readonly #running = new Set<number>();
  readonly #paused = new Set<number>();
  /** The partitions that are merged, and wait for their suspect marks to be cleared together. */
  #rebuilt: number[] = [];
  #clearing = false;
  #stopped = false;
  /** Counts restarts. */
  #life = 0;
  #cancelPause: (() => void) | undefined;
  readonly #counters: RebuildCounters;
  #meter: ProgressMeter | undefined;
  #loggedAtMs = -Infinity;

  constructor(options: RebuilderOptions, background: Background, digestBatcher: DigestBatcher) {
    this.#options = options;
    this.#counters = options.counters;
    this.#background = background;
    this.#digestBatcher = digestBatcher;
  }

  progress(): MergeProgress | undefined {
    const suspects = [...this.#background.engine.suspectPartitions];
    const left = suspects.filter((each) => this.#isDue(each) && !this.#options.refused.has(each));
    return this.#meter?.progress(left.length);
  }

  /** Looks for suspect partitions. It is called at the start, and whenever partitions were marked suspect. */
  wake(): void {
    if (this.#stopped) return;
    for (const partition of this.#background.engine.suspectPartitions) {
      if (this.#running.size >= rebuildsMax) return;
      if (this.#running.has(partition) || this.#paused.has(partition)) continue;
      if (!this.#isDue(partition)) continue;
      if (!this.#rebuilt.includes(partition)) void this.#run(partition);
    }
  }

  /** Like `wake`, but also ends the pause of the partitions that wait for their next try. */
  resume(): void {
    this.#paused.clear();
    this.wake();
  }

  /**
   * Begins all rebuilds again after a further loss, because what was merged after the earlier one is no longer enough.
   */
  restart(): void {
    this.#life += 1;
    this.#meter = undefined;
    this.#rebuilds.clear();
    this.#running.clear();
    this.#paused.clear();
    this.#rebuilt = [];
    this.wake();
  }

  stop(): void {
    this.#stopped = true;
    this.#cancelPause?.();
  }

  #isDue(partition: number): boolean {
    const { damagedOnlyCopies } = this.#background;
    return !isForeign(this.#background, partition) && damagedOnlyCopies?.has(partition) !== true;
  }

  async #run(partition: number): Promise<void> {
    const life = this.#life;
    this.#meter ??= new ProgressMeter(this.#background.clock);
    this.#running.add(partition);
    const isWhole = await this.#rebuild(partition).catch(() => false);
    if (life !== this.#life || this.#stopped) return;
    this.#running.delete(partition);
    const isInDoubt = this.#rebuilds.get(partition)?.isInDoubt === true;
    if (isWhole) {
      if (isInDoubt && this.#background.isRecovery !== true) this.#countInDoubt(partition);
      this.#options.refused.delete(partition);
      this.#rebuilds.delete(partition);
      this.#rebuilt.push(partition);
      void this.#clear();
    } else {
      if (isInDoubt) this.#refuse(partition);
      this.#paused.add(partition);
      this.#pause();
      this.wake();
    }
  }

  async #rebuild(partition: number): Promise<boolean> {
    const rebuild = this.#rebuilds.get(partition) ?? this.#begin(partition);
    this.#rebuilds.set(partition, rebuild);
    return rebuild.run();
  }

  #begin(partition: number): PartitionRebuild {
    const { logger } = this.#background;
    if (otherHolders(this.#background, partition).length === 0) {
      logger.warn({ partition }, 'records of a partition may be lost for good: no other member holds it');
    }
    const life = this.#life;
    return new PartitionRebuild(partition, this.#background, {
      digestBatcher: this.#digestBatcher,
      isWanted: () => life === this.#life && !this.#stopped,
      isIntact: () => this.#options.isIntact(),
      hasLostDisk: () => this.#options.hasLostDisk(),
      isOldCopy: () => this.#options.isOldCopy?.() === true,
      counters: this.#counters,
    });
  }

  /** Clears the marks of all finished partitions in one write, because each write costs several syncs. */
  async #clear(): Promise<void> {
    if (this.#clearing) return;
    this.#clearing = true;
    // Waiting here lets the partitions that finish in the same turn share the write.
    await Promise.resolve();
    const { timers } = this.#background;
    while (this.#rebuilt.length > 0 && !this.#stopped) {
      const life = this.#life;
      const done = [...this.#rebuilt];
      if (!(await this.#clearMarks(done))) {
        // Partitions that were merged since a restart go too, because `wake` skips them and no later write would clear them.
        this.#rebuilt = [];
        this.#pause();
        break;
      }
      if (life !== this.#life) continue;
      this.#rebuilt = this.#rebuilt.filter((partition) => !done.includes(partition));
      this.#count(done.length);
      this.wake();
      if (this.#running.size > rebuildsMax / 4) await sleep(timers, rebuildGatherMs);
    }
    this.#clearing = false;
  }

  /** Returns `false` if the marks stay. */
  async #clearMarks(partitions: readonly number[]): Promise<boolean> {
    const { engine, logger } = this.#background;
    // A merge from before a loss must not clear the marks of that loss, or the copy would count with outdated records.
    if (this.#options.isBeginning?.() === true) return false;
    try {
      await engine.clearSuspect(partitions);
      return true;
    } catch (error) {
      logger.warn({ err: error }, 'rebuilt partitions stay suspect: their marks could not be taken away');
      return false;
    }
  }

  #count(partitions: number): void {
    const { clock, logger } = this.#background;
    this.#counters.partitionsRebuilt += partitions;
    const meter = (this.#meter ??= new ProgressMeter(clock));
    meter.partitionsDone += partitions;
    const { partitionsLeft: left = 0, leftMs } = this.progress() ?? {};
    if (left === 0) this.#meter = undefined;
    else if (clock.monotonicMs() - this.#loggedAtMs < rebuildLogIntervalMs) return;
    this.#loggedAtMs = clock.monotonicMs();
    logger.info({ rebuilt: meter.partitionsDone, left, leftMs }, 'partitions rebuilt');
  }

  /** The rebuild is still repeated, because another owner may turn out whole, or may accept the loss. */
  #refuse(partition: number): void {
    const { placement, logger } = this.#background;
    const { refused } = this.#options;
    if (!holdersOf(this.#background, partition).includes(placement.self)) return;
    if (refused.size === 0) {
      logger.warn(
        { partition },
        'too many copies of some partitions were damaged or lost, so their keys are refused: run kv doctor',
      );
    }
    refused.add(partition);
  }

  /** Only the first partition is logged, because one missing file affects all of them. */
  #countInDoubt(partition: number): void {
    this.#counters.partitionsInDoubt += 1;
    if (this.#counters.partitionsInDoubt > 1) return;
    this.#background.logger.warn(
      { partition },
      'writes may be lost for good, because too many copies of a partition were damaged or lost; --accept-data-loss serves what is left',
    );
  }

  #pause(): void {
    this.#counters.pauses += 1;
    if (this.#stopped) return;
    this.#cancelPause ??= this.#background.timers.after(this.#options.pauseMs, () => {
      this.#cancelPause = undefined;
      this.resume();
    });
  }
}
