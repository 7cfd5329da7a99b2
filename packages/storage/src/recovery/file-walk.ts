import {
  type BatchHeader,
  batchHeaderBytes,
  type FileHeader,
  fileHeaderBytes,
  readBatchHeader,
  readFileHeader,
} from '../format/frame.js';
import type { ReadableFile } from '../ports.js';
import { FileReader } from './file-reader.js';
import type { FileVisitor, WalkedFile } from './file-visitor.js';
import { FileWindow } from './file-window.js';
import { type LogEnd, unknownEnd } from './log-end.js';
import { mendBatchHeader, mendFileHeader } from './mend-header.js';
import { RecordWalk, type WalkPorts } from './record-walk.js';

/** Reads log files and checkpoints, batch by batch, for as far as their headers can be trusted. */
export class FileWalk {
  readonly #reader: FileReader;
  readonly #records: RecordWalk;

  constructor(ports: WalkPorts) {
    this.#reader = new FileReader(ports.memory);
    this.#records = new RecordWalk(this.#reader, ports);
  }

  /** Gives the memory back that no file needs any more. */
  finish(): Promise<void> {
    return this.#reader.finish();
  }

  async walk(
    file: ReadableFile,
    {
      fileBytes,
      partitions,
      logEnd = unknownEnd,
    }: { readonly fileBytes: number; readonly partitions: number; readonly logEnd?: LogEnd },
    visitor: FileVisitor,
  ): Promise<WalkedFile> {
    const reader = this.#reader;
    await reader.open(file, fileBytes);
    const header = this.#fileHeader(fileBytes, visitor);
    let position = fileHeaderBytes;
    let batches = 0;
    let last: BatchHeader | undefined;
    const ended = (end: WalkedFile['end'], wholeBytes = position): WalkedFile => {
      return {
        header: typeof header === 'number' ? undefined : header,
        fileBytes,
        wholeBytes,
        batches,
        last,
        end,
      };
    };
    if (typeof header === 'number') return ended({ kind: 'other-format', version: header }, 0);
    // The header was synced before the file got its name, so no crash explains a missing one.
    if (fileBytes < fileHeaderBytes) return ended({ kind: 'damaged', reason: 'its header is cut off' }, 0);
    if (header !== undefined && !visitor.header(header, fileBytes)) {
      return ended({ kind: 'damaged', reason: 'it is another file' }, 0);
    }
    let expected = header?.firstBatch;
    while (position < fileBytes && (expected ?? 0) <= logEnd.lastBatch) {
      if (fileBytes - position < batchHeaderBytes) break;
      if (!reader.has(position, batchHeaderBytes)) await reader.need(position, batchHeaderBytes);
      const intact = readBatchHeader(reader.segment.bytes, position - reader.base);
      const batch = intact ?? mendBatchHeader(reader.segment.bytes, position - reader.base, expected);
      if (batch === undefined) {
        const mayEnd = header?.kind === 'log' && expected! > logEnd.syncedThrough;
        if (mayEnd && (await hasOnlyZeros(file, position, fileBytes))) break;
        return ended(damagedAt(position));
      }
      if (expected !== undefined && batch.sequence !== expected) {
        const reason = `batch ${batch.sequence} at byte ${position} stands where ${expected} belongs`;
        return ended({ kind: 'damaged', reason });
      }
      const start = position + batchHeaderBytes;
      const end = start + batch.payloadBytes;
      if (end > fileBytes && intact === undefined) return ended(damagedAt(position));
      if (end > fileBytes) break;
      visitor.batch(batch);
      const reading = this.#records.begin(batch, { start, partitions });
      if (intact === undefined) await this.#records.salvageWhole(reading, visitor);
      else if (!this.#records.readLoaded(reading, visitor)) await this.#records.readRest(reading, visitor);
      position = end;
      batches += 1;
      last = batch;
      expected = batch.sequence + 1;
    }
    const isComplete =
      position >= fileBytes || (header?.kind === 'log' && (await hasOnlyZeros(file, position, fileBytes)));
    return ended(endBefore(expected, logEnd) ?? { kind: isComplete ? 'complete' : 'short' });
  }

  #fileHeader(fileBytes: number, visitor: FileVisitor): FileHeader | number | undefined {
    if (fileBytes < fileHeaderBytes) return undefined;
    const { segment, base } = this.#reader;
    const offset = 0 - base;
    const header = readFileHeader(segment.bytes, offset);
    if (header !== undefined) return header;
    visitor.damage({ batch: undefined, position: 0, partitions: undefined, reason: 'its header is damaged' });
    return mendFileHeader(segment.bytes, offset);
  }
}

/** Returns the damage of a file that ends before batch `next`, or undefined if it may end there. */
function endBefore(
  next: number | undefined,
  { syncedThrough }: LogEnd,
): { readonly kind: 'damaged'; readonly reason: string } | undefined {
  if (next === undefined || next > syncedThrough || syncedThrough === Infinity) return undefined;
  return {
    kind: 'damaged',
    reason: `it was cut short: it ends before batch ${next}, and had ${syncedThrough}`,
  };
}

/** A log may run on into zeros that were written ahead (`system/zeros-ahead.ts`). */
async function hasOnlyZeros(file: ReadableFile, from: number, fileBytes: number): Promise<boolean> {
  const window = new FileWindow(file, fileBytes);
  for (let position = from; position < fileBytes; position += window.bytes.length) {
    await window.load(position);
    if (window.bytes.subarray(0, fileBytes - position).some((byte) => byte !== 0)) return false;
  }
  return true;
}

function damagedAt(position: number): { readonly kind: 'damaged'; readonly reason: string } {
  return { kind: 'damaged', reason: `the batch header at byte ${position} is damaged` };
}
