/** Works out from the names of a destination's files which times can be restored, and which files are no longer needed. */
import { UnreadableInputError } from '../errors.js';
import { formatTime } from '../terminal/format.js';
import { type Mark, markReachMs, numbered, seriesOf, type StoredFile, storedFileOf } from './files.js';

export interface Series extends NonNullable<ReturnType<typeof seriesOf>> {
  /** The names of all its files, in their order. */
  readonly names: readonly string[];
  /** Its files up to the first that is missing. */
  readonly files: readonly StoredFile[];
  /** The name of that missing file, as far as it is known. */
  readonly missing: string | undefined;
  /** The time of its last mark, also behind a missing file. It is undefined while the export or the base is unfinished. */
  readonly lastMs: number | undefined;
}

/** A file with marks. A restore reads its series up to there. */
export interface RestorePoint extends Mark {
  readonly series: Series;
  readonly number: number;
}

/** Returns the series, the oldest first. Other files are ignored. */
export function catalogOf(names: readonly string[]): Series[] {
  const groups = new Map<string, string[]>();
  for (const name of names.toSorted()) {
    const series = seriesOf(name)?.name;
    if (series === undefined) continue;
    if (!groups.has(series)) groups.set(series, []);
    groups.get(series)!.push(name);
  }
  return [...groups.values()].map(seriesWith).sort((a, b) => a.beganMs - b.beganMs);
}

function seriesWith(names: readonly string[]): Series {
  const series = seriesOf(names[0]!)!;
  const all = names.flatMap((name) => storedFileOf(name) ?? []).sort((a, b) => a.number - b.number);
  const hole = all.findIndex(({ number }, index) => number !== index);
  return {
    ...{ ...series, names },
    files: hole < 0 ? all : all.slice(0, hole),
    missing: hole < 0 ? undefined : `${numbered(series.name, hole)}_*`,
    lastMs: all.findLast(({ marks }) => marks !== undefined)?.marks!.atMs,
  };
}

/** Returns the points in the order of their times. */
export function pointsOf(catalog: readonly Series[]): RestorePoint[] {
  return catalog
    .flatMap((series) =>
      series.files.flatMap(({ number, marks }) => (marks ? { ...marks, series, number } : [])),
    )
    .sort((a, b) => a.atMs - b.atMs);
}

export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Returns the spans in which every time can be restored, in their order. */
export function spansOf(catalog: readonly Series[]): Span[] {
  const spans: { fromMs: number; toMs: number; reachMs: number }[] = [];
  for (const { fromMs, atMs } of pointsOf(catalog).sort((a, b) => a.fromMs - b.fromMs)) {
    const [last, toMs, reachMs] = [spans.at(-1), Math.max(fromMs, atMs), atMs + markReachMs];
    if (fromMs > reachMs) continue;
    if (last === undefined || fromMs > last.reachMs) spans.push({ fromMs, toMs, reachMs });
    else [last.toMs, last.reachMs] = [Math.max(last.toMs, toMs), Math.max(last.reachMs, reachMs)];
  }
  return spans.map(({ fromMs, toMs }) => ({ fromMs, toMs }));
}

export interface Wanted {
  /** Without a time, the newest state is wanted. */
  readonly atMs: number | undefined;
  /** Wants the last export up to that time. */
  readonly isConsistent: boolean;
}

/** @throws UnreadableInputError if the time cannot be restored, with the nearest that can */
export function choosePoint(all: readonly Series[], { atMs, isConsistent }: Wanted): RestorePoint {
  if (new Set(all.map(({ cluster }) => cluster)).size > 1)
    throw new UnreadableInputError('the destination holds files of several clusters: move those of one away');
  const catalog = isConsistent ? all.filter(({ kind }) => kind === 'export') : all;
  const untilMs = atMs ?? Infinity;
  const isExact = atMs !== undefined && !isConsistent;
  const point = pointsOf(catalog).findLast(
    (each) => each.fromMs <= untilMs && (!isExact || untilMs <= each.atMs + markReachMs),
  );
  // An older state must not silently take the place of one that has lost a file.
  const broken = catalog.filter(({ missing, beganMs, lastMs = -Infinity }) => {
    if (missing === undefined) return false;
    if (!isExact) return lastMs > (point?.atMs ?? -Infinity) && lastMs <= untilMs;
    return point === undefined && beganMs <= untilMs && untilMs <= lastMs + markReachMs;
  });
  if (point !== undefined && broken.length === 0) return point;
  const what = isConsistent ? 'export' : 'state';
  const problem =
    atMs === undefined
      ? `the newest ${what} cannot be restored`
      : `there is no ${what} for ${formatTime(atMs)}`;
  const causes = broken.map(({ missing }) => `, because the file ${missing} is missing`).join('');
  const spans = spansOf(catalog);
  if (spans.length === 0) throw new UnreadableInputError(`the destination has no complete ${what}${causes}`);
  throw new UnreadableInputError(`${problem}${causes}; ${nearestOf(spans, untilMs)}`);
}

function nearestOf(spans: readonly Span[], atMs: number): string {
  const before = spans.findLast(({ toMs }) => toMs <= atMs);
  const after = spans.find(({ fromMs }) => fromMs > atMs);
  const times = [
    before && `${formatTime(before.toMs)} before it`,
    after && `${formatTime(after.fromMs)} after it`,
  ];
  return `the nearest that can be restored is ${times.filter(Boolean).join(', and ')}`;
}

/** An unfinished series may still be written by another process, so it stays for this long even if less is kept. */
const unfinishedMsMax = 24 * 3_600_000;

/** A follower adds a file every ten seconds, so changes that end this shortly before the kept span may still grow into it. */
const growingMsMax = 30_000;

/**
 * Returns the series that no time of the kept span needs.
 *
 * @param nowMs is the moment of an export that is known to be good. A wrong clock on this machine then deletes nothing.
 */
export function expiredSeries(
  catalog: readonly Series[],
  { nowMs, keepMs }: { readonly nowMs: number; readonly keepMs: number },
): Series[] {
  const sinceMs = nowMs - keepMs;
  const exports = pointsOf(catalog.filter(({ kind }) => kind === 'export'));
  // The start of the span needs the last export before it.
  const needed = exports.findLast(({ atMs }) => atMs <= sinceMs)?.series;
  return catalog.filter((series) => {
    const { kind, beganMs, lastMs } = series;
    if (lastMs === undefined) return beganMs < Math.min(sinceMs, nowMs - unfinishedMsMax);
    return series !== needed && lastMs + (kind === 'export' ? 0 : growingMsMax) < sinceMs;
  });
}
