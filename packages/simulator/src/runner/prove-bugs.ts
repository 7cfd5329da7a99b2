import type { DeliberateBug } from '../bugs/deliberate-bug.js';
import type { Command } from './command-line.js';
import type { SeedReport } from './run-seed.js';
import { type BugVerdict, type Run, searchBug, sharingSoundRuns } from './search-bug.js';

export interface ProofPorts {
  readonly run: Run;
  readonly print: (line: string) => void;
  /** Is called once for each run that fails without a planted bug. */
  readonly onFailure: (report: SeedReport) => void;
}

/** A long search reports its progress after this many seeds. */
const missesPerLine = 20;

/** Searches for all bugs at the same time, and prints each verdict as soon as it is known. */
export function proveBugs(
  { bugs = [], tries, workers }: Pick<Command, 'bugs' | 'tries' | 'workers'>,
  { run, print, onFailure }: ProofPorts,
): Promise<BugVerdict[]> {
  const sharedRun = sharingSoundRuns(run);
  const failures = new Set<SeedReport>();
  let openSearches = bugs.length;

  async function prove(bug: DeliberateBug): Promise<BugVerdict> {
    const verdict = await searchBug(bug, sharedRun, {
      triesMax: tries,
      // The last searches share the workers that the others have left idle.
      concurrency: () => Math.ceil(workers / openSearches),
      onMiss: (tried) => {
        if (tried < tries && (tried === 1 || tried % missesPerLine === 0))
          print(`${bug.name}: not caught yet (${tried} of ${tries} tried)`);
      },
    });
    openSearches -= 1;
    print(`[${bugs.length - openSearches}/${bugs.length}] ${bug.name}: ${sentenceOf(verdict)}`);
    if (verdict.failing !== undefined && !failures.has(verdict.failing)) {
      failures.add(verdict.failing);
      onFailure(verdict.failing);
    }
    return verdict;
  }

  return Promise.all(bugs.map(prove));
}

function sentenceOf({ checker, pair, tried, failing }: BugVerdict): string {
  if (failing !== undefined) return `seed ${failing.seed} of ${failing.profile} FAILS WITHOUT THE BUG too`;
  if (pair === undefined) return `MISSED by ${checker} (${tried} tried)`;
  return `caught by ${checker}, seed ${pair[1]} of ${pair[0]} (${tried} tried), which passes without it`;
}
