import type { Timestamp } from '@kv/hlc';

import { bytesOfParts } from '../files/parts.js';
import { logName } from '../format/file-names.js';
import { encodeBatchHeader, encodeFileHeader } from '../format/frame.js';
import { createWhole, writePartsFully, writePartsMax } from '../format/write-file.js';
import { writtenAtOnceBytesMax } from '../limits.js';
import type { AppendedBatch } from '../memory/record-memory.js';
import type { EnginePorts, FileSystem, WritableFile } from '../ports.js';

/** The settings that all files of a directory share. */
export interface FilePlace {
  readonly fileSystem: FileSystem;
  readonly directory: string;
  readonly partitions: number;
  /** If this is true, each batch of a log is synced as it is written. */
  readonly syncsBatches?: boolean | undefined;
  readonly onSync?: EnginePorts['onSync'];
}

export interface NewLogFile {
  readonly sequence: number;
  readonly firstBatch: number;
  /** Batches of older files count up to this one. */
  readonly continuesAfter: number;
  /** The raw batches of the file that this one replaces, which come first. */
  readonly copied?: { readonly bytes: Uint8Array; readonly batches: number };
  /** The new batches, which follow the copied ones. */
  readonly batches: readonly AppendedBatch[];
  readonly ceiling: Timestamp;
}

/** One log file, being written by this run. After an error it must not be used again, except to be closed. */
export class LogWriter {
  readonly sequence: number;
  readonly #file: WritableFile;
  readonly #onSync: FilePlace['onSync'];
  #bytes = 0;
  #nextBatch: number;
  #syncedThrough: number;
  #dirty = false;
  #syncs = 0;

  private constructor(
    file: WritableFile,
    { sequence, firstBatch, continuesAfter, copied }: NewLogFile,
    onSync: FilePlace['onSync'],
  ) {
    this.#file = file;
    this.#onSync = onSync;
    this.sequence = sequence;
    this.#nextBatch = firstBatch + (copied?.batches ?? 0);
    this.#syncedThrough = continuesAfter;
  }

  /** Creates the file with these batches in it; it is durable, name and all, when this resolves. */
  static async create(
    { fileSystem, directory, partitions, syncsBatches, onSync }: FilePlace,
    file: NewLogFile,
  ): Promise<LogWriter> {
    const { sequence, firstBatch, continuesAfter, copied, batches, ceiling } = file;
    const { result } = await createWhole(
      fileSystem,
      { directory, name: logName(sequence), syncsWrites: syncsBatches },
      async (created) => {
        const log = new LogWriter(created, file, onSync);
        const extent = log.nextBatch + batches.length - 1;
        const header = {
          kind: 'log',
          partitions,
          sequence,
          firstBatch,
          continuesAfter,
          extent,
        } as const;
        const laid = batches.flatMap((batch, index) => log.#lay(log.nextBatch + index, batch, ceiling));
        const before = copied === undefined || copied.bytes.length === 0 ? [] : [copied.bytes];
        await log.#write([encodeFileHeader(header), ...before, ...laid], batches.length);
        if (log.dirty) await log.sync();
        return log;
      },
    );
    return result;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Sequence of the next batch. */
  get nextBatch(): number {
    return this.#nextBatch;
  }

  /** Batches up to this one are on stable storage. */
  get syncedThrough(): number {
    return this.#syncedThrough;
  }

  /** Is true if something was written since the last sync. */
  get dirty(): boolean {
    return this.#dirty;
  }

  get syncs(): number {
    return this.#syncs;
  }

  write(batch: AppendedBatch, ceiling: Timestamp): Promise<void> {
    return this.#write(this.#lay(this.#nextBatch, batch, ceiling), 1);
  }

  /** Writes synchronously. If it returns false, the whole batch still has to be written. */
  writeAtOnce(batch: AppendedBatch, ceiling: Timestamp): boolean {
    if (batch.bytes > writtenAtOnceBytesMax || batch.ranges.length >= writePartsMax) return false;
    const parts = this.#lay(this.#nextBatch, batch, ceiling);
    this.#dirty = true;
    const bytes = bytesOfParts(parts);
    if (this.#file.writevAtOnce(parts, this.#bytes) !== bytes) return false;
    this.#bytes += bytes;
    this.#nextBatch += 1;
    return true;
  }

  async sync(): Promise<void> {
    const through = this.#nextBatch - 1;
    if (this.#file.syncsWrites !== true) await this.#reported(this.#file.sync());
    this.#synced(through);
  }

  close(): Promise<void> {
    return this.#file.close();
  }

  #synced(through: number): void {
    this.#syncedThrough = through;
    this.#dirty = false;
    this.#syncs += 1;
  }

  /** Returns the batch's header and records, as they are written to the file. */
  #lay(sequence: number, { ranges, bytes, records }: AppendedBatch, ceiling: Timestamp): Uint8Array[] {
    const header = encodeBatchHeader({
      sequence,
      ceiling,
      syncedThrough: this.#syncedThrough,
      payloadBytes: bytes,
      records,
    });
    return [header, ...ranges];
  }

  async #write(parts: readonly Uint8Array[], batches: number): Promise<void> {
    const { syncsWrites = false } = this.#file;
    this.#dirty = true;
    const written = writePartsFully(this.#file, parts, this.#bytes);
    await (syncsWrites ? this.#reported(written) : written);
    this.#bytes += bytesOfParts(parts);
    this.#nextBatch += batches;
    if (syncsWrites) this.#synced(this.#nextBatch - 1);
  }

  #reported(sync: Promise<void>): Promise<void> {
    this.#onSync?.(sync);
    return sync;
  }
}
