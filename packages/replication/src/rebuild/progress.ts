import type { Clock } from '../ports.js';

export interface MergeProgress {
  readonly partitionsDone: number;
  readonly partitionsLeft: number;
  /** The time left at the speed so far. It is undefined until some partitions are done. */
  readonly leftMs: number | undefined;
}

/** Measures one rebuild or transfer from its beginning. Keys are spread by their hashes, so all partitions take about equally long. */
export class ProgressMeter {
  partitionsDone = 0;
  readonly #clock: Clock;
  readonly #beganAtMs: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#beganAtMs = clock.monotonicMs();
  }

  /** Returns undefined if nothing is left. */
  progress(partitionsLeft: number): MergeProgress | undefined {
    if (partitionsLeft === 0) return undefined;
    const { partitionsDone } = this;
    const elapsedMs = Math.max(0, this.#clock.monotonicMs() - this.#beganAtMs);
    const leftMs =
      partitionsDone === 0 ? undefined : Math.round((elapsedMs * partitionsLeft) / partitionsDone);
    return { partitionsDone, partitionsLeft, leftMs };
  }
}
