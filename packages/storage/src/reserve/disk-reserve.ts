import {
  diskReserveBytesMax,
  diskReserveBytesMin,
  diskReserveKeptBytes,
  diskReservePerLiveBytes,
  diskReserveWithoutRepairsShare,
} from '../limits.js';
import { OneAtATime } from '../log/one-at-a-time.js';
import type { FileSystem } from '../ports.js';
import { isDiskFull } from '../system/file-errors.js';
import { pieceBytes, ReserveFiles } from './reserve-files.js';

export interface DiskReserveOptions {
  /** Where its files lie: on the disk of the engine's directory. */
  readonly directory: string;
  /** Default 64 MiB. */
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
  /** A filling under way gives up when this changes. */
  #interruptions = 0;

  constructor({ directory, bytesMax = diskReserveBytesMax }: DiskReserveOptions, fileSystem: FileSystem) {
    this.bytesMax = bytesMax;
    this.#files = new ReserveFiles(fileSystem, directory);
  }

  /** The disk is full, but for this reserve. */
  get isFull(): boolean {
    return this.#isFull;
  }

  /** What is left is not for repairs, which other replicas may send without end. */
  get isLow(): boolean {
    return this.#isFull && this.#files.bytes <= this.#targetBytes * diskReserveWithoutRepairsShare;
  }

  /** Whether `fill` has nothing to do. */
  suits(liveBytes: number): boolean {
    const targetBytes = this.#targetFor(liveBytes);
    return !this.#isFull && this.#files.bytes >= targetBytes && !this.#hasSurplus(targetBytes);
  }

  /** Gives up one file, unless no more than `keptBytes` are left. Never rejects. @returns whether it did */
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

  /** Brings it to the size for so many bytes of records, as far as the disk has room. */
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

  /** Ends a filling that is under way; resolves once no file is being written. */
  stop(): Promise<void> {
    this.onSpent = undefined;
    this.#interruptions += 1;
    return this.#turns.drained();
  }

  #targetFor(liveBytes: number): number {
    const bytes = liveBytes * diskReservePerLiveBytes + diskReserveKeptBytes;
    return Math.min(Math.max(bytes, diskReserveBytesMin), this.bytesMax);
  }

  /** With some slack, so that a store of steady size does not write and remove a file in turns. */
  #hasSurplus(targetBytes: number): boolean {
    const { bytes, count } = this.#files;
    return count > 0 && bytes - pieceBytes(count - 1) >= 2 * targetBytes;
  }
}
