import { bugSeeds } from '../bugs/bug-seeds.js';
import type { DeliberateBug } from '../bugs/deliberate-bug.js';
import { profileOf } from '../plan/draw-plan.js';
import type { SeedReport } from './run-seed.js';
import type { SeedTask } from './worker.adapter.js';

export interface BugVerdict {
  readonly bug: string;
  readonly checker: string;
  /** Undefined = no seed tried catches it. */
  readonly seed: number | undefined;
  /** Seeds tried, the catching one included. */
  readonly tried: number;
}

type Run = (task: SeedTask) => Promise<SeedReport>;

/** A bug that none of so many seeds shows is missed. */
export const bugSeedsMax = 200;

/** The seeds that a search chooses from: enough to have a dozen of the rarest profile. */
const seedsSearched = 1_024;

/**
 * Looks for a seed under which the named checker objects to the bug, and to nothing without it. It begins with the seed that
 * is stored for the bug, goes on with those of the profile that suits it, then with the others: a stored seed that is out of
 * date costs time, and proves no less.
 *
 * @param triesMax seeds tried at most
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

/** Many bugs are shown by the same seed, whose run without a bug is the same for all of them. */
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
