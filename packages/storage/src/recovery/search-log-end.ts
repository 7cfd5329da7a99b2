import { nextTurn } from '@kv/arguments';

import { readFully } from '../files/read-fully.js';
import {
  type BatchHeader,
  batchHeaderBytes,
  type FileHeader,
  fileHeaderBytes,
  readBatchHeader,
  readFileHeader,
} from '../format/frame.js';
import type { ReadableFile, Timers } from '../ports.js';
import { FileWindow } from './file-window.js';
import { type LogEnd, unknownEnd } from './log-end.js';
import { mendBatchHeader, mendFileHeader } from './mend-header.js';
import { salvage } from './salvage.js';

/** Bytes that a disk writes as a whole or not at all. */
const sectorBytes = 512;

export interface LogEndSearchOptions {
  readonly fileBytes: number;
  readonly partitions: number;
  readonly timers: Pick<Timers, 'nextTurn'>;
}

/**
 * Finds where a log ends that nobody closed.
 *
 * A power failure may leave what was not synced at its full length, with zeros for each sector that did not
 * arrive, as file systems may note a file's new size before its content is written. So a batch that no header
 * calls synced, and that is damaged and has a sector of zeros, is where the log ends: all before it is there,
 * and nothing from there on was acknowledged as synced. Every other fault is damage: it is reported when the
 * records are read.
 */
export async function searchLogEnd(file: ReadableFile, options: LogEndSearchOptions): Promise<LogEnd> {
  const header = await headerOf(file, options.fileBytes);
  if (header === undefined) return unknownEnd;
  const window = new FileWindow(file, options.fileBytes);
  const { firstBatch } = header;
  const { positions, end, broken, synced } = await readHeaders(window, header);
  const next = firstBatch + positions.length;
  // Behind a header that is gone, others may still say what was synced when they were written.
  const syncedThrough = broken ? Math.max(synced, await syncedBehind(window, end)) : synced;
  for (let sequence = Math.max(firstBatch, syncedThrough + 1); sequence < next; sequence += 1) {
    const index = sequence - firstBatch;
    const place = { start: positions[index]!, end: positions[index + 1] ?? end };
    if (!(await hasZeroSector(window, place)) || (await isIntact(window, { ...place, sequence }, options)))
      continue;
    return { lastBatch: sequence - 1, syncedThrough };
  }
  const lacksHeader =
    broken &&
    next > syncedThrough &&
    (await hasZeroSector(window, { start: end, end: end + batchHeaderBytes }));
  return { lastBatch: lacksHeader ? next - 1 : Infinity, syncedThrough };
}

/** @returns undefined if the header is unreadable or has another format */
export async function headerOf(file: ReadableFile, fileBytes: number): Promise<FileHeader | undefined> {
  if (fileBytes < fileHeaderBytes) return undefined;
  const bytes = new Uint8Array(fileHeaderBytes);
  await readFully(file, bytes, 0);
  const header = readFileHeader(bytes) ?? mendFileHeader(bytes, 0);
  return typeof header === 'object' ? header : undefined;
}

interface Headers {
  /** Where each batch begins, for as far as one header leads to the next. */
  readonly positions: readonly number[];
  /** The position after the last of these batches. */
  readonly end: number;
  /** Is true if the bytes at `end` should be a header, but are not. */
  readonly broken: boolean;
  /** Newest batch that one of the headers calls synced. */
  readonly synced: number;
}

async function readHeaders(window: FileWindow, { firstBatch, extent }: FileHeader): Promise<Headers> {
  const positions: number[] = [];
  let synced = extent;
  let end = fileHeaderBytes;
  while (end + batchHeaderBytes <= window.fileBytes) {
    const known = window.offsetOf(end, batchHeaderBytes);
    const offset = known < 0 ? await window.load(end) : known;
    const header = headerAt(window.bytes, offset, firstBatch + positions.length);
    if (header === undefined) return { positions, end, broken: true, synced };
    const behind = end + batchHeaderBytes + header.payloadBytes;
    if (behind > window.fileBytes) break;
    synced = Math.max(synced, header.syncedThrough);
    positions.push(end);
    end = behind;
  }
  return { positions, end, broken: false, synced };
}

function headerAt(bytes: Uint8Array, offset: number, sequence: number): BatchHeader | undefined {
  const header = readBatchHeader(bytes, offset) ?? mendBatchHeader(bytes, offset, sequence);
  return header?.sequence === sequence ? header : undefined;
}

async function syncedBehind(window: FileWindow, from: number): Promise<number> {
  let synced = 0;
  for (let position = from; position + batchHeaderBytes <= window.fileBytes; position += 8) {
    const known = window.offsetOf(position, batchHeaderBytes);
    const header = readBatchHeader(window.bytes, known < 0 ? await window.load(position) : known);
    if (header !== undefined) synced = Math.max(synced, header.syncedThrough);
  }
  return synced;
}

/** A range of file positions. */
interface Place {
  readonly start: number;
  readonly end: number;
}

/** Returns whether the range's part of any sector is all zeros. */
async function hasZeroSector(window: FileWindow, { start, end }: Place): Promise<boolean> {
  for (let position = start; position < end;) {
    const next = Math.min(end, (Math.floor(position / sectorBytes) + 1) * sectorBytes);
    const known = window.offsetOf(position, next - position);
    const offset = known < 0 ? await window.load(position) : known;
    if (isZero(window.bytes, offset, offset + next - position)) return true;
    position = next;
  }
  return false;
}

function isZero(bytes: Uint8Array, start: number, end: number): boolean {
  for (let index = start; index < end; index += 1) if (bytes[index] !== 0) return false;
  return true;
}

/** Verifies all records of the batch. That is needed because a value may itself contain sectors of zeros. */
async function isIntact(
  window: FileWindow,
  { start, end, sequence }: Place & { readonly sequence: number },
  { partitions, timers }: LogEndSearchOptions,
): Promise<boolean> {
  const recordsStart = start + batchHeaderBytes;
  const headerBytes = await window.copy(start, recordsStart);
  // A sector that did not arrive may have held just one set bit of the header, which looks like a flipped one.
  const isMended = readBatchHeader(headerBytes) === undefined;
  if (isMended && (await hasZeroSector(window, { start, end: recordsStart }))) return false;
  const header = headerAt(headerBytes, 0, sequence)!;
  const steps = salvage(await window.copy(recordsStart, end), { partitions });
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value.intact.length === 2 * header.records;
    await nextTurn(timers);
  }
}
