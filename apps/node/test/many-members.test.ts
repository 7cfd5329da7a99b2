/** A cluster too large for every member to probe every other one in each interval, on virtual time. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import {
  createManualClock,
  createManualTimers,
  createMemoryFileSystem,
  createRecordingLogger,
  createSeededRandom,
} from '@kv/testing';

import { createNode, type Node, type NodeServices } from '../src/index.js';
import { createInMemoryNetwork } from './in-memory-network.js';

const ids = Array.from({ length: 21 }, (_, index) => String.fromCharCode(97 + index));
const peers = ids.map((id) => ({ id, address: `${id}:1` }));
const clock = createManualClock({ nowMs: Date.UTC(2030, 0) });
const timers = createManualTimers(clock);
const network = createInMemoryNetwork();
const nodes = new Map<string, Node>();
const services = new Map<string, NodeServices>();
const disks = new Map(ids.map((id) => [id, createMemoryFileSystem()]));
const aheadMs = new Map<string, number>();
const context = { signal: new AbortController().signal, metadata: new Map<string, string>() };
/** Each probe is recorded as `from>to`. */
let probes: string[] = [];
let starts = 0;

async function start(id: string): Promise<void> {
  const transport = network.transport(`${id}:1`);
  const node = await createNode(
    { id, host: id, peers, dataDirectory: 'data', partitions: 64, probeIntervalAtStartMs: 1_000 },
    {
      timers,
      clock: { monotonicMs: () => clock.monotonicMs(), nowMs: () => clock.nowMs() + (aheadMs.get(id) ?? 0) },
      fileSystem: disks.get(id)!,
      random: createSeededRandom((starts += 1)),
      logger: createRecordingLogger(),
      transport: {
        listen: (endpoint, served) => {
          services.set(id, served);
          return transport.listen(endpoint, served);
        },
        connect: (to) => {
          const connection = transport.connect(to);
          const ping: typeof connection.ping = (...call) => {
            probes.push(`${id}>${to[0]}`);
            return connection.ping(...call);
          };
          return { ...connection, ping };
        },
      },
    },
    { diskReserveBytesMax: 0 },
  );
  nodes.set(id, node);
  await node.serving();
}

async function run<Result>(promise: Promise<Result>): Promise<Result> {
  const state = { isSettled: false };
  const settled = promise.finally(() => (state.isSettled = true));
  while (!state.isSettled) await timers.advanceAsync(50);
  return settled;
}

async function probesWithin(ms: number, from: string): Promise<string[]> {
  probes = [];
  await timers.advanceAsync(ms);
  return probes.filter((probe) => probe.startsWith(from));
}

const missing = (id: string, by = ids): string[] =>
  by.filter((each) => nodes.get(each)!.members()[ids.indexOf(id)]!.state === 'down');

beforeAll(async () => {
  await run(Promise.all(ids.map(start)));
  await timers.advanceAsync(3_000);
});
afterAll(() => run(Promise.all([...nodes.values()].map((node) => node.stop({ drainMs: 0 })))));

describe('a large cluster', () => {
  it('probes two co-owners, five voters and one other member a second at rest, but the proposer probes all', async () => {
    expect((await probesWithin(1_000, 'u')).length).toBeLessThanOrEqual(8);
    expect(await probesWithin(1_000, 'a')).toHaveLength(ids.length - 1);
  });

  it('shows a log that has grown to every voter within a second', async () => {
    const write = { value: Buffer.from('v'), ttlMs: 0, consistency: 'all', wantPrevious: false } as const;
    const { coordinator } = nodes.get('u')!;
    probes = [];
    await run(
      Promise.all(Array.from({ length: 64 }, (_, key) => coordinator.put({ ...write, key: Buffer.of(key) }))),
    );
    await timers.advanceAsync(1_000);
    expect(new Set(probes.filter((probe) => probe.startsWith('u'))).size).toBe(ids.length - 1);
  });

  it('tells at every member who is down, and who is back', async () => {
    const others = ids.filter((id) => id !== 't');
    network.cutOff('t:1');
    await timers.advanceAsync(4_000);
    expect(missing('t')).toEqual(others);
    expect(others.filter((id) => missing(id, ['t']).length === 0)).toEqual([]);
    network.heal('t:1');
    await timers.advanceAsync(3_000);
    expect(missing('t')).toEqual([]);
  });

  it('probes a member from everywhere as soon as it was restarted', async () => {
    await run(nodes.get('s')!.stop({ drainMs: 0 }));
    probes = [];
    const restarted = start('s');
    await timers.advanceAsync(1_500);
    expect(new Set(probes.filter((probe) => probe.endsWith('>s'))).size).toBe(ids.length - 1);
    await run(restarted);
  });

  it('fences at once the few members whose clocks disagree with most', async () => {
    await timers.advanceAsync(2_000);
    for (const id of ids.slice(0, 15)) aheadMs.set(id, 60_000);
    await timers.advanceAsync(3_000);
    const { clock: verdict } = await services.get('u')!.cluster.vitals({}, context);
    expect(verdict).toBe('disagrees');
  });
});
