import { describe, expect, it } from '@jest/globals';

import { deliberateBugs } from '../bugs/bug-table.js';
import { bugSeeds } from '../bugs/bug-seeds.js';
import type { SeedReport } from './run-seed.js';
import type { RunCheckerName } from './run-violation.js';
import { pairsToSearch, type Run, searchBug, type SearchOptions, sharingSoundRuns } from './search-bug.js';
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

function search(run: Run, options: Partial<SearchOptions> = {}, searched = bug) {
  return searchBug(searched, run, { triesMax: 4, concurrency: () => 1, onMiss: () => {}, ...options });
}

const [first, second, third, fourth] = pairsToSearch(bug).map(([, seed]) => seed);
const caught = { planted: bug.checker };

describe('the search for a seed that shows a bug', () => {
  it('begins with the stored seed, and then tries each other seed of its profile once', async () => {
    const tasks: SeedTask[] = [];
    const { pair, tried } = await search(reporting({}, tasks), { triesMax: 200 });
    expect([pair, tried]).toEqual([undefined, 200]);
    expect([tasks[0]!.profile, tasks[0]!.seed]).toEqual(bugSeeds[bug.name]);
    expect(tasks.slice(1).filter(({ profile }) => profile !== bug.profile)).toEqual([]);
    expect(new Set(tasks.map(({ profile, seed }) => `${profile} ${seed}`)).size).toBe(200);
  });

  it('needs no stored seed', async () => {
    const verdict = await search(reporting({ 2: caught }), {}, { ...bug, name: 'new' });
    expect(verdict).toMatchObject({ pair: [bug.profile, 2], tried: 2 });
  });

  it('stays in the profile of the stored seed if the bug names none', () => {
    const { profile: _, ...withoutProfile } = bug;
    const profiles = pairsToSearch(withoutProfile).map(([profile]) => profile);
    expect([...new Set(profiles)]).toEqual([bugSeeds[bug.name]![0]]);
  });

  it('takes no other checker for the one that is named', async () => {
    const run = reporting({ [first!]: { planted: 'liveness' }, [fourth!]: caught });
    const verdict = await search(run);
    expect(verdict).toEqual({ bug: bug.name, checker: bug.checker, pair: [bug.profile, fourth], tried: 4 });
    expect((await search(run, { triesMax: 3 })).pair).toBeUndefined();
  });

  it('ends at a seed that also fails without the bug, although the next one would pass', async () => {
    const run = reporting({ [second!]: { ...caught, sound: 'liveness' }, [third!]: caught });
    expect(await search(run)).toMatchObject({ pair: undefined, tried: 2, failing: { seed: second } });
  });

  it('finds the same seed when it runs several at a time', async () => {
    const tasks: SeedTask[] = [];
    const run = reporting({ [second!]: caught, [third!]: caught }, tasks);
    expect(await search(run, { concurrency: () => 3 })).toMatchObject({ pair: [bug.profile, second] });
    expect(tasks.map(({ seed }) => seed)).toEqual([first, second, third, fourth, second]);
  });

  it('runs a seed without a bug once, however many searches need it', async () => {
    const tasks: SeedTask[] = [];
    const run = sharingSoundRuns(reporting({ [first!]: caught }, tasks));
    await Promise.all([search(run), search(run)]);
    expect(tasks.map((task) => task.bug)).toEqual([bug.name, bug.name, undefined]);
  });
});
