import { bugSeeds } from '../bugs/bug-seeds.js';
import type { DeliberateBug } from '../bugs/deliberate-bug.js';
import { type Pair, pairsInTurn } from '../plan/pairs.js';
import { type ProfileName, profileNames } from '../plan/profiles.js';
import type { SeedReport } from './run-seed.js';
import type { SeedTask } from './worker.adapter.js';

export interface BugVerdict {
  readonly bug: string;
  readonly checker: string;
  /** The run that catches the bug, or undefined if none of those tried does. */
  readonly pair: Pair | undefined;
  /** The number of seeds tried, including the one that catches the bug. */
  readonly tried: number;
}

export type Run = (task: SeedTask) => Promise<SeedReport>;

/** The search for a new seed gives up if this many seeds do not show the bug. */
export const bugSeedsMax = 200;

/**
 * Looks for a seed under which the bug's checker objects, and which passes without the bug. It tries the
 * stored pair first, and then other seeds of the bug's profiles.
 * @param triesMax The most seeds to try.
 */
export async function searchBug(
  bug: DeliberateBug,
  run: Run,
  { triesMax }: { readonly triesMax: number },
): Promise<BugVerdict> {
  const { name, checker } = bug;
  let tried = 0;
  const stored = bugSeeds[name];
  const others = pairsInTurn(profilesFor(bug), { count: bugSeedsMax, from: 1 });
  for (const pair of (stored === undefined ? others : [stored, ...others]).slice(0, triesMax)) {
    const [profile, seed] = pair;
    tried += 1;
    const task: SeedTask = { profile, seed, nodes: undefined, bug: name, twice: false };
    if (!catches(await run(task), bug)) continue;
    const sound = await run({ ...task, bug: undefined });
    if (sound.violations.length === 0) return { bug: name, checker, pair, tried };
  }
  return { bug: name, checker, pair: undefined, tried };
}

/**
 * Caches the runs without a bug, because one seed often catches many bugs.
 * @param onFailure Receives each such run that fails, because it has found a real fault.
 */
export function sharingSoundRuns(run: Run, onFailure?: (report: SeedReport) => void): Run {
  const sound = new Map<string, Promise<SeedReport>>();
  const runSound: Run = async (task) => {
    const report = await run(task);
    if (report.violations.length > 0) onFailure?.(report);
    return report;
  };
  return (task) => {
    if (task.bug !== undefined) return run(task);
    const name = `${task.profile} ${task.seed}`;
    const report = sound.get(name) ?? runSound(task);
    sound.set(name, report);
    return report;
  };
}

export function catches({ violationsByChecker }: SeedReport, { checker }: DeliberateBug): boolean {
  return (violationsByChecker[checker] ?? 0) > 0;
}

export function profilesFor({ profile }: DeliberateBug): readonly ProfileName[] {
  return profile === undefined ? profileNames : [profile];
}
