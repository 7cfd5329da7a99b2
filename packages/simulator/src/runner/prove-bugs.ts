import type { Command } from './command-line.js';
import type { SeedReport } from './run-seed.js';
import { type BugVerdict, type Run, searchBug, sharingSoundRuns } from './search-bug.js';

export interface BugProof {
  /** A proof that has ended at a miss has no verdicts on the remaining bugs. */
  readonly verdicts: readonly BugVerdict[];
  /** These runs fail without a planted bug, so they have found real faults. */
  readonly failing: readonly SeedReport[];
}

const adviceToRenew = `A change of the code can make a stored seed miss its bug. To renew all such seeds, run this and commit bug-seeds.ts:
  npm run -s sim -- --bugs --store`;

/** Shows that each deliberate bug is caught. The first miss ends the proof, unless the seeds are being renewed. */
export async function proveBugs(
  { bugs = [], tries, store }: Pick<Command, 'bugs' | 'tries' | 'store'>,
  { run, print }: { readonly run: Run; readonly print: (line: string) => void },
): Promise<BugProof> {
  const failing: SeedReport[] = [];
  const sharedRun = sharingSoundRuns(run, (report) => failing.push(report));
  const searches = new Map(bugs.map((bug) => [bug.name, searchBug(bug, sharedRun, { triesMax: tries })]));
  const verdicts: BugVerdict[] = [];
  while (searches.size > 0) {
    const verdict = await Promise.race(searches.values());
    searches.delete(verdict.bug);
    verdicts.push(verdict);
    print(sentenceOf(verdict));
    if (verdict.pair === undefined && !store) {
      // Another seed would only hide a real fault.
      if (failing.length === 0) print(adviceToRenew);
      break;
    }
  }
  return { verdicts, failing };
}

function sentenceOf({ bug, checker, pair, tried }: BugVerdict): string {
  return pair === undefined
    ? `${bug}: MISSED by ${checker} (${tried} tried)`
    : `${bug}: caught by ${checker}, seed ${pair[1]} of ${pair[0]} (${tried} tried), which passes without it`;
}
