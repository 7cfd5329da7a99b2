import type { Checkpoints } from '../checkpoint/checkpoints.js';
import {
  cleaningCheckBytes,
  expirySweepMs,
  openedLogBytesMax,
  openedLogRatio,
  replicaFilesRatio,
  checkpointLogBytesMin,
  checkpointLogRatio,
  checkpointRetryMs,
  idleIntervalsMax,
} from '../limits.js';
import type { WriteAheadLog } from '../log/write-ahead-log.js';
import type { Cleaner } from '../memory/cleaner.js';
import type { ExpirySweep } from '../memory/expiry-sweep.js';
import type { SegmentedMemory } from '../memory/segmented-memory.js';
import type { Clock, Logger, Timers } from '../ports.js';
import type { SuspectMarks } from '../recovery/suspect-marks.js';
import type { ReserveKeeper } from './reserve-keeper.js';

export interface MaintenanceParts {
  readonly memory: SegmentedMemory;
  readonly cleaner: Cleaner;
  readonly sweep: ExpirySweep;
  readonly log: WriteAheadLog;
  readonly checkpoints: Checkpoints;
  readonly suspects: Pick<SuspectMarks, 'partitions'>;
  readonly reserveKeeper: ReserveKeeper | undefined;
  /** 0 turns periodic checkpoints off. */
  readonly snapshotIntervalMs: number;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger | undefined;
}

/** Does the background work, in slices: cleaning, dropping expired records, and checkpoints. */
export class Maintenance {
  readonly #parts: MaintenanceParts;
  /** When this many bytes have been appended, the next check for due work runs. */
  #checkAtBytes = cleaningCheckBytes;
  #cleaning = false;
  #stopped = false;
  /** The time is on the monotonic clock. */
  #checkpointNotBeforeMs = -Infinity;
  #idleIntervals = 0;
  #cancelCheckpoint: (() => void) | undefined;
  #cancelSweep: (() => void) | undefined;
  #sweeping = false;

  constructor(parts: MaintenanceParts) {
    this.#parts = parts;
    this.#scheduleCheckpoint();
    // Clean up what recovery left behind.
    this.#cleanInTurns();
    this.expiryNoted();
  }

  /** Is called after every write, so it must be cheap. */
  appended(): void {
    const { memory, log } = this.#parts;
    if (memory.appended * 8 >= this.#checkAtBytes || log.needsCheckpoint) this.#check();
  }

  /** Schedules a sweep for records with an expiry. Only a store that is the only copy sweeps by itself. */
  expiryNoted(): void {
    const { memory, sweep, timers, clock } = this.#parts;
    if (memory.retainTombstones || this.#cancelSweep !== undefined || sweep.nextExpiryMs === Infinity) return;
    this.#cancelSweep = timers.after(expirySweepMs, () => {
      this.#cancelSweep = undefined;
      this.dropExpired(clock.nowMs());
    });
  }

  get nextExpiryMs(): number {
    return this.#parts.sweep.nextExpiryMs;
  }

  /** A call is ignored while a sweep is running; the next call makes up for it. */
  dropExpired(throughMs: number): void {
    if (this.#sweeping) return;
    this.#sweeping = true;
    const { sweep, log, timers } = this.#parts;
    const turn = (): void => {
      if (this.#stopped) return;
      if (sweep.sweep({ nowMs: throughMs, durableUpTo: log.written })) {
        timers.nextTurn(turn);
        return;
      }
      this.#sweeping = false;
      this.expiryNoted();
      this.freed();
    };
    turn();
  }

  /** Is called when records were removed without anything being appended. */
  freed(): void {
    if (this.#stopped) return;
    this.#cleanInTurns();
    this.#checkpointIfMostlyDropped();
    this.#parts.reserveKeeper?.look();
  }

  stop(): void {
    this.#stopped = true;
    this.#cancelCheckpoint?.();
    this.#cancelSweep?.();
  }

  #check(): void {
    this.#checkAtBytes = this.#parts.memory.appended * 8 + cleaningCheckBytes;
    this.#cleanInTurns();
    if (this.#parts.cleaner.overdue) this.#clean(cleaningCheckBytes * 4);
    this.#checkpointIfLogIsLong();
    this.#parts.reserveKeeper?.look();
  }

  #cleanInTurns(): void {
    const { cleaner, timers } = this.#parts;
    if (this.#cleaning || !cleaner.due) return;
    this.#cleaning = true;
    const turn = (): void => {
      if (!this.#stopped && this.#clean()) {
        timers.nextTurn(turn);
        return;
      }
      // If the remaining work waits for the log, the next writes restart the cleaning.
      this.#cleaning = false;
    };
    timers.nextTurn(turn);
  }

  /** @returns whether there may be more to do */
  #clean(bytesMax?: number): boolean {
    const { cleaner, log, clock } = this.#parts;
    return cleaner.clean({ durableUpTo: log.written, nowMs: clock.nowMs(), bytesMax }) && cleaner.due;
  }

  #checkpointIfLogIsLong(): void {
    const { log, memory } = this.#parts;
    if (!this.#mayCheckpoint()) return;
    const { logBytes } = log.stats();
    const isShort = logBytes <= checkpointLogBytesMin || logBytes <= checkpointLogRatio * memory.liveBytes;
    if (isShort && !log.needsCheckpoint) return;
    this.#checkpointInBackground();
  }

  /** This check does not depend on new writes, because all the data may have expired. */
  #checkpointIfMostlyDropped(): void {
    const { checkpoints, log, memory } = this.#parts;
    const bytes = log.stats().logBytes + checkpoints.bytes;
    const ratio =
      memory.retainTombstones && bytes > checkpointLogBytesMin ? replicaFilesRatio : openedLogRatio;
    if (bytes <= openedLogBytesMax || bytes <= ratio * memory.liveBytes) return;
    if (this.#mayCheckpoint()) this.#checkpointInBackground();
  }

  #mayCheckpoint(): boolean {
    const { checkpoints, log, clock } = this.#parts;
    return (
      !checkpoints.running && log.state.kind === 'open' && clock.monotonicMs() >= this.#checkpointNotBeforeMs
    );
  }

  #scheduleCheckpoint(): void {
    const { snapshotIntervalMs, timers, checkpoints, log } = this.#parts;
    if (snapshotIntervalMs === 0) return;
    this.#cancelCheckpoint = timers.after(snapshotIntervalMs, () => {
      this.#scheduleCheckpoint();
      this.#idleIntervals = checkpoints.covered ? this.#idleIntervals + 1 : 0;
      if (log.state.kind !== 'open') return;
      if (!checkpoints.covered) this.#checkpointInBackground();
      else if (this.#idleIntervals % idleIntervalsMax === 0) this.#rewrite();
    });
  }

  /** Nothing else reads or writes the files of a store that is only read, so damage would show only once the memory is gone. */
  #rewrite(): void {
    const { checkpoints, log, suspects, logger } = this.#parts;
    if (suspects.partitions.size > 0 || checkpoints.bytes + log.stats().logBytes === 0) return;
    checkpoints.rewrite().catch((error: unknown) => {
      if (!this.#stopped)
        logger?.warn({ err: error }, 'the snapshot could not be rewritten; the old one stays');
    });
  }

  #checkpointInBackground(): void {
    const { checkpoints, logger, clock } = this.#parts;
    checkpoints.take({ inBackground: true }).catch((error: unknown) => {
      if (this.#stopped) return;
      logger?.error({ err: error }, 'a snapshot failed; the log stays');
      this.#checkpointNotBeforeMs = clock.monotonicMs() + checkpointRetryMs;
    });
  }
}
