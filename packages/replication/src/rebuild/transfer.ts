import { type Background, groupsOf, partitionsWhere } from '../repair/background.js';
import { PartitionRebuild } from './partition-rebuild.js';
import { type MergeProgress, ProgressMeter } from './progress.js';
import type { MergeOptions } from './source-merge.js';

export interface TransferOptions extends Omit<MergeOptions, 'isWanted'> {
  /** The pause between two passes. */
  readonly pauseMs: number;
}

/**
 * Merges the partitions of which this member is a new owner, also those that it keeps (rule *Transfer*). It counts for one joint view, and
 * nothing of its progress is stored: after a restart the copies are compared again, and only what differs moves.
 *
 * A standby does the same with all partitions, again and again.
 */
export class Transfer {
  readonly #options: TransferOptions;
  readonly #background: Background;
  readonly #partitions: readonly number[];
  /**
   * The partitions that remain, or undefined while the transfer is stopped. Each start makes a new set, by which a pass can tell
   * that it is outdated.
   */
  #left: Set<number> | undefined;
  #meter: ProgressMeter | undefined;
  #cancelTimer: () => void = () => undefined;

  constructor(options: TransferOptions, background: Background) {
    const { placement, isStandby } = background;
    const { self } = placement;
    this.#options = options;
    this.#background = background;
    // Every new owner merges a partition, even if it was an owner before (rule *Transfer*).
    this.#partitions = partitionsWhere(background, (partition) => {
      const joint = placement.joint?.(partition);
      return isStandby || joint?.next.includes(self) === true;
    });
  }

  get partitionsLeft(): number {
    return this.#left?.size ?? this.#partitions.length;
  }

  progress(): MergeProgress | undefined {
    if (this.#meter === undefined || this.#left === undefined) return undefined;
    this.#meter.partitionsDone = this.#partitions.length - this.partitionsLeft;
    return this.#meter.progress(this.partitionsLeft);
  }

  /**
   * Starts from the beginning. It is called whenever this member is admitted, because after a loss nothing is left of what it had
   * merged.
   */
  start(): void {
    this.stop();
    this.#left = new Set(this.#partitions);
    this.#meter = new ProgressMeter(this.#background.clock);
    void this.#pass(this.#left);
  }

  stop(): void {
    this.#left = undefined;
    this.#cancelTimer();
  }

  /** Never rejects. */
  async #pass(left: Set<number>): Promise<void> {
    const { timers, logger, isStandby } = this.#background;
    const isWanted = (): boolean => this.#left === left;
    try {
      for (const group of groupsOf([...left])) {
        if (isWanted()) for (const partition of await this.#merge(group, isWanted)) left.delete(partition);
      }
    } catch (error) {
      if (isWanted()) logger.warn({ err: error }, 'merged partitions could not be made durable');
    }
    if (!isWanted() || (left.size === 0 && !isStandby)) return;
    this.#cancelTimer = timers.after(this.#options.pauseMs, () =>
      isStandby ? this.start() : void this.#pass(left),
    );
  }

  /** Returns the partitions that are now merged and durable. */
  async #merge(partitions: readonly number[], isWanted: () => boolean): Promise<number[]> {
    const { engine, isStandby } = this.#background;
    // Suspect partitions are left to the rebuild first.
    const sound = partitions.filter((partition) => !engine.suspectPartitions.has(partition));
    const options = { ...this.#options, isWanted };
    const areWhole = await Promise.all(
      sound.map((partition) => new PartitionRebuild(partition, this.#background, options).run()),
    );
    await engine.durable(engine.appended);
    // Nobody counts on a standby's copy, and what it discarded would cost a checkpoint each time.
    if (!isStandby) await engine.purging.flush();
    return sound.filter((_, index) => areWhole[index]);
  }
}
