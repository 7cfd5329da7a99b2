import type { Timestamp } from '@kv/hlc';

import { shortLogBytesMax } from '../limits.js';
import type { AppendedBatch } from '../memory/record-memory.js';
import { joinPath, logName } from '../recovery/file-names.js';
import type { ManifestFile, Run } from '../recovery/manifest.js';
import { readFully } from '../recovery/read-fully.js';
import { withFile } from '../recovery/with-file.js';
import { fileHeaderBytes } from './frame.js';
import { type FilePlace, LogWriter, type NewLogFile } from './log-writer.js';

/** The newest log file of earlier runs. */
export interface FoundLog {
  readonly sequence: number;
  readonly firstBatch: number;
  readonly continuesAfter: number;
  /** Up to the end of the last batch that counts. */
  readonly bytes: number;
}

export interface LogFilesStart {
  readonly place: FilePlace;
  readonly manifest: ManifestFile;
  /** Noted in the manifest before the first batch is acknowledged. */
  readonly run: Run;
  /** Newest batch of the files that were found. */
  readonly lastBatch: number;
  /** They count up to this one. */
  readonly continuesAfter: number;
  /** Bytes in each of them, by sequence. */
  readonly olderBytes: ReadonlyMap<number, number>;
  /** Undefined if there is none, or something is wrong with it. */
  readonly newestLog: FoundLog | undefined;
  /** What has to be durable before anything is written. */
  readonly beforeFirst: () => Promise<void>;
}

/**
 * The files of the log, one after the other. A file is made with its first batch, and only when there is one, so that
 * opening a directory and not writing to it leaves it as it is. It is durable, and named by the manifest, before anything
 * in it is acknowledged.
 *
 * The first file of a run takes the place of a short one that the last run left, and begins with what that one had: so many
 * short runs leave one file, not one each. The old file is whole under its name until the new one is.
 */
export class LogFiles {
  readonly #start: LogFilesStart;
  readonly #olderBytes: Map<number, number>;
  #current: LogWriter | undefined;
  /** Until a file was made behind it, or may be. */
  #newestFound: FoundLog | undefined;
  /** Nothing is wrong with the newest file. */
  #newestIsWhole: boolean;
  #nextSequence: number;
  #lastBatch: number;
  #continuesAfter: number;
  #syncs = 0;
  #bytesWritten = 0;

  constructor(start: LogFilesStart) {
    this.#start = start;
    this.#olderBytes = new Map(start.olderBytes);
    this.#nextSequence = start.manifest.current.logLast + 1;
    this.#lastBatch = start.lastBatch;
    this.#continuesAfter = start.continuesAfter;
    this.#newestFound = start.newestLog;
    this.#newestIsWhole = start.newestLog !== undefined;
  }

  /** There is a file, and it may be written. */
  get open(): boolean {
    return this.#current !== undefined;
  }

  /** Of the newest batch that was written whole. */
  get lastBatch(): number {
    return this.#lastBatch;
  }

  /** Of the file that is yet to be made. */
  get nextSequence(): number {
    return this.#nextSequence;
  }

  get currentBytes(): number {
    return this.#current?.bytes ?? 0;
  }

  /** In all files that no checkpoint covers. */
  get bytes(): number {
    let bytes = this.currentBytes;
    for (const older of this.#olderBytes.values()) bytes += older;
    return bytes;
  }

  get bytesWritten(): number {
    return this.#bytesWritten + this.currentBytes;
  }

  get syncs(): number {
    return this.#syncs + (this.#current?.syncs ?? 0);
  }

  /** Into the current file, or a new one. After a failure `end` comes before the next try. */
  async write(batches: readonly AppendedBatch[], ceiling: Timestamp): Promise<void> {
    if (this.#current === undefined) {
      await this.#create(batches, ceiling);
      return;
    }
    for (const batch of batches) {
      await this.#current.write(batch, ceiling);
      this.#lastBatch += 1;
    }
  }

  /** Into the current file, within the call. False: it is yet to be written, from its beginning. */
  writeAtOnce(batch: AppendedBatch, ceiling: Timestamp): boolean {
    if (this.#current?.writeAtOnce(batch, ceiling) !== true) return false;
    this.#lastBatch += 1;
    return true;
  }

  async sync(): Promise<void> {
    if (this.#current?.dirty === true) await this.#current.sync();
  }

  /**
   * Ends the current file: what follows goes into a new one.
   *
   * @param repeatsUnsynced its batches that were not synced come again in the next file
   */
  async end({ repeatsUnsynced = false } = {}): Promise<void> {
    this.#newestFound = undefined;
    const file = this.#current;
    if (file === undefined) return;
    this.#current = undefined;
    if (repeatsUnsynced) this.#lastBatch = file.syncedThrough;
    this.#olderBytes.set(file.sequence, file.bytes);
    this.#bytesWritten += file.bytes;
    this.#syncs += file.syncs;
    this.#nextSequence = file.sequence + 1;
    // What was not synced is read if it is there, and not missed.
    this.#continuesAfter = file.syncedThrough;
    // It was synced, or is not relied on: that the handle does not close cleanly changes nothing.
    await file.close().catch(() => undefined);
  }

  release(below: number): void {
    for (const sequence of this.#olderBytes.keys()) if (sequence < below) this.#olderBytes.delete(sequence);
  }

  async close(): Promise<void> {
    await this.#current?.close().catch(() => undefined);
  }

  /** After `close`, if all is on stable storage: so the next opening sees whether something was cut off since. */
  async noteEnd(): Promise<void> {
    const { manifest } = this.#start;
    const { running, logLast } = manifest.current;
    // Nobody wrote since it was noted last.
    if (running === null) return;
    const closed = this.#newestIsWhole ? { log: logLast, lastBatch: this.#lastBatch } : undefined;
    await manifest.update({ running: null, closed });
  }

  async #create(batches: readonly AppendedBatch[], ceiling: Timestamp): Promise<void> {
    const { place, manifest, run, beforeFirst } = this.#start;
    await beforeFirst();
    const next = {
      sequence: this.#nextSequence,
      firstBatch: this.#lastBatch + 1,
      continuesAfter: this.#continuesAfter,
    };
    const start = (await this.#shortLog()) ?? next;
    const file = await LogWriter.create(place, { ...start, batches, ceiling });
    try {
      await manifest.update({ logLast: file.sequence, running: run, closed: undefined });
    } catch (error) {
      await file.close().catch(() => undefined);
      throw error;
    }
    this.#newestFound = undefined;
    this.#newestIsWhole = true;
    this.#olderBytes.delete(file.sequence);
    this.#current = file;
    this.#lastBatch = file.nextBatch - 1;
  }

  /** What the new file begins with, if it takes the place of the newest one. */
  async #shortLog(): Promise<Omit<NewLogFile, 'batches' | 'ceiling'> | undefined> {
    const found = this.#newestFound;
    if (found === undefined || found.bytes > shortLogBytesMax) return undefined;
    const { fileSystem, directory } = this.#start.place;
    const { bytes, ...log } = found;
    const copied = new Uint8Array(bytes - fileHeaderBytes);
    const path = joinPath(directory, logName(found.sequence));
    try {
      await withFile(fileSystem, path, (file) => readFully(file, copied, fileHeaderBytes));
    } catch {
      // It stays, and the next one follows it.
      return undefined;
    }
    return { ...log, copied: { bytes: copied, batches: this.#lastBatch + 1 - found.firstBatch } };
  }
}
