/**
 * Reads one state of the cluster out of a series. It goes backwards from the chosen mark, and the first line that it meets of a key decides.
 * So each key is written once and none is deleted, and the memory holds only the keys, as that of the follower does.
 */
import type { Version } from '@kv/client';
import { VersionTable } from '@kv/watch';

import { UnreadableInputError } from '../errors.js';
import type { RecordLine } from '../record-line.js';
import { formatTime } from '../terminal/format.js';
import { isRestorable } from './add-export.js';
import { catalogOf, choosePoint, pointsOf, type Series, type Wanted } from './catalog.js';
import type { Destination } from './destination.js';
import { markReachMs, readChecked, type StoredFile, unpacked } from './files.js';
import { linesBackwards } from './stored-lines.js';

export interface StoredState {
  readonly atMs: number;
  /** Reads every file that the state needs. @throws UnreadableInputError if one is missing or damaged */
  check(): Promise<void>;
  /** Yields the entries in groups, each key once. */
  records(): AsyncGenerator<Iterable<RecordLine>, void>;
}

interface Reading {
  readonly destination: Destination;
  readonly signal: AbortSignal;
}

const filesAhead = 8;

/** The table serves as a set of keys here. */
const anyVersion = { timestamp: 0, node: 0 } as Version;

/** @throws UnreadableInputError if that time cannot be restored, or if no time is given and the newest state is empty */
export async function openState(reading: Reading, wanted: Wanted, nowMs: number): Promise<StoredState> {
  const catalog = catalogOf(await reading.destination.list());
  const { series, number, atMs } = choosePoint(catalog, wanted);
  const [last, ...earlier] = series.files.slice(0, number + 1).reverse();
  const text = await unpacked(await readChecked(reading.destination, last!));
  // An export has no line for its one mark, so that its files are ordinary exports.
  const end = [...linesBackwards(text)].find(
    (line) => (line.mark()?.fromMs ?? NaN) <= (wanted.atMs ?? Infinity),
  );
  const state: StoredState = {
    atMs: end?.mark()!.atMs ?? atMs,
    async check() {
      const files = bytesOfEach(earlier, reading);
      while ((await files.next()).done !== true);
    },
    async *records() {
      const seen = new VersionTable();
      yield newestOf(text.subarray(0, end?.start), seen);
      for await (const bytes of bytesOfEach(earlier, reading)) yield newestOf(await unpacked(bytes), seen);
    },
  };
  if (wanted.atMs !== undefined || wanted.isConsistent || (await hasKeys(state, nowMs))) return state;
  const goodMs = await lastTimeWithKeys(catalog, reading, nowMs);
  throw new UnreadableInputError(
    `the newest state, of ${formatTime(state.atMs)}, has no keys, as after a loss of the cluster's data; ` +
      (goodMs === undefined
        ? 'no earlier one has any'
        : `the last one with keys is --at ${formatTime(goodMs)}`),
  );
}

function* newestOf(text: Buffer, seen: VersionTable): Generator<RecordLine, void> {
  for (const line of linesBackwards(text)) {
    if (line.mark() !== undefined) continue;
    const key = line.key();
    const record = seen.set(key, anyVersion) ? line.record(key) : undefined;
    if (record?.value !== undefined) yield record;
  }
}

async function hasKeys(state: StoredState, nowMs: number): Promise<boolean> {
  for await (const records of state.records())
    for (const record of records) if (isRestorable(record, nowMs)) return true;
  return false;
}

/** Replays whole series, the newest first, until none can have a later state with keys. */
async function lastTimeWithKeys(catalog: readonly Series[], reading: Reading, nowMs: number) {
  let goodMs: number | undefined;
  for (const { series, atMs } of catalog
    .flatMap((each) => pointsOf([each]).slice(-1))
    .sort((a, b) => b.atMs - a.atMs)) {
    if (atMs <= (goodMs ?? 0)) break;
    const keys = new VersionTable();
    let count = 0;
    for await (const bytes of bytesOfEach(series.files, reading)) {
      for (const line of [...linesBackwards(await unpacked(bytes))].reverse()) {
        const mark = line.mark();
        if (mark === undefined) {
          const key = line.key();
          count += isRestorable(line.record(key), nowMs)
            ? Number(keys.set(key, anyVersion))
            : -Number(keys.delete(key));
        } else if (count > 0 && mark.fromMs <= mark.atMs + markReachMs)
          goodMs = Math.max(goodMs ?? 0, mark.fromMs);
      }
    }
    if (series.kind === 'export' && count > 0) goodMs = atMs;
  }
  return goodMs;
}

/** Several files are fetched at once, because a day of changes has thousands of small ones. */
async function* bytesOfEach(
  files: readonly StoredFile[],
  { destination, signal }: Reading,
): AsyncGenerator<Buffer, void> {
  const ahead: Promise<Buffer>[] = [];
  for (let next = 0; next < files.length || ahead.length > 0;) {
    signal.throwIfAborted();
    for (; next < files.length && ahead.length < filesAhead; next += 1) {
      ahead.push(readChecked(destination, files[next]!));
      ahead.at(-1)!.catch(() => undefined); // The failure is thrown when the file's turn comes.
    }
    yield await ahead.shift()!;
  }
}
