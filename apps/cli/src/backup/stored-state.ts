/**
 * Reads one state of the cluster out of a series. It goes backwards from the chosen mark, and the first line that it meets of a key decides.
 * So each key is written once and none is deleted, and the memory holds only the keys, as that of the follower does.
 */
import { VersionTable } from '@kv/watch';

import { UnreadableInputError } from '../errors.js';
import type { RecordLine } from '../record-line.js';
import { kindOf } from '../records/check-records.js';
import { counted, formatTime } from '../terminal/format.js';
import { catalogOf, type RestorePoint } from './catalog.js';
import { readWanted, type Wanted } from './choose-point.js';
import { type Mark, readEach, type Reading, unpacked } from './files.js';
import { anyVersion, type Counting, countsUpTo, fullerState, type KeyCount } from './key-counts.js';
import { linesBackwards } from './stored-lines.js';

export interface StoredState {
  readonly atMs: number;
  /** Is set if an earlier state has far more keys. */
  readonly warning: string | undefined;
  /** Yields the entries in groups, each key once. */
  records(): AsyncGenerator<Iterable<RecordLine>, void>;
}

/** A state that is not empty gets a warning only if it lacks at least this many keys. */
const lackingKeysMin = 10;

/**
 * Chooses the state, and checks every file that it needs.
 *
 * @throws UnreadableInputError if that time cannot be restored, or if no time is given and the newest state is empty
 */
export async function openState(counting: Counting, wanted: Wanted, nowMs: number): Promise<StoredState> {
  const listing = await counting.destination.list();
  const isWanted = (mark: Mark | undefined): boolean =>
    mark !== undefined && mark.fromMs <= (wanted.atMs ?? Infinity);
  const { point, counts } = await readWanted(listing, wanted, async (point) => {
    const all: KeyCount[] = [];
    for await (const count of countsUpTo(point, counting)) all.push(count);
    return { point, counts: all.slice(0, all.findLastIndex(isWanted) + 1) };
  });
  const { atMs, keys } = counts.at(-1)!;
  const records = () => recordsOf(point, isWanted, counting);
  const isRefused = wanted.atMs === undefined && !wanted.isConsistent && !(await hasKeys(records(), nowMs));
  const others = catalogOf(listing).filter(({ id }) => id !== point.series.id);
  const keysMin = isRefused || keys === 0 ? keys + 1 : keys + Math.max(keys, lackingKeysMin);
  const fuller = await fullerState({ counts, others, keysMin, isThorough: isRefused }, counting);
  const textOf = (count: number): string =>
    counted(count, 'key') + (counting.prefix === undefined ? '' : ' of the prefix');
  const advice =
    fuller &&
    `the state before they began to go is --at ${formatTime(fuller.fromMs)} with ${textOf(fuller.keys)}`;
  if (!isRefused)
    return {
      atMs,
      records,
      warning: advice && `this state has only ${textOf(keys)}, far fewer than an earlier one; ${advice}`,
    };
  const problem =
    keys === 0 ? "no keys, as after a loss of the cluster's data" : 'only keys that have expired';
  throw new UnreadableInputError(
    `the newest state, of ${formatTime(atMs)}, has ${problem}; ${advice ?? 'no earlier one has more'}`,
  );
}

async function* recordsOf(
  { series, number }: RestorePoint,
  isWanted: (mark: Mark | undefined) => boolean,
  reading: Reading,
): ReturnType<StoredState['records']> {
  const seen = new VersionTable();
  for (const { file, bytes } of readEach(series.files.slice(0, number + 1).reverse(), reading)) {
    const text = await unpacked(await bytes);
    // An export has no line for its one mark, so that its files are ordinary exports.
    const end =
      file.number === number ? [...linesBackwards(text)].find((line) => isWanted(line.mark())) : undefined;
    yield newestOf(text.subarray(0, end?.start), seen);
  }
}

function* newestOf(text: Buffer, seen: VersionTable): Generator<RecordLine, void> {
  for (const line of linesBackwards(text)) {
    if (line.mark() !== undefined) continue;
    const key = line.key();
    const record = seen.set(key, anyVersion) ? line.record(key) : undefined;
    if (record?.value !== undefined) yield record;
  }
}

async function hasKeys(groups: AsyncIterable<Iterable<RecordLine>>, nowMs: number): Promise<boolean> {
  for await (const records of groups)
    for (const record of records) if (kindOf(record, nowMs) === 'valid') return true;
  return false;
}
