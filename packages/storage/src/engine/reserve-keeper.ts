import type { Checkpoints } from '../checkpoint/checkpoints.js';
import {
  checkpointRetryMs,
  diskReserveRetryMs,
  roomCheckpointDeadBytesMin,
  roomCheckpointDeadShare,
} from '../limits.js';
import type { WriteAheadLog } from '../log/write-ahead-log.js';
import type { RecordMemory } from '../memory/record-memory.js';
import type { Clock, Logger, Timers } from '../ports.js';
import type { DiskReserve } from '../reserve/disk-reserve.js';

export interface ReserveKeeperParts {
  readonly reserve: DiskReserve;
  readonly memory: Pick<RecordMemory, 'liveBytes'>;
  readonly log: WriteAheadLog;
  readonly checkpoints: Checkpoints;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger | undefined;
}

/** Lets the disk reserve grow with the records. While the disk is full, it frees room by checkpoints and wins the reserve back. */
export class ReserveKeeper {
  readonly #parts: ReserveKeeperParts;
  /** Is true while the keeper is working or waiting for its next turn. */
  #isBusy = false;
  #isStopped = false;
  #wasFull = false;
  #cancelTimer: (() => void) | undefined;
  /** Describes the last checkpoint that failed. `untilMs` is on the monotonic clock. */
  #failed = { liveBytes: 0, untilMs: -Infinity };

  constructor(parts: ReserveKeeperParts) {
    this.#parts = parts;
    parts.reserve.onSpent = () => {
      this.#tell();
      if (!this.#isBusy) this.#comeBack();
    };
    this.look();
  }

  /** Is called when the live records have grown or shrunk. */
  look(): void {
    const { reserve, memory } = this.#parts;
    if (this.#isBusy || this.#isStopped || reserve.suits(memory.liveBytes)) return;
    this.#isBusy = true;
    void this.#turn();
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    this.#cancelTimer?.();
    return this.#parts.reserve.stop();
  }

  async #turn(): Promise<void> {
    const { reserve, memory, logger } = this.#parts;
    try {
      await this.#fill();
      if (this.#isCheckpointDue()) {
        await this.#checkpoint();
        await this.#fill();
      }
    } catch (error) {
      logger?.warn({ err: error }, 'the disk reserve could not be written');
    }
    if (this.#isStopped) return;
    this.#tell();
    this.#isBusy = false;
    if (!reserve.suits(memory.liveBytes)) this.#comeBack();
  }

  /** A log or a checkpoint that needs the room goes first. */
  async #fill(): Promise<void> {
    const { reserve, memory, log, checkpoints } = this.#parts;
    if (reserve.isFull && checkpoints.running) return;
    // Records that came meanwhile are caught up with at once, or a fast load would fill the disk before there is a reserve.
    while (!this.#isStopped && log.state.kind === 'open' && !reserve.suits(memory.liveBytes)) {
      await reserve.fill(memory.liveBytes);
      if (reserve.isFull) return;
    }
  }

  #isCheckpointDue(): boolean {
    const { reserve, memory, log, checkpoints, clock } = this.#parts;
    const { liveBytes } = memory;
    if (this.#isStopped || !reserve.isFull || log.state.kind !== 'open') return false;
    const gainBytesMin = Math.max(liveBytes * roomCheckpointDeadShare, roomCheckpointDeadBytesMin);
    const isWorthIt = log.stats().logBytes + checkpoints.bytes - liveBytes >= gainBytesMin;
    const hasShrunk = liveBytes <= this.#failed.liveBytes - gainBytesMin;
    return (
      isWorthIt && liveBytes < reserve.bytesMax && (hasShrunk || clock.monotonicMs() >= this.#failed.untilMs)
    );
  }

  async #checkpoint(): Promise<void> {
    const { memory, checkpoints, clock, logger } = this.#parts;
    const { liveBytes } = memory;
    try {
      await checkpoints.take();
      this.#failed.untilMs = -Infinity;
    } catch (error) {
      if (!this.#isStopped)
        logger?.warn({ err: error }, 'the snapshot that would free room on the disk failed');
      this.#failed = { liveBytes, untilMs: clock.monotonicMs() + checkpointRetryMs };
    }
  }

  #comeBack(): void {
    this.#isBusy = true;
    this.#cancelTimer = this.#parts.timers.after(diskReserveRetryMs, () => void this.#turn());
  }

  #tell(): void {
    const { reserve, logger } = this.#parts;
    if (reserve.isFull === this.#wasFull) return;
    this.#wasFull = reserve.isFull;
    if (reserve.isFull)
      logger?.error({}, 'the disk is full: puts are refused, reads and deletes go on from the reserve');
    else logger?.info({}, 'the disk reserve is whole again: puts are accepted');
  }
}
