import { describe, expect, it } from '@jest/globals';

import { deliberateBugs } from '../bugs/bug-table.js';
import { bugSeeds } from '../bugs/bug-seeds.js';
import type { SeedReport } from './run-seed.js';
import type { RunCheckerName } from './run-violation.js';
import { searchBug, sharingSoundRuns } from './search-bug.js';
import type { SeedTask } from './worker.adapter.js';

const bug = deliberateBugs.find(({ profile }) => profile === 'lost-disks')!;

interface Judged {
  readonly planted?: RunCheckerName;
  readonly sound?: RunCheckerName;
}

/** Fakes the runner: `bySeed` says which checker reports a violation for each seed. */
function reporting(bySeed: Readonly<Record<number, Judged>>, tasks: SeedTask[] = []) {
  return (task: SeedTask): Promise<SeedReport> => {
    tasks.push(task);
    const { planted, sound } = bySeed[task.seed] ?? {};
    const checker = task.bug === undefined ? sound : planted;
    const violations =
      checker === undefined ? [] : [{ checker, message: '', key: undefined, operations: [] }];
    const violationsByChecker = checker === undefined ? {} : { [checker]: 1 };
    return Promise.resolve({ seed: task.seed, violations, violationsByChecker } as unknown as SeedReport);
  };
}

describe('the search for a seed that shows a bug', () => {
  it('begins with the stored one, and then tries the seeds of its profile', async () => {
    const tasks: SeedTask[] = [];
    const { pair, tried } = await searchBug(bug, reporting({}, tasks), { triesMax: 3 });
    expect([pair, tried]).toEqual([undefined, 3]);
    const pairs = tasks.map(({ profile, seed }) => [profile, seed]);
    expect(pairs).toEqual([bugSeeds[bug.name], [bug.profile, 1], [bug.profile, 2]]);
  });

  it('takes no other checker for the one that is named, and no seed that fails without the bug', async () => {
    const tasks: SeedTask[] = [];
    await searchBug(bug, reporting({}, tasks), { triesMax: 4 });
    const [first, second, third, fourth] = tasks.map(({ seed }) => seed);
    const run = reporting({
      [first!]: { planted: 'liveness' },
      [second!]: { planted: bug.checker, sound: bug.checker },
      [third!]: {},
      [fourth!]: { planted: bug.checker },
    });
    const verdict = await searchBug(bug, run, { triesMax: 4 });
    expect(verdict).toEqual({ bug: bug.name, checker: bug.checker, pair: [bug.profile, fourth], tried: 4 });
    expect((await searchBug(bug, run, { triesMax: 3 })).pair).toBeUndefined();
  });

  it('runs a seed without a bug once, however many searches need it', async () => {
    const tasks: SeedTask[] = [];
    const run = sharingSoundRuns(reporting({ [bugSeeds[bug.name]![1]]: { planted: bug.checker } }, tasks));
    await Promise.all([searchBug(bug, run, { triesMax: 1 }), searchBug(bug, run, { triesMax: 1 })]);
    expect(tasks.map((task) => task.bug)).toEqual([bug.name, bug.name, undefined]);
  });

  it('reports a seed that fails without a bug', async () => {
    const failing: number[] = [];
    const planted = bug.checker;
    const run = sharingSoundRuns(
      reporting({ 1: { planted, sound: 'liveness' }, 2: { planted } }),
      ({ seed }) => failing.push(seed),
    );
    await searchBug({ ...bug, name: 'without-a-stored-seed' }, run, { triesMax: 3 });
    expect(failing).toEqual([1]);
  });

  it('has a stored seed for each bug', () => {
    expect(Object.keys(bugSeeds).sort()).toEqual(deliberateBugs.map(({ name }) => name).sort());
  });
});
