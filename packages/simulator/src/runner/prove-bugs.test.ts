import { describe, expect, it } from '@jest/globals';

import { bugSeeds } from '../bugs/bug-seeds.js';
import { bugNamed, deliberateBugs } from '../bugs/bug-table.js';
import { readCommandLine } from './command-line.js';
import { proveBugs } from './prove-bugs.js';
import type { SeedReport } from './run-seed.js';
import type { SeedTask } from './worker.adapter.js';

type Outcome = 'passes' | 'fails' | 'never ends';

const names = deliberateBugs.map(({ name }) => name);
const stale = [names[3]!, names[7]!];

const isStored = ({ bug, profile, seed }: SeedTask) => bugSeeds[bug!]?.join() === [profile, seed].join();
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
    if (outcome === 'never ends') return new Promise(() => undefined);
    const checker = task.bug === undefined ? 'liveness' : bugNamed(task.bug)!.checker;
    const violations = outcome === 'fails' ? [{ checker }] : [];
    const violationsByChecker = { [checker]: violations.length };
    return Promise.resolve({ violations, violationsByChecker } as unknown as SeedReport);
  };
  const proof = await proveBugs(readCommandLine(line.split(' ')), { run, print: (text) => lines.push(text) });
  return { ...proof, planted, output: lines.join('\n') };
}

describe('sim --bugs', () => {
  it('catches each bug with its stored seed', async () => {
    const { verdicts } = await prove('--bugs', failsWithBug);
    expect(Object.fromEntries(verdicts.map(({ bug, pair }) => [bug, pair]))).toEqual(bugSeeds);
  });

  it('ends at the first stored seed that misses, and tries no other seed', async () => {
    const { verdicts, planted } = await prove('--bugs', (task) => (isStale(task) ? 'passes' : 'never ends'));
    expect(verdicts).toMatchObject([{ bug: stale[0], pair: undefined }]);
    expect(planted.filter((task) => !isStored(task))).toEqual([]);
  });

  it('prints a command that searches for all stale seeds, and keeps the others', async () => {
    const { output } = await prove('--bugs', missesIfStale);
    const [, renewal] = /npm run -s sim -- (.*)$/.exec(output)!;
    const { verdicts, planted } = await prove(renewal!, missesIfStale);
    expect(planted.filter((task) => !isStored(task)).map(({ bug }) => bug)).toEqual(stale);
    expect(verdicts.filter(({ pair }) => pair !== undefined)).toHaveLength(names.length);
    const renewed = verdicts.filter(({ bug, pair }) => pair !== bugSeeds[bug]);
    expect(renewed.map(({ bug }) => bug).sort()).toEqual([...stale].sort());
  });

  it('renews the other seeds although no seed catches one of the bugs', async () => {
    const outcomeOf = (task: SeedTask) => (task.bug === stale[0] ? 'passes' : missesIfStale(task));
    const { verdicts } = await prove('--bugs --store', outcomeOf);
    expect(verdicts).toHaveLength(names.length);
    expect(verdicts.filter(({ pair }) => pair === undefined)).toMatchObject([{ bug: stale[0] }]);
  });

  it('reports a stored seed that also fails without its bug, and does not advise to replace it', async () => {
    const { failing, output } = await prove(`--bugs --bug ${names[0]!}`, () => 'fails');
    expect(failing).toHaveLength(1);
    expect(output).not.toContain('--store');
  });
});
