import { describe, expect, it } from '@jest/globals';
import { KvClient, type KvClientOptions, type KvClientPorts } from '@kv/client';
import { createSeededRandom } from '@kv/testing';

import { faultConditions } from '../scenes/fault-conditions.js';
import { reportOfLostScene, rowsOf, type Sample, type SceneReport } from '../scenes/report.js';
import { layouts } from '../scenes/scenes.js';
import { loadClient } from './load-client.adapter.js';
import { playSituation } from './play-situation.js';
import { type ComparisonCommand, type ComparisonPorts, runComparison } from './run-comparison.js';
import { describeSituation, drawSituation, type Situation } from './situation.js';

async function compare(ports: Partial<ComparisonPorts>, command: Partial<ComparisonCommand> = {}) {
  let output = '';
  const summary = await runComparison(
    { against: '../old', seeds: [7], table: false, minutes: 0, workers: 1, ...command },
    {
      playToday: gets(),
      playOther: gets(),
      acceptedDifferences: [],
      elapsedMs: () => 0,
      print: (line) => (output += line),
      ...ports,
    },
  );
  return { ...summary, output };
}

/** Plays a hundred gets, of which the first `failed` fail. */
function gets({ tookMs = 100, failed = 0 } = {}): () => Promise<SceneReport> {
  const samples = Array.from({ length: 100 }, (_, index): Sample => {
    return {
      kind: 'get',
      phase: 'after',
      beganAtMs: 0,
      tookMs,
      error: index < failed ? 'timeout' : undefined,
    };
  });
  return () => Promise.resolve({ ...reportOfLostScene(''), defects: [], rows: rowsOf(samples) });
}

describe('a comparison', () => {
  it('prints the situation, both figures and the replay of a seed that is clearly worse', async () => {
    const { reported, output } = await compare({ playToday: gets({ tookMs: 171, failed: 2 }) });
    expect(reported).toEqual([7]);
    expect(output.split('\n  ')).toEqual([
      `seed 7: ${describeSituation(drawSituation(7))}`,
      'get after, % failed: 2 today, and 0 with the other client',
      'get after, mean ms: 171 today, and 100 with the other client',
      'replay: npm run -s sim -- --against ../old --from 7 --seeds 1 --table',
    ]);
  });

  it.each<[string, Partial<ComparisonPorts>]>([
    ['a small difference', { playToday: gets({ tookMs: 170, failed: 1 }) }],
    ['a better client', { playOther: gets({ tookMs: 900, failed: 50 }) }],
    [
      'waiting where the other gives up',
      { playToday: gets({ tookMs: 900 }), playOther: gets({ failed: 50 }) },
    ],
    ['a difference that two timings lack', { playToday: ({ timing }) => gets({ failed: 7 - timing })() }],
    [
      'timings that are worse in different figures',
      { playToday: ({ timing }) => gets(timing % 2 === 0 ? { failed: 50 } : { tookMs: 900 })() },
    ],
  ])('does not report %s', async (_, ports) => {
    expect(await compare(ports)).toMatchObject({ compared: 1, reported: [], output: '' });
  });

  it('reports a difference that only one timing lacks', async () => {
    const playToday: ComparisonPorts['playToday'] = ({ timing }) => gets({ failed: timing === 3 ? 0 : 9 })();
    expect(await compare({ playToday })).toMatchObject({ reported: [7] });
  });

  it.each(['playToday', 'playOther'])('reports a seed in which %s breaks off', async (port) => {
    const result = await compare({ [port]: () => Promise.resolve(reportOfLostScene('it has crashed')) });
    expect(result).toMatchObject({ reported: [7], output: expect.stringContaining('it has crashed') });
  });

  it('passes an accepted difference, but no other difference of the same seed', async () => {
    const acceptedDifferences = [{ pattern: /, syncs .*: get after, mean ms/, reason: '', changelog: '' }];
    const slower = await compare({ acceptedDifferences, playToday: gets({ tookMs: 900 }) });
    expect(slower).toMatchObject({ reported: [], accepted: [7] });
    const failing = await compare({ acceptedDifferences, playToday: gets({ tookMs: 900, failed: 9 }) });
    expect(failing).toMatchObject({ reported: [7], accepted: [] });
  });

  it('starts no seed after its time limit, and counts those that are left', async () => {
    let nowMs = 0;
    const result = await compare({ elapsedMs: () => (nowMs += 25_000) }, { seeds: [1, 2, 3], minutes: 1 });
    expect(result).toMatchObject({ compared: 2, skipped: 1 });
  });

  it('refuses a folder that is no checkout', async () => {
    await expect(loadClient(import.meta.dirname)).rejects.toThrow('name the root of a checkout');
  });
});

describe('in the simulator, beside a killed node', () => {
  const situation: Situation = {
    ...drawSituation(7),
    layout: layouts.zones,
    syncMs: 0,
    valueBytes: 100,
    keyCount: 10,
    rates: [{ call: 'get', perSecond: 5 }],
    hasSmallCalls: false,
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
      playToday: ({ timing }) => playSituation(situation, { timing, Client: Changed as typeof KvClient }),
      playOther: ({ timing }) => playSituation(situation, { timing, Client: KvClient }),
    });
  }

  it('a client that differs only in its random numbers is not reported', async () => {
    const result = await compareChanged((options, ports) => [
      options,
      { ...ports, random: createSeededRandom(9) },
    ]);
    expect(result).toMatchObject({ compared: 1, reported: [] });
  });

  it('a client that reads from all replicas is reported', async () => {
    const { output } = await compareChanged((options, ports) => [{ ...options, consistency: 'all' }, ports]);
    expect(output).toMatch(/get during, mean ms: \d{3,} today, and \d with the other client/);
  });
});
