import type { Timestamp } from '@kv/hlc';

import { readFully } from '../files/read-fully.js';
import { withFile } from '../files/with-file.js';
import { joinPath, logName } from '../format/file-names.js';
import { fileHeaderBytes } from '../format/frame.js';
import type { ManifestFile, Run } from '../format/manifest.js';
import { shortLogBytesMax } from '../limits.js';
import type { AppendedBatch } from '../memory/record-memory.js';
import { type FilePlace, LogWriter, type NewLogFile } from './log-writer.js';

/** The newest log file of earlier runs. */
export interface FoundLog {
  readonly sequence: number;
  readonly firstBatch: number;
  readonly continuesAfter: number;
  /** The size of the file up to the end of the last batch that counts. */
  readonly bytes: number;
}

export interface LogFilesStart {
  readonly place: FilePlace;
  readonly manifest: ManifestFile;
  /** The run is recorded in the manifest before the first batch is acknowledged. */
  readonly run: Run;
  /** Newest batch of the files that were found. */
  readonly lastBatch: number;
  /** The batches of the files that were found count up to this one. */
  readonly continuesAfter: number;
  /** The size of each file that was found, by its sequence. */
  readonly olderBytes: ReadonlyMap<number, number>;
  /** The newest log is undefined if there is none or it is damaged. */
  readonly newestLog: FoundLog | undefined;
  /** Makes durable whatever must precede the first write. */
  readonly beforeFirst: () => Promise<void>;
  /** Is called before a batch is appended to an open file. */
  readonly beforeAppend?: (() => void) | undefined;
}

/**
 * The files of the log, one after the other. A file is made with its first batch, and only when there is one, so that
 * opening a directory and not writing to it leaves it as it is. It is durable, and named by the manifest, before anything
 * in it is acknowledged.
 *
 * The first file of a run takes the place of a short one that the last run left, and begins with what that
 * one had: that way a series of short runs leaves one file, not one each. The old file is whole under its
 * name until the new one is.
 */
export class LogFiles {
  readonly #start: LogFilesStart;
  readonly #olderBytes: Map<number, number>;
  #current: LogWriter | undefined;
  /** The newest log of earlier runs, until a later file has been or may have been created. */
  #newestFound: FoundLog | undefined;
  /** Is true if the newest file is undamaged. */
  #newestIsWhole: boolean;
  #nextSequence: number;
  /** The newest batch of the files before the current one. */
  #lastBatch: number;
  #continuesAfter: number;
  /** The newest synced batch of the files that this run has ended. */
  #syncedInEnded = 0;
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

  /** Is true if there is a current file that may be written. */
  get open(): boolean {
    return this.#current !== undefined;
  }

  /** The sequence of the newest batch that was written completely. */
  get lastBatch(): number {
    return this.#current === undefined ? this.#lastBatch : this.#current.nextBatch - 1;
  }

  /** The newest batch that this run has synced. What it has found may be in the system's cache only. */
  get syncedThrough(): number {
    return this.#current?.syncedThrough ?? this.#syncedInEnded;
  }

  /** The sequence of the next file to be created. */
  get nextSequence(): number {
    return this.#nextSequence;
  }

  get currentBytes(): number {
    return this.#current?.bytes ?? 0;
  }

  /** The total size of the files that no checkpoint covers. */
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

  /** Is true if the current file has batches that are not synced. */
  get dirty(): boolean {
    return this.#current?.dirty === true;
  }

  /** Writes one batch to the current file, or any number to a new one. After a failure, call `end` before trying again. */
  write(batches: readonly AppendedBatch[], ceiling: Timestamp): Promise<void> {
    if (this.#current === undefined) return this.#create(batches, ceiling);
    this.#start.beforeAppend?.();
    return this.#current.write(batches[0]!, ceiling);
  }

  /**
   * Writes to the current file synchronously. If it returns false, the whole batch still has to be written.
   */
  writeAtOnce(batch: AppendedBatch, ceiling: Timestamp): boolean {
    if (this.#current === undefined) return false;
    this.#start.beforeAppend?.();
    return this.#current.writeAtOnce(batch, ceiling);
  }

  async sync(): Promise<void> {
    if (this.#current?.dirty === true) await this.#current.sync();
  }

  /**
   * Ends the current file: what follows goes into a new one.
   *
   * @param repeatsUnsynced the unsynced batches will be repeated in the next file
   */
  async end({ repeatsUnsynced = false } = {}): Promise<void> {
    this.#newestFound = undefined;
    const file = this.#current;
    if (file === undefined) return;
    this.#current = undefined;
    this.#lastBatch = repeatsUnsynced ? file.syncedThrough : file.nextBatch - 1;
    this.#olderBytes.set(file.sequence, file.bytes);
    this.#bytesWritten += file.bytes;
    this.#syncs += file.syncs;
    this.#nextSequence = file.sequence + 1;
    // Recovery reads unsynced batches if they are there, but does not count their absence as a loss.
    this.#continuesAfter = file.syncedThrough;
    this.#syncedInEnded = file.syncedThrough;
    // The file was synced or is not relied on, so a failure to close it does not matter.
    await file.close().catch(() => undefined);
  }

  release(below: number): void {
    for (const sequence of this.#olderBytes.keys()) if (sequence < below) this.#olderBytes.delete(sequence);
  }

  async close(): Promise<void> {
    await this.#current?.close().catch(() => undefined);
  }

  /**
   * Records the end of the log in the manifest, so that the next opening notices a truncation. Call it after
   * `close`, if everything is on stable storage.
   */
  async noteEnd(): Promise<void> {
    const { manifest } = this.#start;
    const { running, logLast } = manifest.current;
    // Nothing was written since the end was last recorded.
    if (running === null) return;
    const closed = this.#newestIsWhole ? { log: logLast, lastBatch: this.lastBatch } : undefined;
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
  }

  /** Reads the newest log of an earlier run if it is short, so that the new file can replace it. */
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
      // Keep the old file, and let the new one follow it.
      return undefined;
    }
    return { ...log, copied: { bytes: copied, batches: this.#lastBatch + 1 - found.firstBatch } };
  }
}
