import { describe, expect, it, jest } from '@jest/globals';
import { KvClient, type KvClientOptions, type KvClientPorts } from '@kv/client';
import { createSeededRandom } from '@kv/testing';

import { faultConditions } from '../scenes/fault-conditions.js';
import { reportOfLostScene, rowsOf, type Sample, type SceneReport } from '../scenes/report.js';
import { loadGateway } from '../scenes/load-gateway.adapter.js';
import { layouts } from '../scenes/scenes.js';
import { loadClient } from './load-client.adapter.js';
import { playSituation } from './play-situation.js';
import { type ComparisonCommand, runComparison } from './run-comparison.js';
import type { ComparisonPorts } from './seed-comparison.js';
import { describeSituation, drawSituation, type Situation } from './situation.js';

async function compare(ports: Partial<ComparisonPorts>, command: Partial<ComparisonCommand> = {}) {
  const lines: string[] = [];
  const summary = await runComparison(
    { against: '../old', seeds: [7], table: false, minutes: 0, workers: 1, ...command },
    {
      playToday: gets(),
      playOther: gets(),
      acceptedDifferences: [],
      elapsedMs: () => 0,
      print: (line) => lines.push(line),
      ...ports,
    },
  );
  const output = lines.filter((line) => !line.startsWith('played ')).join('\n');
  return { ...summary, output };
}

/** Plays a hundred gets, of which the first `failed` fail, and the first two take `tailMs` longer. */
function gets({
  tookMs = 100,
  tailMs = 0,
  failed = 0,
  bytesBetweenZones = 1_000_000,
} = {}): () => Promise<SceneReport> {
  const samples = Array.from({ length: 100 }, (_, index): Sample => {
    return {
      kind: 'get',
      phase: 'after',
      beganAtMs: 0,
      tookMs: index < 2 ? tookMs + tailMs : tookMs,
      error: index < failed ? 'timeout' : undefined,
    };
  });
  return () =>
    Promise.resolve({ ...reportOfLostScene(''), defects: [], bytesBetweenZones, rows: rowsOf(samples) });
}

function accepting(pattern: RegExp) {
  return [{ pattern, upperBound: { factor: 8, plus: 100 }, reason: '', changelog: '' }];
}

describe('a comparison', () => {
  it('prints the situation, both figures and the replay of a seed that is clearly worse', async () => {
    const { reported, output } = await compare({ playToday: gets({ tookMs: 136, failed: 2 }) });
    expect(reported).toEqual([7]);
    expect(output.split('\n  ')).toEqual([
      `seed 7: ${describeSituation(drawSituation(7))}`,
      'get after, % failed: 2 today, and 0 with the other client',
      'get after, mean ms: 136 today, and 100 with the other client',
      'get after, p99 ms: 136 today, and 100 with the other client',
      'replay: npm run -s sim -- --against ../old --from 7 --seeds 1 --table',
    ]);
  });

  it.each<[string, Partial<ComparisonPorts>]>([
    ['a small difference', { playToday: gets({ tookMs: 135, failed: 1, bytesBetweenZones: 1_100_000 }) }],
    ['a better client', { playOther: gets({ tookMs: 900, failed: 50 }) }],
    [
      'waiting where the other gives up',
      { playToday: gets({ tookMs: 900 }), playOther: gets({ failed: 50 }) },
    ],
    [
      'more traffic where the other gives up',
      { playToday: gets({ bytesBetweenZones: 2_000_000 }), playOther: gets({ failed: 50 }) },
    ],
    [
      'a difference of only the first six timings',
      { playToday: ({ timing }) => gets({ failed: 7 - timing })() },
    ],
    [
      'a difference that every fifth timing reverses',
      { playToday: ({ timing }) => gets({ tookMs: timing % 5 === 4 ? 10 : 900 })() },
    ],
    [
      'timings that are worse in different figures',
      { playToday: ({ timing }) => gets(timing % 2 === 0 ? { failed: 50 } : { tookMs: 900 })() },
    ],
  ])('does not report %s', async (_, ports) => {
    expect(await compare(ports)).toMatchObject({ played: 1, reported: [], output: '' });
  });

  it.each([
    ['a longer tail', { tailMs: 100 }, 'get after, p99 ms: 200 today, and 100'],
    ['more traffic', { bytesBetweenZones: 1_110_000 }, 'kB between zones: 1110 today, and 1000'],
  ])('reports %s although the mean time hardly differs', async (_, figures, difference) => {
    const { output } = await compare({ playToday: gets(figures) });
    expect(output.split('\n  ').slice(1, -1)).toEqual([`${difference} with the other client`]);
  });

  it('reports a difference that every fourth timing lacks', async () => {
    const playToday: ComparisonPorts['playToday'] = ({ timing }) =>
      gets({ failed: timing % 4 === 3 ? 0 : 9 })();
    expect(await compare({ playToday })).toMatchObject({ reported: [7] });
  });

  it.each(['playToday', 'playOther'])('reports a seed in which %s breaks off', async (port) => {
    const result = await compare({ [port]: () => Promise.resolve(reportOfLostScene('it has crashed')) });
    expect(result).toMatchObject({ reported: [7], output: expect.stringContaining('it has crashed') });
  });

  it('passes an accepted difference, but no other difference of the same seed', async () => {
    const acceptedDifferences = accepting(/, syncs .*: get after, \w+ ms/);
    const slower = await compare({ acceptedDifferences, playToday: gets({ tookMs: 900 }) });
    expect(slower).toMatchObject({ reported: [], accepted: [7] });
    const failing = await compare({ acceptedDifferences, playToday: gets({ tookMs: 900, failed: 9 }) });
    expect(failing).toMatchObject({ reported: [7], accepted: [] });
  });

  it('plays no second timing for an accepted difference', async () => {
    const playToday = jest.fn(gets({ tookMs: 900 }));
    await compare({ acceptedDifferences: accepting(/ ms: /), playToday });
    expect(playToday).toHaveBeenCalledTimes(1);
  });

  it('reports an accepted difference that exceeds its upper bound', async () => {
    const result = await compare({
      acceptedDifferences: accepting(/ ms: /),
      playToday: gets({ tookMs: 901 }),
    });
    expect(result).toMatchObject({ reported: [7], accepted: [] });
  });

  /** Each play takes a second. Seed 2 is equal, and the others are worse, in the order 3, 4, 1. */
  async function compareWithin(seconds: number) {
    const plays: number[] = [];
    const playToday: ComparisonPorts['playToday'] = ({ seed }) => {
      plays.push(seed);
      return gets([{ tookMs: 200 }, {}, { failed: 9 }, { tookMs: 900 }][seed - 1])();
    };
    const elapsedMs = () => plays.length * 1_000;
    return {
      plays,
      ...(await compare({ playToday, elapsedMs }, { seeds: [1, 2, 3, 4], minutes: seconds / 60 })),
    };
  }

  it('plays each seed once, and then replays the largest differences first', async () => {
    const { plays, output, ...summary } = await compareWithin(60);
    expect(plays).toEqual([1, 2, 3, 4, ...[3, 4, 1].flatMap((seed) => Array<number>(10).fill(seed))]);
    expect(summary).toEqual({ played: 4, unplayed: 0, undecided: [], reported: [1, 3, 4], accepted: [] });
    expect(output).not.toContain('skipped');
  });

  it('says which differences it had no time to replay', async () => {
    const { output, ...summary } = await compareWithin(15);
    expect(summary).toMatchObject({ played: 4, reported: [3], undecided: [4, 1] });
    expect(output).toMatch(/^skipped: .* seed 4 .*\n.*mean ms: 900 today.*\n.* --from 4 --seeds 1/m);
  });

  it('says how many seeds it had no time to play', async () => {
    const { output, ...summary } = await compareWithin(3);
    expect(summary).toMatchObject({ played: 3, unplayed: 1, reported: [], undecided: [3, 1] });
    expect(output).toContain('skipped: the time ran out, so 1 of 4 seeds were not played, from seed 4 on');
  });

  it('refuses a folder that is no checkout', async () => {
    await expect(loadClient({ checkout: import.meta.dirname })).rejects.toThrow(
      'name the root of a checkout',
    );
  });

  it('names the regressions that can be planted, if it is given an unknown one', async () => {
    await expect(loadClient({ bug: 'typo' })).rejects.toThrow('expected one of no-hedges, doubled-backoff');
  });
});

it.each([
  ['a kill', /^(killed|failovers)\//],
  ['a rolling restart', /^rolling-restart\//],
  ['a single zone', /\/one-zone\//],
  ['transactions', /transaction of/],
  ['popular keys', /popular keys$/],
  ['popular keys at a gateway', /at a gateway$/],
  ['writes at all beside a killed node', /^(killed|failovers|rolling-restart)\/.*writes at all$/],
])('at least one seed in twenty draws %s', (_, pattern) => {
  const situations = Array.from({ length: 300 }, (_, index) => describeSituation(drawSituation(index + 1)));
  expect(situations.filter((situation) => pattern.test(situation)).length).toBeGreaterThanOrEqual(15);
});

const startGateway = await loadGateway();

describe('in the simulator, beside a killed node', () => {
  const situation: Situation = {
    ...drawSituation(7),
    layout: layouts.zones,
    syncMs: 0,
    valueBytes: 100,
    keyCount: 10,
    rates: [{ call: 'get', perSecond: 5 }],
    hasSmallCalls: false,
    sharedKeys: undefined,
    condition: faultConditions['killed']!,
  };

  type Change = (options: KvClientOptions, ports: KvClientPorts) => [KvClientOptions, KvClientPorts];

  function compareChanged(change: Change) {
    class Changed extends KvClient {
      constructor(addresses: string[], options: KvClientOptions, ports: KvClientPorts) {
        super(addresses, ...change(options, ports));
      }
    }
    return compare({
      playToday: ({ timing }) =>
        playSituation(situation, { timing, Client: Changed as typeof KvClient, startGateway }),
      playOther: ({ timing }) => playSituation(situation, { timing, Client: KvClient, startGateway }),
    });
  }

  it('a client that differs only in its random numbers is not reported', async () => {
    const result = await compareChanged((options, ports) => [
      options,
      { ...ports, random: createSeededRandom(9) },
    ]);
    expect(result).toMatchObject({ played: 1, reported: [] });
  });

  it('a client that reads from all replicas is reported', async () => {
    const { output } = await compareChanged((options, ports) => [{ ...options, consistency: 'all' }, ports]);
    expect(output).toMatch(/get during, mean ms: \d{3,} today, and \d with the other client/);
  });
});
