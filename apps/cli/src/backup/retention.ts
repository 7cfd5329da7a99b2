/** Decides which backups are no longer needed, and deletes them. Whatever is in doubt stays. */
import { sentenceOf } from '../errors.js';
import { type AddedExport, type BackupContext, confirmExport } from './add-export.js';
import {
  exportsIn,
  labelAt,
  pacedCatalogOf,
  pointOfExport,
  pointsIn,
  pointsOf,
  type RestorePoint,
  type Series,
} from './catalog.js';
import { Pacer } from './pacer.js';
import { startOfSpan } from './start-of-span.js';

export interface Pruned {
  /** The patterns of the series that were deleted. */
  readonly deleted: string[];
  deletedFiles: number;
  /** These say why old files are still there. */
  readonly warnings: string[];
  hasFailed: boolean;
}

/** An unfinished series may still be written by another process, so it stays for this long even if less is kept. */
const unfinishedMsMax = 24 * 3_600_000;

/** A follower adds a file every ten seconds, so changes that end this shortly before the kept span may still grow into it. */
const growingMsMax = 30_000;

const deletesAtOnce = 16;

/** A few locked series must not shield all later ones, and a key that may not delete must not try them all. */
const refusedSeriesMax = 8;

/** Deletes the series that no time of the kept span needs. The span ends at the added export, which is known to be good. */
export async function prune(added: AddedExport, context: BackupContext): Promise<Pruned> {
  const { cluster, destination, keptSpan, io, signal } = context;
  const listing = await cluster.claim(destination);
  const pacer = new Pacer(io);
  const catalog = await pacedCatalogOf(listing, pacer);
  const own = pointOfExport(catalog, added.name);
  const { keepMs, problem } = await keptSpan.read(listing);
  const expired = await expiredSeries(catalog, own, keepMs, pacer);
  // The claim and the record of the span may have been uploaded since the listing.
  await confirmExport(destination, added.name);
  const pruned: Pruned = { deleted: [], deletedFiles: 0, warnings: [], hasFailed: problem !== undefined };
  if (problem !== undefined) pruned.warnings.push(problem);
  const doubtful = new Set(expired.filter((series) => series.kind !== 'label' && !cluster.owns(series)));
  if (doubtful.size > 0) {
    pruned.warnings.push(
      `the old backups up to ${[...doubtful].at(-1)!.name}_* may be those of an earlier cluster with the same settings, so they stay until you delete them`,
    );
  }
  let refusedSeries = 0;
  for (const series of expired.filter((each) => !doubtful.has(each))) {
    try {
      await deleteSeries(series, context);
      pruned.deleted.push(`${series.name}_*`);
      pruned.deletedFiles += series.listing.count - series.labels.length;
    } catch (error) {
      signal.throwIfAborted();
      if (!pruned.hasFailed)
        pruned.warnings.push(
          `old backups cannot be deleted, and --keep forever would not try it: ${sentenceOf(error)}`,
        );
      pruned.hasFailed = true;
      if (++refusedSeries === refusedSeriesMax) break;
    }
  }
  return pruned;
}

async function expiredSeries(
  catalog: readonly Series[],
  end: RestorePoint,
  keepMs: number,
  pacer: Pacer,
): Promise<Series[]> {
  const start = await startOfSpan(() => pointsOf(catalog), end, keepMs, pacer);
  if (start === undefined) return [];
  const isOld = (series: Series): boolean => {
    // Most series begin within the span, and need not be unpacked.
    if (Number.isFinite(series.clusterMsMin) && series.clusterMsMin > start.clusterMs) return false;
    const points = [...pointsIn(series), ...pointsIn(series, 'lost')];
    // The nodes' clocks and the clock of the backup's machine each give an age, and the lower one counts.
    const ageMsOf = ({ atMs, number }: { readonly atMs: number; readonly number: number }): number =>
      end.atMs - atMs + Math.min(0, labelAt(end).skewMs - labelAt({ series, number }).skewMs);
    if (points.length === 0)
      return ageMsOf({ atMs: series.beganMs, number: 0 }) > Math.max(keepMs, unfinishedMsMax);
    const ageMsMax = keepMs + (series.kind === 'export' ? 0 : growingMsMax);
    return points.every((point) => point.clusterMs <= start.clusterMs && ageMsOf(point) >= ageMsMax);
  };
  const old: Series[] = [];
  for (const series of catalog) {
    if (pacer.isDue) await pacer.pause();
    if (isOld(series)) old.push(series);
  }
  // The start of the span needs the last export before it.
  let needed: Series | undefined;
  for (const { series } of pointsOf(exportsIn(old))) {
    if (pacer.isDue) await pacer.pause();
    needed = series;
  }
  return old.filter((series) => series !== needed && series !== end.series);
}

/** Files go in the reverse order of their writing, so what a killed run leaves is a shorter series. */
async function deleteSeries(
  { listing, labels }: Series,
  { destination, signal }: BackupContext,
): Promise<void> {
  const names = Array.from(listing, ([name]) => name).sort();
  const closing = labels.filter(({ keys }) => keys !== undefined).map(({ name }) => name);
  const opening = labels.filter(({ keys }) => keys === undefined).map(({ name }) => name);
  const files = names.filter((name) => !closing.includes(name) && !opening.includes(name));
  for (const left of [closing, files, opening]) {
    while (left.length > 0) {
      signal.throwIfAborted();
      await Promise.all(left.splice(-deletesAtOnce).map((name) => destination.delete(name)));
    }
  }
}
