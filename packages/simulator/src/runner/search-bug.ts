import { bugSeeds } from '../bugs/bug-seeds.js';
import type { DeliberateBug } from '../bugs/deliberate-bug.js';
import { type Pair, pairsInTurn } from '../plan/pairs.js';
import { type ProfileName, profileNames } from '../plan/profiles.js';
import type { SeedReport } from './run-seed.js';
import type { SeedTask } from './worker.adapter.js';

export interface BugVerdict {
  readonly bug: string;
  readonly checker: string;
  /** The run that catches the bug and passes without it, or undefined if the search has found none. */
  readonly pair: Pair | undefined;
  /** The number of seeds tried, including the one that catches the bug. */
  readonly tried: number;
  /** The run that ended the search because it also fails without the bug. It has found a real fault. */
  readonly failing?: SeedReport;
}

export type Run = (task: SeedTask) => Promise<SeedReport>;

export interface SearchOptions {
  readonly triesMax: number;
  /** Returns how many seeds to run at the same time. The verdict does not depend on it. */
  readonly concurrency: () => number;
  /** Is called after each seed that misses the bug, with the number of seeds tried so far. */
  readonly onMiss: (tried: number) => void;
}

/** By default, a search gives up if this many seeds do not show the bug. */
export const triesDefault = 200;

/** Looks for the first run in which the bug's checker objects, and checks that it passes without the bug. */
export async function searchBug(
  bug: DeliberateBug,
  run: Run,
  { triesMax, concurrency, onMiss }: SearchOptions,
): Promise<BugVerdict> {
  const { name, checker } = bug;
  const taskOf = ([profile, seed]: Pair): SeedTask => {
    return { profile, seed, nodes: undefined, bug: name, twice: false };
  };
  const pairs = pairsToSearch(bug, triesMax);
  const runs: Promise<SeedReport>[] = [];
  for (const [index, pair] of pairs.entries()) {
    // The first pair usually catches the bug, so it runs alone.
    const end = index === 0 ? 1 : index + concurrency();
    runs.push(...pairs.slice(runs.length, end).map((each) => run(taskOf(each))));
    const tried = index + 1;
    if (!catches(await runs[index]!, bug)) {
      onMiss(tried);
      continue;
    }
    const sound = await run({ ...taskOf(pair), bug: undefined });
    return sound.violations.length === 0
      ? { bug: name, checker, pair, tried }
      : { bug: name, checker, pair: undefined, tried, failing: sound };
  }
  return { bug: name, checker, pair: undefined, tried: pairs.length };
}

/** Returns the runs that may show the bug: its stored pair if it has one, and then seeds of its profiles. */
export function pairsToSearch(bug: DeliberateBug, count = triesDefault): Pair[] {
  const stored = bugSeeds[bug.name];
  const pairs = pairsInTurn(profilesFor(bug), { count, from: 1 });
  if (stored === undefined) return pairs;
  return [stored, ...pairs.filter((pair) => pair.join() !== stored.join())].slice(0, count);
}

/** Caches the runs without a bug, because one seed often catches many bugs. */
export function sharingSoundRuns(run: Run): Run {
  const sound = new Map<string, Promise<SeedReport>>();
  return (task) => {
    if (task.bug !== undefined) return run(task);
    const name = `${task.profile} ${task.seed}`;
    const report = sound.get(name) ?? run(task);
    sound.set(name, report);
    return report;
  };
}

export function catches({ violationsByChecker }: SeedReport, { checker }: DeliberateBug): boolean {
  return (violationsByChecker[checker] ?? 0) > 0;
}

export function profilesFor({ name, profile = bugSeeds[name]?.[0] }: DeliberateBug): readonly ProfileName[] {
  return profile === undefined ? profileNames : [profile];
}
