import { describe, expect, it } from '@jest/globals';

import { reportOfLostScene, rowsOf, type Sample, type SceneReport } from './report.js';
import { brokenPromises } from './rules.js';
import { type Baseline, runScenes } from './run-scenes.js';
import { sceneNamed } from './scenes.js';

const scene = 'stalls/zones/near';
const stored = { 'traffic kB': 1, 'get ms': 20 };

function reportOf(...samples: Partial<Sample>[]): SceneReport {
  const usual: Sample = { kind: 'get', phase: 'during', beganAtMs: 0, tookMs: 20, error: undefined };
  const rows = rowsOf(samples.map((sample) => ({ ...usual, ...sample })));
  return {
    rows,
    bytesBetweenZones: 1_000,
    hasLostLock: false,
    falseAlarms: [],
    lostPrevious: 0,
    defects: [],
  };
}

const getsTaking = (...timesMs: number[]) => timesMs.map((tookMs) => reportOf({ tookMs }));

/** Runs the command with one report for each seed. */
async function run(
  reports: SceneReport[],
  {
    name = scene,
    store = false,
    baseline = new Map([[name, stored]]),
  }: { name?: string; store?: boolean; baseline?: Baseline } = {},
) {
  let output = '';
  let plays = 0;
  const failed = await runScenes(
    { scenes: [name], seeds: [...reports.keys()], store, table: false, workers: 1 },
    {
      baseline,
      print: (line) => (output += line),
      play({ seed }) {
        plays += 1;
        return Promise.resolve(reports[seed]!);
      },
    },
  );
  return { failed, output, plays, baseline: Object.fromEntries(baseline) };
}

const failure = (text: string) => ({ failed: [scene], output: expect.stringContaining(text) });

describe('the promises of a scene', () => {
  it.each<[string, Partial<Sample>]>([
    [scene, { phase: 'onset', error: 'timeout' }],
    ['killed/zones/near', { tookMs: 101 }],
    ['frozen/zones/near', { phase: 'onset', tookMs: 2_001 }],
    ['killed/nine/any', { phase: 'onset', tookMs: 501 }],
    ['gone/nine/any', { phase: 'onset', tookMs: 1_001 }],
    ['frozen/nine/any', { kind: 'range', tookMs: 101 }],
    ['frozen/nine/any', { kind: 'message', tookMs: 2_001 }],
    ['busy-key/regions', { kind: 'get-one', tookMs: 70 }],
    ['tight-timeout/regions', { kind: 'short-tight-put', error: 'timeout' }],
    ['get-after-increment/regions', { kind: 'get-after-increment', tookMs: 143 }],
  ])('are broken in %s by the operation %j', (name, sample) => {
    expect(brokenPromises(sceneNamed(name), reportOf(sample))).toHaveLength(1);
  });

  it.each<[string, Partial<Sample>]>([
    [scene, { kind: 'short-get', error: 'timeout' }],
    ['frozen/zones/near', { phase: 'onset', tookMs: 2_000 }],
    ['killed/nine/any', { kind: 'message', phase: 'onset', tookMs: 2_000 }],
    ['killed/regions/near', { tookMs: 101 }],
    ['overload/zones', { error: 'overloaded' }],
  ])('are kept in %s by the operation %j', (name, sample) => {
    expect(brokenPromises(sceneNamed(name), reportOf(sample))).toEqual([]);
  });
});

describe('the check of a scene', () => {
  it('passes with the first seed whose figure is at most 1.5 times its baseline, plus 10', async () => {
    expect(await run(getsTaking(41, 40, 99))).toMatchObject({ failed: [], plays: 2 });
  });

  it('fails if all seeds exceed that bound', async () => {
    expect(await run(getsTaking(41, 50, 99))).toMatchObject(
      failure('get ms is 41, 50, 99, and its baseline is 20'),
    );
  });

  it('plays every seed if the seed chooses the node, and fails on a broken promise', async () => {
    const name = 'frozen/nine/any';
    expect(await run(getsTaking(20, 99, 99), { name })).toMatchObject({ failed: [], plays: 3 });
    expect(await run(getsTaking(20, 20, 101), { name })).toMatchObject({ failed: [name] });
  });

  it('fails if a single seed loses the held lock', async () => {
    expect(await run([{ ...reportOf({}), hasLostLock: true }, reportOf({})])).toMatchObject(
      failure('lost the lock'),
    );
  });

  it('fails if a single seed raises a false alarm', async () => {
    const report = { ...reportOf({}), falseAlarms: ['a watch went stale'] };
    expect(await run([report, reportOf({})])).toMatchObject(failure('a watch went stale'));
  });

  it('fails if operations with a short timeout begin to fail', async () => {
    const report = reportOf({ kind: 'short-get' }, { kind: 'short-get', error: 'timeout' });
    expect(await run([report])).toMatchObject(failure('short-get % failed is 50, and its baseline is 0'));
  });

  it('fails if the baseline lacks the scene or a figure', async () => {
    expect(await run(getsTaking(0), { baseline: new Map() })).toMatchObject(
      failure('get ms has no baseline'),
    );
    expect(await run([reportOf({}, { kind: 'put', tookMs: 0 })])).toMatchObject(
      failure('put ms has no baseline'),
    );
  });

  it('fails if a stored figure or scene is no longer measured', async () => {
    expect(await run([reportOf()])).toMatchObject(failure('get ms is missing'));
    const baseline = new Map(Object.entries({ [scene]: stored, gone: stored }));
    expect(await run(getsTaking(20), { baseline })).toMatchObject({ failed: ['gone'] });
  });
});

describe('--store', () => {
  it('stores the worst figures of all seeds, keeps other scenes, and drops those that are gone', async () => {
    const before = new Map(Object.entries({ 'healthy/lan': stored, gone: stored }));
    const { failed, baseline } = await run(getsTaking(50, 70, 60), { store: true, baseline: before });
    expect(failed).toEqual([]);
    expect(baseline).toEqual({ 'healthy/lan': stored, [scene]: { ...stored, 'get ms': 70 } });
  });

  it('fails and keeps the old figures if a worker dies', async () => {
    const result = await run([...getsTaking(70), reportOfLostScene('it died')], { store: true });
    expect(result).toMatchObject({ ...failure('it died'), baseline: { [scene]: stored } });
  });
});
