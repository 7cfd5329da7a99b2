/** Works out from the names of a destination's files which times can be restored. */
import type { Listing } from './destination.js';
import {
  isTimely,
  type Mark,
  markReachMs,
  numbered,
  seriesOf,
  type StoredFile,
  storedFileOf,
} from './files.js';
import { type Label, type Origin, type StoredLabel, storedLabelOf } from './labels.js';

export interface Series extends NonNullable<ReturnType<typeof seriesOf>> {
  /** The names of all its files in their order, and then those of its labels. */
  readonly names: readonly string[];
  readonly labels: readonly StoredLabel[];
  /** The origin of the cluster with which the series began. */
  readonly origin: Origin;
  readonly bytes: number;
  /** Its files up to the first that is missing, or known to be damaged. */
  readonly files: readonly StoredFile[];
  /** The files after those, which no restore can use. */
  readonly lostFiles: readonly StoredFile[];
  /** The name of the first missing file, as far as it is known. */
  readonly missing: string | undefined;
}

/** A file with marks. A restore reads its series up to there. */
export interface RestorePoint extends Mark {
  readonly series: Series;
  readonly number: number;
  readonly leadMs: number;
  /** The cluster's time at the last mark. Unlike the wall clocks it never goes back. */
  readonly clusterMs: number;
}

/** Says for the name of each damaged file what is wrong with it. */
export type Damage = ReadonlyMap<string, Error>;

/** Returns the series, the oldest first. Other files are ignored. */
export function catalogOf(listing: Listing, damage: Damage = new Map()): Series[] {
  const groups = new Map<string, string[]>();
  for (const name of [...listing.keys()].sort()) {
    const id = seriesOf(name)?.id;
    if (id === undefined) continue;
    if (!groups.has(id)) groups.set(id, []);
    groups.get(id)!.push(name);
  }
  return [...groups.values()]
    .map((names) => seriesWith(names, listing, damage))
    .sort((a, b) => a.beganMs - b.beganMs);
}

function seriesWith(names: readonly string[], listing: Listing, damage: Damage): Series {
  const series = seriesOf(names[0]!)!;
  const all = names.flatMap((name) => storedFileOf(name) ?? []).sort((a, b) => a.number - b.number);
  const hole = all.findIndex(({ number }, index) => number !== index);
  const end = all.findIndex(({ name }, index) => index === hole || damage.has(name));
  const labels = names.flatMap((name) => storedLabelOf(name) ?? []);
  const lacksEnd = labels.some(({ keys, number }) => keys !== undefined && number >= all.length);
  const missingEnd = lacksEnd ? `export-${numbered(series.id, all.length)}_*` : undefined;
  return {
    ...series,
    names,
    labels,
    origin: labels[0]?.origin ?? [],
    bytes: names.reduce((sum, name) => sum + listing.get(name)!, 0),
    files: end < 0 ? all : all.slice(0, end),
    lostFiles: end < 0 ? [] : all.slice(end),
    missing: hole < 0 ? missingEnd : `${numbered(series.name, hole)}_*`,
  };
}

/** Returns the label that holds for a file. Release 0.8 wrote no labels. */
export function labelAt({ series, number }: Pick<RestorePoint, 'series' | 'number'>): Label {
  return series.labels.findLast((label) => label.number <= number) ?? { leadMs: 0, skewMs: 0, origin: [] };
}

/** Returns the points that can be restored, or those that are lost. The oldest comes first. */
export function pointsOf(catalog: readonly Series[], which: 'files' | 'lostFiles' = 'files'): RestorePoint[] {
  const pointsIn = (series: Series): RestorePoint[] =>
    series[which].flatMap(({ number, marks }) => {
      if (marks === undefined) return [];
      const { leadMs } = labelAt({ series, number });
      return { ...marks, series, number, leadMs, clusterMs: marks.atMs + leadMs };
    });
  return catalog.flatMap(pointsIn).sort((a, b) => a.clusterMs - b.clusterMs);
}

/** @throws if the export of this name is not complete */
export function pointOfExport(catalog: readonly Series[], name: string): RestorePoint {
  const [point] = pointsOf(catalog.filter((series) => series.name === name));
  if (point === undefined) throw new Error(`the destination does not list all files of ${name}`);
  return point;
}

export function exportsIn(catalog: readonly Series[]): Series[] {
  return catalog.filter(({ kind }) => kind === 'export');
}

/** Returns the patterns of the missing files. Whoever deletes the oldest exports by hand leaves their labels, so those do not count. */
export function missingIn(catalog: readonly Series[]): string[] {
  const oldestMs = exportsIn(catalog)[0]?.beganMs ?? Infinity;
  return catalog
    .filter(({ kind, beganMs }) => kind !== 'label' || beganMs >= oldestMs)
    .flatMap(({ missing }) => missing ?? []);
}

export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Returns the spans in which every time can be restored, in their order. */
export function spansOf(catalog: readonly Series[]): Span[] {
  const spans: { fromMs: number; atMs: number }[] = [];
  const points = pointsOf(catalog).filter(isTimely);
  for (const { fromMs, atMs } of points.sort((a, b) => a.fromMs - b.fromMs)) {
    const last = spans.at(-1);
    if (last === undefined || fromMs > last.atMs + markReachMs) spans.push({ fromMs, atMs });
    else last.atMs = Math.max(last.atMs, atMs);
  }
  return spans.map(({ fromMs, atMs }) => ({ fromMs, toMs: Math.max(fromMs, atMs) }));
}

/** Returns the times that the series would have if none of its files were missing or damaged, and now lacks. */
export function lostSpanOf(series: Series): Span | undefined {
  const last = pointsOf([series], 'lostFiles').at(-1);
  if (last === undefined) return undefined;
  const fromMs = series.kind === 'export' ? last.atMs : (pointsOf([series]).at(-1)?.atMs ?? series.beganMs);
  return { fromMs, toMs: last.atMs };
}
