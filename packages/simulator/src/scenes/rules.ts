/** Two rules judge a scene: its promises hold for every seed, and its figures stay near their baseline. */
import type { Condition } from './condition.js';
import type { Row, SceneReport } from './report.js';
import { layouts, type Scene } from './scenes.js';

/** For each figure, less is better. A share of failures is left out if it is 0. */
export type Figures = Readonly<Record<string, number>>;

/** GUARANTEES gives these bounds for the time before and after a sick node is noticed. */
const unnoticedMsMax = 2_000;
const noticedMsMax = 100;
/** These kinds wait for a watch, so they always have the longer bound. */
const watchedKinds = ['watch', 'message'];
/** A read that takes longer has left its region. */
const nearbyMsMax = 5;

/** Any change of the code reorders a scene's events, so a figure may exceed its baseline by this much. */
const tolerance = { factor: 1.5, plus: 10 };

const failedSuffix = ' % failed';

export function brokenPromises(scene: Scene, report: SceneReport): string[] {
  const { isOnlyShown = false, figuresMax = {} } = scene.condition;
  if (isOnlyShown || report.defects.length > 0) return [...report.defects];
  const broken = report.hasLostLock ? ['the application lost the lock that it held'] : [];
  broken.push(...report.falseAlarms);
  for (const row of report.rows) {
    const breach = breachOf(scene, row);
    if (breach !== undefined) broken.push(`${row.kind} ${row.phase}: ${breach}`);
  }
  if (scene.condition.recovers === true) broken.push(...lastingDelays(report.rows));
  const figures = figuresOf(scene, report);
  for (const [name, most] of Object.entries(figuresMax)) {
    const figure = figureNamed(name, figures);
    if (figure === undefined || figure > most)
      broken.push(`${name} is ${figure ?? 'missing'}, instead of at most ${most}`);
  }
  return broken;
}

function breachOf({ condition, layout }: Scene, row: Row): string | undefined {
  const { kind, firstError, longestMs, medianMs } = row;
  if (kind.startsWith('short-')) return undefined;
  if (firstError !== undefined) return `${row.failed} of ${row.count} failed, the first with ${firstError}`;
  const msMax = boundMsOf(condition, row);
  if (condition.hasTimeBounds === true && layout !== layouts.regions && longestMs > msMax)
    return `the longest took ${longestMs} ms, instead of at most ${msMax}`;
  if (condition.readsNearby === true && kind === 'get-one' && medianMs > nearbyMsMax)
    return `the median is ${medianMs} ms, instead of at most ${nearbyMsMax}`;
  return undefined;
}

function boundMsOf({ waitMsMax = unnoticedMsMax }: Condition, { kind, phase }: Row): number {
  if (watchedKinds.includes(kind)) return unnoticedMsMax;
  return phase === 'during' ? noticedMsMax : waitMsMax;
}

function lastingDelays(rows: readonly Row[]): string[] {
  const [before, during] = ['before', 'during'].map(
    (phase) => rows.find((row) => row.kind === 'crowd' && row.phase === phase)?.medianMs,
  );
  if (before !== undefined && during !== undefined && during <= 2 * before + 1) return [];
  return [`the crowd's median is ${during ?? 'missing'} ms, and was ${before ?? 'missing'} ms before`];
}

/** Percentiles, and the onsets and recoveries of faults, vary too much between seeds, so they are no figures. */
export function figuresOf(
  { condition }: Scene,
  { rows, bytesBetweenZones, lostPrevious }: SceneReport,
): Figures {
  if (condition.isOnlyShown === true) return {};
  const figures: Record<string, number> = { 'traffic kB': Math.round(bytesBetweenZones / 1_000) };
  if (condition.isCalm === true) figures['lost previous'] = lostPrevious;
  const phases = condition.isCalm === true ? ['onset', 'during'] : ['during'];
  const counted = rows.filter(({ kind, phase }) => phases.includes(phase) || kind === 'work');
  for (const kind of new Set(counted.map((row) => row.kind))) {
    const sum = (of: (row: Row) => number): number =>
      counted.reduce((total, row) => total + (row.kind === kind ? of(row) : 0), 0);
    const count = sum((row) => row.count);
    const failed = sum((row) => row.failed);
    figures[`${kind} ms`] = Math.round(sum((row) => row.meanMs * row.count) / count);
    if (failed > 0) figures[kind + failedSuffix] = Math.ceil((100 * failed) / count);
  }
  return figures;
}

/** Describes each figure that is too high in all runs, or that only the runs or only the baseline have. */
export function regressions(runs: readonly Figures[], baseline: Figures): string[] {
  return namesOf([...runs, baseline]).flatMap((name) => {
    const stored = figureNamed(name, baseline);
    if (stored === undefined) return `${name} has no baseline`;
    const most = tolerance.factor * stored + tolerance.plus;
    const measured = runs.map((figures) => figureNamed(name, figures));
    if (measured.some((figure) => figure !== undefined && figure <= most)) return [];
    return `${name} is ${measured.map((figure) => figure ?? 'missing').join(', ')}, and its baseline is ${stored}`;
  });
}

export function worstOf(runs: readonly Figures[]): Figures {
  const worst = (name: string): number => Math.max(...runs.map((figures) => figures[name] ?? 0));
  return Object.fromEntries(namesOf(runs).map((name) => [name, worst(name)]));
}

function namesOf(runs: readonly Figures[]): string[] {
  return [...new Set(runs.flatMap((figures) => Object.keys(figures)))];
}

function figureNamed(name: string, figures: Figures): number | undefined {
  return figures[name] ?? (name.endsWith(failedSuffix) ? 0 : undefined);
}
