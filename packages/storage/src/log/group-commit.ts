import type { KvError } from '@kv/errors';
import type { Timestamp } from '@kv/hlc';

import { isDirectoryDeleted } from '../files/directory-lost.js';
import { isBlocked, isDiskFull } from '../files/file-errors.js';
import { OneAtATime } from '../files/one-at-a-time.js';
import { logFileBytesMax, smallWriteBytesMax } from '../limits.js';
import type { AppendedBatch } from '../memory/record-memory.js';
import type { Durability } from '../options.js';
import type { Logger, Timers } from '../ports.js';
import type { LogPosition } from '../record/log-position.js';
import type { DiskReserve } from '../reserve/disk-reserve.js';
import { Intake } from './intake.js';
import { IntervalSync } from './interval-sync.js';
import { closed, diskFull, diskFullAtClose, quietRejection } from './log-errors.js';
import type { LogFiles } from './log-files.js';
import { LogProgress } from './log-progress.js';
import { LogStatus } from './log-status.js';
import { RetryTimer } from './retry-timer.js';
import type { LogSource, LogState, LogStats, LogTap, WriteAheadLog } from './write-ahead-log.js';

export interface GroupCommitOptions {
  readonly durability: Durability;
  readonly durabilityIntervalMs: number;
  readonly ceiling: Timestamp;
}

export interface GroupCommitPorts {
  readonly source: LogSource;
  readonly files: LogFiles;
  readonly reserve?: Pick<DiskReserve, 'spend'> | undefined;
  readonly timers: Timers;
  readonly logger: Logger | undefined;
  readonly onFatal: (error: Error) => void;
}

/**
 * The write-ahead log, which decides when records are written and acknowledged.
 *
 * Group commit: whenever no write is in flight, all that was appended becomes one batch, written and
 * (durability `always`) synced, and only then the next is begun. So there is one write in flight, batches lie
 * in the order of their sequence, and a sync is shared by everything that came during the one before. Nothing
 * is copied: a batch is ranges of the memory.
 *
 * A write that found the disk full is kept, and tried again in a new file: at once while there is reserve to give up, then
 * until there is room, and appending is refused meanwhile. After any error a file is never written again, as nobody knows what
 * of it is on the disk. A failed sync ends everything (the system may have dropped the pages and report success next time):
 * see "Can Applications Recover from fsync Failures?", USENIX ATC 2020.
 *
 * If a new file is blocked, as by a lack of descriptors, the waiters are rejected, but the log stays open and keeps their
 * batches. It tries again after a pause, or as soon as somebody waits.
 */
export class GroupCommitLog implements WriteAheadLog {
  readonly #options: GroupCommitOptions;
  readonly #ports: GroupCommitPorts;
  readonly #source: LogSource;
  readonly #files: LogFiles;
  readonly #status = new LogStatus();
  readonly #progress: LogProgress;
  readonly #retry: RetryTimer;
  readonly #interval: IntervalSync;
  readonly #intake: Intake;
  #sequence: number;
  /** Serializes everything that touches the files. */
  readonly #turns = new OneAtATime();
  #flushing = false;
  /** Files below this sequence could not be synced. */
  #unsyncedBelow = 0;

  constructor(options: GroupCommitOptions, ports: GroupCommitPorts) {
    this.#options = options;
    this.#ports = ports;
    this.#source = ports.source;
    this.#files = ports.files;
    this.#intake = new Intake(ports.source, ({ position }) => {
      this.#progress.waiters.taken(position);
    });
    this.#sequence = ports.files.lastBatch;
    this.#progress = new LogProgress(options.ceiling);
    this.#retry = new RetryTimer(ports.timers);
    this.#interval = new IntervalSync(ports.timers, options.durabilityIntervalMs);
  }

  get state(): LogState {
    return this.#status.state;
  }

  get written(): LogPosition {
    return this.#progress.written;
  }

  get needsCheckpoint(): boolean {
    return this.#unsyncedBelow > 0;
  }

  get sequence(): number {
    return this.#sequence;
  }

  get syncedSequence(): number {
    return this.#files.syncedThrough;
  }

  get ceiling(): Timestamp {
    return this.#progress.ceiling.durable;
  }

  kick(): void {
    if (this.#flushing || !this.#status.isOpen()) return;
    this.#flushing = true;
    // A sync is expensive, so wait for the next turn of the event loop to share it. Without a sync, wait only
    // for the code that is running now.
    if (this.#options.durability === 'always') this.#ports.timers.nextTurn(() => void this.#flush());
    else void Promise.resolve().then(() => this.#flushAtOnce());
  }

  isDurable(position: LogPosition): boolean {
    return position <= this.#progress.written;
  }

  durable(position: LogPosition): Promise<void> {
    if (position <= this.#progress.written) return Promise.resolve();
    // The last flush may have ended at a blocked file.
    if (!this.#files.open) this.kick();
    const refusal = this.#status.refusal();
    return refusal === undefined ? this.#progress.waiters.join(position) : quietRejection(refusal);
  }

  persistCeiling(ceiling: Timestamp): Promise<void> {
    if (ceiling <= this.#progress.ceiling.durable) return Promise.resolve();
    const refusal = this.#status.refusal();
    if (refusal !== undefined) return quietRejection(refusal);
    const persisted = this.#progress.ceiling.want(ceiling);
    this.kick();
    return persisted;
  }

  rotate(above = 0): Promise<{ readonly sequence: number; readonly firstBatch: number }> {
    return this.#turns.run(async () => {
      this.#status.throwUnlessOpen();
      await this.#endFile();
      while (this.#files.nextSequence <= above) {
        this.#intake.take();
        const blocked = await this.#flushBatch();
        if (blocked !== undefined) throw blocked;
        this.#status.throwUnlessOpen();
        await this.#endFile();
      }
      return { sequence: this.#files.nextSequence, firstBatch: this.#files.lastBatch + 1 };
    });
  }

  async sync(): Promise<void> {
    const { appended } = this.#source;
    await this.#turns.run(async () => {
      while (this.#status.isOpen() && this.#progress.written < appended) {
        const blocked = await this.#flushBatch();
        if (blocked !== undefined) throw blocked;
      }
      this.#status.throwUnlessOpen();
      await this.#syncFile();
    });
  }

  release(below: number): void {
    this.#files.release(below);
    if (below >= this.#unsyncedBelow) this.#unsyncedBelow = 0;
  }

  tap(tap: LogTap): () => void {
    return this.#intake.tap(tap);
  }

  drain(): Promise<void> {
    return this.#turns.run(() => {
      this.#intake.takeAll();
      return Promise.resolve();
    });
  }

  stats(): LogStats {
    const { bytes, bytesWritten, syncs } = this.#files;
    return {
      logBytes: bytes,
      logBytesWritten: bytesWritten,
      durable: this.#progress.records,
      batches: this.#progress.batches,
      syncs,
    };
  }

  close(): Promise<void> {
    this.#retry.cancel();
    this.#interval.cancel();
    return this.#turns.run(async () => {
      const failedBefore = this.#status.failure() !== undefined;
      let blocked: KvError | undefined;
      while (this.#status.isOpen() && this.#hasWork() && !blocked) blocked = await this.#flushBatch();
      // Try once more: the disk may have room by now, and there is no later chance.
      await this.#resume();
      try {
        if (!failedBefore) {
          // Do not sync again after a failure, because its success could not be trusted.
          const failure = this.#status.failure() ?? blocked;
          // The last writes have been rejected, and a deleted directory has nothing left to sync.
          if (isDirectoryDeleted(failure?.cause)) return;
          if (failure !== undefined) throw failure;
          await this.#syncFile();
          if (this.#hasWork() || this.needsCheckpoint) throw diskFullAtClose();
        }
      } finally {
        this.#retry.cancel();
        this.#interval.cancel();
        this.#status.close();
        this.#progress.rejectAll(closed);
        await this.#files.close();
      }
    });
  }

  fail(error: unknown, what: string): KvError {
    const earlier = this.#status.failure();
    if (earlier !== undefined) return earlier;
    const failure = this.#status.fail(what, error);
    this.#retry.cancel();
    this.#interval.cancel();
    this.#progress.rejectAll(() => failure);
    this.#ports.logger?.error({ err: error }, failure.message);
    this.#ports.onFatal(failure);
    return failure;
  }

  /** The fast path: a lone operation is answered sooner if it waits for fewer promises. */
  #flushAtOnce(): void {
    if (!this.#writesAtOnce()) {
      void this.#flush();
      return;
    }
    this.#flushing = false;
    if (this.#hasWork()) this.kick();
  }

  /**
   * Tries to write one batch synchronously. If it returns false, nothing was acknowledged and nothing failed.
   */
  #writesAtOnce(): boolean {
    if (!this.#turns.isIdle || !this.#status.isOpen() || !this.#hasWork()) return false;
    if (this.#intake.pending.length === 0) this.#intake.take();
    const batch = this.#intake.pending[0]!;
    // Leave a full file to the slow path, which ends it.
    if (this.#files.currentBytes + batch.bytes >= logFileBytesMax) return false;
    const ceiling = this.#progress.ceiling.largest;
    try {
      if (!this.#files.writeAtOnce(batch, ceiling)) return false;
    } catch (error) {
      if (this.#mayDrawOnReserve(error)) void this.#turns.run(() => this.#drawOnReserve(error));
      else this.#writeFailed(error);
      return true;
    }
    this.#syncLater();
    this.#retry.reset();
    this.#reach([batch], ceiling);
    return true;
  }

  /**
   * Writes one batch, so that other tasks get the file in between, however many writes arrive. A small next batch waits for its turn
   * like the first. So this one's answers leave before it, and the requests that wait in the sockets share its sync.
   */
  async #flush(): Promise<void> {
    const blocked = await this.#turns.run(() => this.#flushBatch());
    const isStalled = blocked !== undefined && this.#progress.waiters.empty;
    this.#flushing = !isStalled && this.#status.isOpen() && this.#source.untakenBytes > smallWriteBytesMax;
    if (this.#flushing) void this.#flush();
    else if (isStalled) this.#retry.start(() => this.kick());
    else if (this.#hasWork()) this.kick();
  }

  #hasWork(): boolean {
    return !this.#intake.empty || this.#progress.ceiling.wanted;
  }

  /**
   * This never throws. A failure changes the state and rejects the waiters.
   *
   * @returns the error if a new file is blocked, which leaves the state as it is
   */
  async #flushBatch(): Promise<KvError | undefined> {
    if (!this.#status.isOpen() || !this.#hasWork()) return undefined;
    if (this.#intake.pending.length === 0) this.#intake.take();
    // A new file begins with all pending batches, so that nothing in doubt is left only in the
    // file before it.
    if (!this.#files.open) this.#intake.takeAll();
    const { pending } = this.#intake;
    const ceiling = this.#progress.ceiling.largest;
    const batches = this.#files.open ? pending.slice(0, 1) : pending;
    try {
      await this.#files.write(batches, ceiling);
    } catch (error) {
      if (isBlocked(error) && !this.#files.open) {
        await this.#files.end();
        this.#progress.rejectAll(() => error);
        return error;
      }
      if (this.#mayDrawOnReserve(error)) await this.#drawOnReserve(error);
      else this.#writeFailed(error);
      return undefined;
    }
    try {
      if (this.#options.durability !== 'always') this.#syncLater();
      else if (this.#files.dirty) await this.#syncFile();
    } catch {
      return undefined; // The waiters have been rejected already.
    }
    if (!this.#status.isOpen()) return undefined; // A checkpoint's sync has failed meanwhile.
    this.#retry.reset();
    this.#reach(batches, ceiling);
    // A failure has rejected the waiters already.
    if (this.#files.currentBytes >= logFileBytesMax) await this.#endFile().catch(() => undefined);
    return undefined;
  }

  #reach(batches: readonly AppendedBatch[], ceiling: Timestamp): void {
    this.#intake.done(batches.length);
    this.#sequence = this.#files.lastBatch;
    this.#progress.reach(batches, ceiling);
  }

  async #syncFile(): Promise<void> {
    try {
      await this.#files.sync();
    } catch (error) {
      if (!isDiskFull(error)) throw this.fail(error, 'a sync of the log failed');
      // Do not sync again: the system may have dropped the data that had no room, and reports that only once.
      const isAcknowledged = this.#options.durability !== 'always';
      await this.#files.end({ repeatsUnsynced: !isAcknowledged });
      if (isAcknowledged) this.#unsyncedBelow = this.#files.nextSequence;
      this.#writeFailed(error);
      throw diskFull();
    }
  }

  #syncLater(): void {
    if (this.#options.durability !== 'interval') return;
    this.#interval.written(() => {
      void this.#turns.run(async () => {
        if (this.#status.isOpen()) await this.#syncFile().catch(() => undefined);
      });
    });
  }

  /** Syncs and ends the current file, so that the next batch begins a new one. */
  async #endFile(): Promise<void> {
    await this.#syncFile();
    await this.#files.end();
  }

  #mayDrawOnReserve(error: unknown): boolean {
    return this.#ports.reserve !== undefined && isDiskFull(error);
  }

  /** The log stays open and no waiter is rejected: the next flush writes the same batches to a new file. */
  async #drawOnReserve(error: unknown): Promise<void> {
    if ((await this.#ports.reserve?.spend()) !== true) this.#writeFailed(error);
    // A failed sync has rejected the waiters already.
    else if (this.#status.isOpen()) await this.#endFile().catch(() => undefined);
  }

  #writeFailed(error: unknown): void {
    if (!this.#status.isOpen() && !this.#status.isFull()) return;
    if (!isDiskFull(error) && !(this.#status.isFull() && isBlocked(error))) {
      this.fail(error, 'a write to the log failed');
      return;
    }
    if (this.#status.isOpen()) {
      this.#ports.logger?.error({ err: error }, 'the disk is full: writes are refused until there is room');
    }
    this.#status.full();
    this.#progress.rejectAll(diskFull);
    this.#retry.start(() => void this.#turns.run(() => this.#resume()));
  }

  /** Writes what the full disk did not take to a new file; if that succeeds, everything is as before. */
  async #resume(): Promise<void> {
    if (!this.#status.isFull()) return;
    this.#intake.takeAll();
    // A new file must begin with a batch, even an empty one.
    if (this.#intake.pending.length === 0) this.#intake.take();
    const { pending: batches } = this.#intake;
    const ceiling = this.#progress.ceiling.largest;
    try {
      // Sync the old file, because its batches are already acknowledged at the levels that do
      // not wait for a sync.
      await this.#endFile();
      await this.#files.write(batches, ceiling);
    } catch (error) {
      if (this.#mayDrawOnReserve(error)) await this.#ports.reserve?.spend();
      this.#writeFailed(error);
      return;
    }
    // A checkpoint's sync may have failed meanwhile.
    if (!this.#status.isFull()) return;
    this.#status.open();
    this.#retry.reset();
    this.#ports.logger?.info({}, 'there is room on the disk again: writes are accepted');
    this.#reach(batches, ceiling);
    if (this.#hasWork()) this.kick();
  }
}
