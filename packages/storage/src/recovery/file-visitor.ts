import type { BatchHeader, FileHeader } from '../format/frame.js';
import type { RecoverySegment } from '../memory/record-memory.js';

/** Receives the contents of a file, in the order of the file. */
export interface FileVisitor {
  /**
   * Is called first, if the header is intact or could be mended. It returns false if this is
   * not the expected file.
   */
  header(header: FileHeader, fileBytes: number): boolean;
  /** Is called before the batch's records. */
  batch(header: BatchHeader): void;
  /**
   * Announces records that are not verified yet, so that the visitor can prefetch. It returns the offset up
   * to which it did.
   */
  ahead?(segment: RecoverySegment, offset: number, end: number): number;
  /** Receives a verified record. Records of a damaged batch may come twice. */
  record(segment: RecoverySegment, offset: number, length: number): void;
  /** Reports that something that was written is lost. */
  damage(damage: BatchDamage): void;
}

export interface BatchDamage {
  /** The sequence of the damaged batch, or undefined if the file's header is damaged. */
  readonly batch: number | undefined;
  readonly position: number;
  /** The affected partitions, or undefined if they are unknown. */
  readonly partitions: ReadonlySet<number> | undefined;
  readonly reason: string;
}

export interface WalkedFile {
  /** The header is undefined if it is damaged beyond recognition. */
  readonly header: FileHeader | undefined;
  readonly fileBytes: number;
  /** Up to here the file is whole batches. */
  readonly wholeBytes: number;
  readonly batches: number;
  /** The header of the last whole batch, if there is one. */
  readonly last: BatchHeader | undefined;
  readonly end:
    /** Nothing follows the last whole batch, except perhaps zeros in a log. */
    | { readonly kind: 'complete' }
    /**
     * The bytes after the last whole batch do not count: nothing says that they were synced, or a later
     * file repeats them.
     */
    | { readonly kind: 'short' }
    | { readonly kind: 'damaged'; readonly reason: string }
    /** The file is intact, but has a format that this program does not know. Nothing was read. */
    | { readonly kind: 'other-format'; readonly version: number };
}
