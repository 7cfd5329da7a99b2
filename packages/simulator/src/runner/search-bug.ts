import { bugSeeds } from '../bugs/bug-seeds.js';
import type { DeliberateBug } from '../bugs/deliberate-bug.js';
import { profileOf } from '../plan/draw-plan.js';
import type { SeedReport } from './run-seed.js';
import type { SeedTask } from './worker.adapter.js';

export interface BugVerdict {
  readonly bug: string;
  readonly checker: string;
  /** The seed that catches the bug, or undefined if none of those tried does. */
  readonly seed: number | undefined;
  /** The number of seeds tried, including the one that catches the bug. */
  readonly tried: number;
}

type Run = (task: SeedTask) => Promise<SeedReport>;

/** A bug counts as missed if this many seeds do not show it. */
export const bugSeedsMax = 200;

/** A search chooses among this many seeds, which include a dozen of the rarest profile. */
const seedsSearched = 1_024;

/**
 * Looks for a seed under which the bug's checker objects, and which passes without the bug. It tries the
 * stored seed first, then the seeds of the bug's profile, then the others. So a stored seed that is out of
 * date costs time, but does not weaken the proof.
 * @param triesMax The most seeds to try.
 */
export async function searchBug(
  bug: DeliberateBug,
  run: Run,
  { triesMax }: { readonly triesMax: number },
): Promise<BugVerdict> {
  const { name, checker } = bug;
  let tried = 0;
  for (const seed of seedsFor(bug).slice(0, triesMax)) {
    tried += 1;
    const task: SeedTask = { seed, nodes: undefined, bug: name, twice: false };
    if (!catches(await run(task), bug)) continue;
    const sound = await run({ ...task, bug: undefined });
    if (sound.violations.length === 0) return { bug: name, checker, seed, tried };
  }
  return { bug: name, checker, seed: undefined, tried };
}

/** Caches the runs without a bug, because one seed often catches many bugs. */
export function sharingSoundRuns(run: Run): Run {
  const sound = new Map<number, Promise<SeedReport>>();
  return (task) => {
    if (task.bug !== undefined) return run(task);
    const report = sound.get(task.seed) ?? run(task);
    sound.set(task.seed, report);
    return report;
  };
}

export function catches({ violationsByChecker }: SeedReport, { checker }: DeliberateBug): boolean {
  return (violationsByChecker[checker] ?? 0) > 0;
}

function seedsFor({ name, profile }: DeliberateBug): number[] {
  const all = Array.from({ length: seedsSearched }, (_, index) => index + 1);
  const suits = (seed: number): boolean => profile !== undefined && profileOf(seed) === profile;
  const stored = bugSeeds[name];
  return [
    ...new Set([
      ...(stored === undefined ? [] : [stored]),
      ...all.filter(suits),
      ...all.filter((seed) => !suits(seed)),
    ]),
  ];
}
