/** `kv backup list` shows what the names of the files promise, and the newest whole state. `kv backup verify` shows what is left of that after reading them. */
import { createProgress } from '@kv/cli-core';

import type { OfflineContext } from '../command.js';
import { type ExitCode, exitCodes } from '../exit-code.js';
import { counted, formatBytes, formatTime } from '../terminal/format.js';
import {
  catalogOf,
  type Damage,
  exportsIn,
  labelAt,
  lostSpanOf,
  missingIn,
  pointsOf,
  type Span,
  spansOf,
} from './catalog.js';
import { DamagedFileError, readEach, type Reading } from './checked-files.js';
import { listAll } from './destination.js';
import { newestRecordsIn } from './kept-span.js';
import type { Listing } from './listing.js';
import { withDestination } from './open-destination.js';
import { recoveriesIn, stateBeforeLoss } from './recoveries.js';
import { lastWholeState } from './whole-state.js';

export function runList(context: OfflineContext, name: string): Promise<ExitCode> {
  return withDestination({ name, io: context.io }, async (destination) => {
    const listing = await listAll(destination);
    const report = reportOf(listing);
    const whole = await timeOfWholeState(listing, { destination, signal: context.signal });
    await print({ ...report, whole }, context);
    return report.missing.length === 0 ? exitCodes.ok : exitCodes.failed;
  });
}

export function runVerify(context: OfflineContext, name: string): Promise<ExitCode> {
  const { io, global, signal, out, err } = context;
  return withDestination({ name, io }, async (destination) => {
    const before = await listAll(destination);
    const total = catalogOf(before).reduce(
      (sum, { usableCount, lostCount }) => sum + usableCount + lostCount,
      newestRecordsIn(before).length,
    );
    const failures = new Map<string, Error>();
    let read = 0;
    const progress = createProgress(io, { err, state: () => ({ text: `read ${read} of ${total} files` }) });
    try {
      for (const { file, bytes } of readEach(filesIn(before), { destination, signal })) {
        await bytes.catch(async (error: unknown) => {
          failures.set(file.name, error as DamagedFileError);
          // If the whole destination has failed, this listing ends the command. It is made ever more seldom.
          if (Number.isInteger(Math.log2(failures.size))) await destination.list(file.name);
        });
        read += 1;
      }
    } finally {
      progress.stop();
    }
    // A running backup may have deleted old files meanwhile.
    const after = await destination.list();
    const isDeleted = (file: string): boolean => after.sizeOf(file) === undefined;
    for (const file of failures.keys()) if (isDeleted(file)) failures.delete(file);
    before.remove(isDeleted);
    const report = reportOf(before, failures);
    const isSound = failures.size === 0 && report.missing.length === 0 && report.spans.length > 0;
    await print(report, context);
    if (isSound && !global.json) await out.line(`read ${counted(read, 'file')}, and all are intact`);
    return isSound ? exitCodes.ok : exitCodes.failed;
  });
}

/** Returns undefined if there is none, or if a file cannot be read. Naming damaged files is the job of `kv backup verify`. */
async function timeOfWholeState(listing: Listing, reading: Reading): Promise<string | undefined> {
  try {
    const whole = await lastWholeState(catalogOf(listing), reading);
    return whole && formatTime(whole.mark.atMs);
  } catch (error) {
    if (error instanceof DamagedFileError) return undefined;
    throw error;
  }
}

function* filesIn(listing: Listing): Generator<{ readonly name: string }, void> {
  yield* newestRecordsIn(listing);
  for (const series of catalogOf(listing)) yield* series.listing.files();
}

function reportOf(listing: Listing, failures: Damage = new Map()) {
  // A file that could not be fetched may be intact, so its times do not count as lost.
  const damage = new Map([...failures].filter(([, { cause }]) => cause === undefined));
  const failed = [...failures].map(([file, { message }]) => ({ file, message }));
  const catalog = catalogOf(listing, damage);
  const timesOf = ({ fromMs, toMs }: Span) => ({ from: formatTime(fromMs), to: formatTime(toMs) });
  const spans = spansOf(catalog).map(timesOf);
  return {
    exports: [...pointsOf(exportsIn(catalog))].map((point) => ({
      moment: formatTime(point.atMs),
      files: `${point.series.name}_*`,
      keys: labelAt(point).keys,
      bytes: point.series.bytes,
    })),
    bases: catalog
      .filter(({ kind }) => kind === 'changes')
      .map(({ name, beganMs, bytes }) => ({ began: formatTime(beganMs), files: `${name}_*`, bytes })),
    unfinished: exportsIn(catalog)
      .filter((series) => series.listing.files().every(({ marks }) => marks === undefined))
      .map(({ name, bytes }) => ({ files: `${name}_*`, bytes })),
    spans,
    gaps: spans.slice(1).map(({ from }, index) => ({ from: spans[index]!.to, to: from })),
    recoveries: recoveriesIn(listing).map((atMs) => {
      const before = stateBeforeLoss(catalog, atMs);
      return { at: formatTime(atMs), lastBeforeLoss: before && formatTime(before.fromMs) };
    }),
    missing: missingIn(catalog),
    damaged: failed.filter(({ file }) => damage.has(file)),
    unreadable: failed.filter(({ file }) => !damage.has(file)),
    lost: catalog.flatMap((series) => {
      const span = lostSpanOf(series);
      return span === undefined ? [] : { ...timesOf(span), files: `${series.name}_*` };
    }),
  };
}

async function print(
  report: ReturnType<typeof reportOf> & { readonly whole?: string | undefined },
  { global, out, err }: OfflineContext,
): Promise<void> {
  if (global.json) return out.line(JSON.stringify(report));
  const { exports, bases, unfinished, spans, gaps, whole, missing, damaged, unreadable, lost } = report;
  const lines = [
    ...exports.map(({ moment, files, keys, bytes }) => {
      const count = keys === undefined ? '' : `${counted(keys, 'key')} and `;
      return `export     ${moment} in ${files} with ${count}${formatBytes(bytes)}`;
    }),
    ...bases.map(({ began, files, bytes }) => `base       ${began} in ${files} with ${formatBytes(bytes)}`),
    ...unfinished.map(({ files, bytes }) => `unfinished ${files} with ${formatBytes(bytes)}`),
    ...spans.flatMap(({ from, to }, index) => [
      `restorable ${from} to ${to}`,
      ...(gaps[index] ? [`gap        ${to} to ${gaps[index].to}`] : []),
    ]),
    ...report.recoveries.map(({ at, lastBeforeLoss }) =>
      lastBeforeLoss === undefined
        ? `recovery   ${at}`
        : `recovery   ${at}, and the last time before the loss is ${lastBeforeLoss}`,
    ),
    ...(whole === undefined ? [] : [`whole      ${whole} is the newest state with whole transactions`]),
    ...missing.map((file) => `missing    ${file}`),
    ...damaged.map(({ message }) => `damaged    ${message}`),
    ...unreadable.map(({ message }) => `unreadable ${message}`),
    ...lost.map(({ from, to, files }) => `lost       ${from} to ${to} in ${files}`),
  ];
  if (lines.length > 0) await out.line(lines.join('\n'));
  if (spans.length === 0) await err.line('The destination has no backup.');
}
