import { type Background, isForeign } from '../repair/background.js';
import type { Pacer } from '../repair/pacer.js';

export interface DropperOptions {
  /** How long to wait after the disk has refused a drop. */
  readonly pauseMs: number;
  /** Dropping is never urgent, so it yields to clients. */
  readonly pacer: Pacer;
}

/** Empties the suspect partitions that this member does not own, and then clears their suspect marks (rule *Transfer*). */
export class Dropper {
  partitionsDropped = 0;
  readonly #options: DropperOptions;
  readonly #background: Background;
  #isRunning = false;
  #isStopped = false;
  #cancelPause: () => void = () => undefined;

  constructor(options: DropperOptions, background: Background) {
    this.#options = options;
    this.#background = background;
  }

  /** Looks for partitions to drop. It is called at the start, and whenever partitions were marked suspect. */
  wake(): void {
    if (this.#isRunning || this.#isStopped) return;
    const { engine, logger, timers, damagedOnlyCopies } = this.#background;
    // Clearing any mark gives up a file that the disk cannot read, and that is the operator's decision.
    if (damagedOnlyCopies !== undefined && damagedOnlyCopies.size > 0) return;
    const foreign = [...engine.suspectPartitions].filter((each) => isForeign(this.#background, each));
    if (foreign.length === 0) return;
    this.#cancelPause();
    this.#isRunning = true;
    this.#drop(foreign).then(
      () => {
        this.#isRunning = false;
        this.wake();
      },
      (error: unknown) => {
        this.#isRunning = false;
        if (this.#isStopped) return;
        logger.warn({ err: error }, 'partitions that were given away could not be dropped yet');
        this.#cancelPause = timers.after(this.#options.pauseMs, () => this.wake());
      },
    );
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelPause();
  }

  /** The marks go together at the end, because making a drop durable costs a checkpoint. */
  async #drop(partitions: readonly number[]): Promise<void> {
    const { engine, logger } = this.#background;
    const isWanted = (): boolean => !this.#isStopped;
    for (const partition of partitions) {
      await this.#options.pacer.run(async () => {
        const { liveBytes } = engine;
        await engine.purging.drop(partition, isWanted);
        return { bytes: Math.max(0, liveBytes - engine.liveBytes), result: undefined };
      });
      if (!isWanted()) return;
      this.partitionsDropped += 1;
    }
    await engine.clearSuspect(partitions);
    logger.info({ dropped: partitions.length }, 'partitions dropped');
  }
}
