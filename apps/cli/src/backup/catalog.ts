/** Works out from the names of a destination's files which times can be restored. */
import {
  isTimely,
  type Mark,
  markReachMs,
  numbered,
  seriesIdOf,
  seriesOf,
  type StoredFile,
} from './files.js';
import { type Label, type Origin, type StoredLabel, storedLabelOf } from './labels.js';
import type { Listing, SeriesListing } from './listing.js';
import type { Pacer } from './pacer.js';

/** Sums up a series. Its files are unpacked on demand, and callers must not hold those of all series at once. */
export interface Series extends NonNullable<ReturnType<typeof seriesOf>> {
  readonly listing: SeriesListing;
  readonly labels: readonly StoredLabel[];
  /** The origin of the cluster with which the series began. */
  readonly origin: Origin;
  readonly bytes: number;
  /** The number of files before the first that is missing, or known to be damaged. */
  readonly usableCount: number;
  /** The number of files after those, which no restore can use. */
  readonly lostCount: number;
  /** No point of the series has an earlier `clusterMs`. It is infinite for a series without points. */
  readonly clusterMsMin: number;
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
export function catalogOf(listing: Listing, damage?: Damage): Series[] {
  return [...seriesIn(listing, damage)].sort(oldestFirst);
}

/** Does what `catalogOf` does, without holding up a recording. */
export async function pacedCatalogOf(listing: Listing, pacer: Pacer): Promise<Series[]> {
  const catalog: Series[] = [];
  for (const series of seriesIn(listing)) {
    if (pacer.isDue) await pacer.pause();
    catalog.push(series);
  }
  return catalog.sort(oldestFirst);
}

/** Yields the series in no particular order. */
export function* seriesIn(listing: Listing, damage: Damage = new Map()): Generator<Series, void> {
  const damagedIds = new Set([...damage.keys()].map(seriesIdOf));
  for (const each of listing.series.values())
    yield summaryOf(each, damagedIds.has(each.id) ? damage : undefined);
}

function oldestFirst(a: Series, b: Series): number {
  return a.beganMs - b.beganMs || (a.name < b.name ? -1 : 1);
}

function summaryOf(listing: SeriesListing, damage: Damage | undefined): Series {
  const series = seriesOf(listing.firstName())!;
  const all = listing.numbers();
  const hole = all.findIndex((number, index) => number !== index);
  const end = damage
    ? listing.files().findIndex(({ name }, index) => index === hole || damage.has(name))
    : hole;
  const labels = [...listing.plain.keys()].sort().flatMap((name) => storedLabelOf(name) ?? []);
  const firstLeadMs = labels[0]?.number === 0 ? labels[0].leadMs : 0;
  const leadMsMin = labels.reduce((min, { leadMs }) => Math.min(min, leadMs), firstLeadMs);
  const lacksEnd = labels.some(({ keys, number }) => keys !== undefined && number >= all.length);
  const missingEnd = lacksEnd ? `export-${numbered(series.id, all.length)}_*` : undefined;
  return {
    ...series,
    listing,
    labels,
    origin: labels[0]?.origin ?? [],
    bytes: listing.bytes,
    usableCount: end < 0 ? all.length : end,
    lostCount: end < 0 ? 0 : all.length - end,
    clusterMsMin: listing.atMsMin + leadMsMin,
    missing: hole < 0 ? missingEnd : `${numbered(series.name, hole)}_*`,
  };
}

/** Returns the label that holds for a file. Release 0.8 wrote no labels. */
export function labelAt({ series, number }: Pick<RestorePoint, 'series' | 'number'>): Label {
  return series.labels.findLast((label) => label.number <= number) ?? { leadMs: 0, skewMs: 0, origin: [] };
}

export function filesOf(
  { listing, usableCount, lostCount }: Series,
  which: 'usable' | 'lost' = 'usable',
): StoredFile[] {
  if (which === 'usable') return listing.files().slice(0, usableCount);
  return lostCount === 0 ? [] : listing.files().slice(usableCount);
}

/** Returns the points of a series that can be restored, or those that are lost. The oldest comes first. */
export function pointsIn(series: Series, which: 'usable' | 'lost' = 'usable'): RestorePoint[] {
  const points: RestorePoint[] = [];
  for (const { number, marks } of filesOf(series, which)) {
    if (marks === undefined) continue;
    const { fromMs, atMs } = marks;
    const { leadMs } = labelAt({ series, number });
    points.push({ fromMs, atMs, series, number, leadMs, clusterMs: atMs + leadMs });
  }
  return points.sort((a, b) => a.clusterMs - b.clusterMs);
}

/** Yields all points that can be restored, the oldest first. Only series that overlap in time are unpacked together. */
export function* pointsOf(catalog: readonly Series[]): Generator<RestorePoint, void> {
  const ranks = new Map(catalog.map((series, index) => [series, index]));
  const newestFirst = (a: RestorePoint, b: RestorePoint): number =>
    b.clusterMs - a.clusterMs || ranks.get(b.series)! - ranks.get(a.series)! || b.number - a.number;
  let waiting: RestorePoint[] = [];
  for (const series of catalog.toSorted((a, b) => a.clusterMsMin - b.clusterMsMin)) {
    while (waiting.length > 0 && waiting.at(-1)!.clusterMs < series.clusterMsMin) yield waiting.pop()!;
    waiting = waiting.concat(pointsIn(series)).sort(newestFirst);
  }
  yield* waiting.reverse();
}

export function newestPoint(
  catalog: readonly Series[],
  matches: (point: RestorePoint) => boolean = () => true,
): RestorePoint | undefined {
  let newest: RestorePoint | undefined;
  for (const point of pointsOf(catalog)) if (matches(point)) newest = point;
  return newest;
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
  const spans = joined(catalog.flatMap((series) => joined(pointsIn(series).filter(isTimely))));
  return spans.map(({ fromMs, atMs }) => ({ fromMs, toMs: Math.max(fromMs, atMs) }));
}

/** Joins the marks that have no gap between them. */
function joined(marks: readonly Mark[]): Mark[] {
  const spans: { fromMs: number; atMs: number }[] = [];
  for (const { fromMs, atMs } of marks.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const last = spans.at(-1);
    if (last === undefined || fromMs > last.atMs + markReachMs) spans.push({ fromMs, atMs });
    else last.atMs = Math.max(last.atMs, atMs);
  }
  return spans;
}

/** Returns the times that the series would have if none of its files were missing or damaged, and now lacks. */
export function lostSpanOf(series: Series): Span | undefined {
  const last = pointsIn(series, 'lost').at(-1);
  if (last === undefined) return undefined;
  const fromMs = series.kind === 'export' ? last.atMs : (pointsIn(series).at(-1)?.atMs ?? series.beganMs);
  return { fromMs, toMs: last.atMs };
}
