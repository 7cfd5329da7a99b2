import { describe, expect, it } from '@jest/globals';

import { bugNamed, deliberateBugs } from '../bugs/bug-table.js';
import { readCommandLine } from './command-line.js';
import { proveBugs } from './prove-bugs.js';
import type { SeedReport } from './run-seed.js';
import { pairsToSearch } from './search-bug.js';
import type { SeedTask } from './worker.adapter.js';

type Outcome = 'passes' | 'fails';

const names = deliberateBugs.map(({ name }) => name);
const stale = [names[3]!, names[7]!];

const firstPairs = new Map(deliberateBugs.map((bug) => [bug.name, pairsToSearch(bug)[0]!]));
const isStored = ({ bug, profile, seed }: SeedTask) =>
  firstPairs.get(bug!)?.join() === [profile, seed].join();
const isStale = (task: SeedTask) => stale.includes(task.bug!) && isStored(task);
const failsWithBug = ({ bug }: SeedTask): Outcome => (bug === undefined ? 'passes' : 'fails');
const missesIfStale = (task: SeedTask): Outcome => (isStale(task) ? 'passes' : failsWithBug(task));

/** Carries out a command line with a fake runner. */
async function prove(line: string, outcomeOf: (task: SeedTask) => Outcome) {
  const planted: SeedTask[] = [];
  const lines: string[] = [];
  const run = (task: SeedTask): Promise<SeedReport> => {
    if (task.bug !== undefined) planted.push(task);
    const outcome = outcomeOf(task);
    const checker = task.bug === undefined ? 'liveness' : bugNamed(task.bug)!.checker;
    const violations = outcome === 'fails' ? [{ checker }] : [];
    const violationsByChecker = { [checker]: violations.length };
    return Promise.resolve({ ...task, violations, violationsByChecker } as unknown as SeedReport);
  };
  const failing: SeedReport[] = [];
  const verdicts = await proveBugs(readCommandLine(line.split(' ')), {
    run,
    print: (text) => lines.push(text),
    onFailure: (report) => failing.push(report),
  });
  const missed = verdicts.filter(({ pair }) => pair === undefined);
  return { verdicts, missed, failing, planted, lines };
}

describe('sim --bugs', () => {
  it('runs no other seed while the stored ones catch their bugs', async () => {
    const { verdicts, planted } = await prove('--bugs', failsWithBug);
    expect(new Map(verdicts.map(({ bug, pair }) => [bug, pair]))).toEqual(firstPairs);
    expect(planted).toHaveLength(names.length);
  });

  it('searches on after a stored seed has missed, and passes', async () => {
    const { verdicts, missed } = await prove('--bugs', missesIfStale);
    expect(missed).toEqual([]);
    expect(verdicts.filter(({ tried }) => tried > 1).map(({ bug }) => bug)).toEqual(stale);
  });

  it('gives a bug up after 200 seeds, reports its progress, and still proves the other bugs', async () => {
    const [name] = stale;
    const { missed, lines } = await prove('--bugs', (task) =>
      task.bug === name ? 'passes' : missesIfStale(task),
    );
    expect(missed).toMatchObject([{ bug: name, tried: 200 }]);
    expect(lines).toContain(`${name}: not caught yet (1 of 200 tried)`);
    expect(lines).toContain(`${name}: not caught yet (180 of 200 tried)`);
    expect(lines.at(-1)).toContain(`[${names.length}/${names.length}] ${name}: MISSED`);
  });

  it('fails each bug whose seed also fails without it, and reports each such seed once', async () => {
    const { missed, failing, lines } = await prove('--bugs', () => 'fails');
    expect(missed).toHaveLength(names.length);
    expect(failing).toHaveLength(new Set(firstPairs.values().map(String)).size);
    expect(lines[0]).toContain('FAILS WITHOUT THE BUG');
  });
});
