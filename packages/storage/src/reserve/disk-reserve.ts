import { isDiskFull } from '../files/file-errors.js';
import { OneAtATime } from '../files/one-at-a-time.js';
import {
  diskReserveBytesMax,
  diskReserveBytesMin,
  diskReserveKeptBytes,
  diskReservePerLiveBytes,
  diskReserveWithoutRepairsShare,
} from '../limits.js';
import type { FileSystem } from '../ports.js';
import { pieceBytes, ReserveFiles } from './reserve-files.js';

export interface DiskReserveOptions {
  /** The directory for the reserve's files. It must be on the same disk as the engine's directory. */
  readonly directory: string;
  /** The maximum size of the reserve. Default 64 MiB. */
  readonly bytesMax?: number | undefined;
}

/**
 * Room on the disk for what must go on when it is full: deletes, repairs, the clock's ceiling, small files, and the checkpoint
 * that frees room. The room is held by files without meaning. They are given up one at a time, so that another program which
 * fills the disk does not get all of it at once. Puts are refused from the first one given up until all are back.
 */
export class DiskReserve {
  readonly bytesMax: number;
  /** Called whenever a write finds the disk full. */
  onSpent: (() => void) | undefined;
  readonly #files: ReserveFiles;
  readonly #turns = new OneAtATime();
  #targetBytes = 0;
  #isFull = false;
  /** A fill in progress gives up when this counter changes. */
  #interruptions = 0;

  constructor({ directory, bytesMax = diskReserveBytesMax }: DiskReserveOptions, fileSystem: FileSystem) {
    this.bytesMax = bytesMax;
    this.#files = new ReserveFiles(fileSystem, directory);
  }

  /** Is true if the disk is full apart from this reserve. */
  get isFull(): boolean {
    return this.#isFull;
  }

  /** Is true if too little is left for repairs, which other replicas may send without end. */
  get isLow(): boolean {
    return this.#isFull && this.#files.bytes <= this.#targetBytes * diskReserveWithoutRepairsShare;
  }

  /** Returns whether the reserve has the right size, so that `fill` has nothing to do. */
  suits(liveBytes: number): boolean {
    const targetBytes = this.#targetFor(liveBytes);
    return !this.#isFull && this.#files.bytes >= targetBytes && !this.#hasSurplus(targetBytes);
  }

  /**
   * Gives up one file, unless no more than `keptBytes` are left. It returns whether it did, and
   * never rejects.
   */
  spend(keptBytes = 0): Promise<boolean> {
    this.#isFull = true;
    this.#interruptions += 1;
    this.onSpent?.();
    const spent = this.#turns.run(async () => {
      await this.#files.find();
      if (this.#files.bytes <= keptBytes) return false;
      await this.#files.removeLast();
      return true;
    });
    return spent.catch(() => false);
  }

  /** Resizes the reserve to suit this many bytes of live records, as far as the disk has room. */
  fill(liveBytes: number): Promise<void> {
    const interruptions = this.#interruptions;
    const isWanted = (): boolean => interruptions === this.#interruptions;
    return this.#turns.run(async () => {
      const targetBytes = (this.#targetBytes = this.#targetFor(liveBytes));
      await this.#files.find();
      while (this.#hasSurplus(targetBytes)) await this.#files.removeLast();
      try {
        while (isWanted() && this.#files.bytes < targetBytes) await this.#files.add();
        if (isWanted()) this.#isFull = false;
      } catch (error) {
        if (!isDiskFull(error)) throw error;
        this.#isFull = true;
      }
    });
  }

  /** Aborts a fill in progress, and resolves once no file is being written. */
  stop(): Promise<void> {
    this.onSpent = undefined;
    this.#interruptions += 1;
    return this.#turns.drained();
  }

  #targetFor(liveBytes: number): number {
    const bytes = liveBytes * diskReservePerLiveBytes + diskReserveKeptBytes;
    return Math.min(Math.max(bytes, diskReserveBytesMin), this.bytesMax);
  }

  /** Allows some slack, so that a store of steady size does not keep writing and removing a file. */
  #hasSurplus(targetBytes: number): boolean {
    const { bytes, count } = this.#files;
    return count > 0 && bytes - pieceBytes(count - 1) >= 2 * targetBytes;
  }
}
