import { checkpointGrowthBytesMin, checkpointGrowthShare } from '../limits.js';
import type { RecordMemory } from '../memory/record-memory.js';

type Sizes = Pick<RecordMemory, 'appended' | 'liveBytes'>;

/**
 * Compares a checkpoint's progress with the growth of the log, as PostgreSQL does. No file is removed before the checkpoint
 * ends, so one that always gave way to the traffic would let a busy store fill its disk.
 */
export class CheckpointPace {
  readonly #memory: Sizes;
  readonly #appendedAtStart: number;
  readonly #dueBytesPerLogByte: number;
  #doneBytes = 0;

  constructor(memory: Sizes) {
    const { appended, liveBytes } = memory;
    const growthBytesMax = Math.max(liveBytes * checkpointGrowthShare, checkpointGrowthBytesMin);
    this.#memory = memory;
    this.#appendedAtStart = appended;
    // Each record is written once, and read back once.
    this.#dueBytesPerLogByte = (2 * liveBytes) / growthBytesMax;
  }

  get isBehind(): boolean {
    const growthBytes = (this.#memory.appended - this.#appendedAtStart) * 8;
    return this.#doneBytes < growthBytes * this.#dueBytesPerLogByte;
  }

  /** Counts bytes that were written or read back. */
  advance(bytes: number): void {
    this.#doneBytes += bytes;
  }
}
