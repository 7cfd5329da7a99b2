import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { createLocalReplica } from '@kv/replication';
import { hashKey, type StorageEngine } from '@kv/storage';

import type { NodeComposition } from '../src/index.js';
import { keyOrderKeptMs } from '../src/limits.js';
import { createInMemoryCluster, type InMemoryCluster, until } from './in-memory-cluster.js';
import { clock, sleep } from './virtual-time.js';

let cluster: InMemoryCluster;
let partitions: number;
const engines = new Map<string, StorageEngine>();

afterEach(() => cluster.stop());

function start(id: string, composition: NodeComposition = {}) {
  const observer = { opened: ({ engine }: { engine: StorageEngine }) => void engines.set(id, engine) };
  return cluster.start(id, { partitions }, { ...composition, observer }).then((node) => node.serving());
}

async function startWith(
  keys: number,
  { ids = ['a', 'b', 'c'], composition = {}, ...options }: Setting = {},
) {
  partitions = options.partitions ?? 2;
  cluster = createInMemoryCluster(ids.length);
  await Promise.all(ids.map((id) => start(id, composition)));
  await fill(keys);
}

interface Setting {
  readonly ids?: string[];
  readonly partitions?: number;
  readonly composition?: NodeComposition;
}

const put = (key: string, value: Uint8Array) =>
  cluster
    .node('a')
    .coordinator.put({ key: Buffer.from(key), value, consistency: 'quorum', wantPrevious: false });

async function fill(keys: number) {
  for (let first = 0; first < keys; first += 500)
    await Promise.all(
      Array.from({ length: 500 }, (_, index) => put(`key ${first + index}`, Buffer.from('v'))),
    );
}

const digestsOf = (id: string) =>
  Array.from({ length: partitions }, (_, each) => engines.get(id)!.digest(each)).join();

async function wipe(id: string) {
  await cluster.node(id).stop();
  cluster.putDisk(id);
  await start(id);
}

const caughtUp = (id: string) =>
  until(() => digestsOf(id) === digestsOf('a') && cluster.node(id).suspectPartitions().size === 0);

function list(timeoutMs?: number) {
  const none = new Uint8Array(0);
  const range = { from: none, before: none, reverse: false, limit: 10, consistency: 'quorum' } as const;
  return cluster.node('a').coordinator.range(range, { timeoutMs });
}

describe('data moves in bulk', () => {
  const callsOf = (name: 'get' | 'scanPartition' | 'copyHashes') => {
    const spies = ['a', 'b'].map((id) => jest.spyOn(engines.get(id)!, name));
    return () => spies.reduce((sum, { mock }) => sum + mock.calls.length, 0);
  };

  it('to an empty disk, once, without sorting or reading single keys', async () => {
    await startWith(5_000);
    const calls = [callsOf('copyHashes'), callsOf('get'), callsOf('scanPartition')];
    await wipe('c');
    await caughtUp('c');
    expect(calls.map((count) => count())).toEqual([4, 0, 0]);
    expect(cluster.node('c').background().rebuild.recordsMerged).toBe(5_000);
  });

  it('to a node that has missed an overwrite of most keys', async () => {
    await startWith(1_000);
    await cluster.node('c').stop();
    await fill(1_000);
    const gets = callsOf('get');
    await start('c');
    await caughtUp('c');
    expect(gets()).toBe(0);
  });

  it('also if two values with the same hash overfill a page', async () => {
    await startWith(500);
    const twins = ['twin 9530', 'twin 185599'];
    expect(new Set(twins.map((key) => hashKey(Buffer.from(key)))).size).toBe(1);
    for (const key of twins) await put(key, Buffer.alloc(400_000));
    await wipe('c');
    await caughtUp('c');
    expect((await cluster.status('c')).keys).toBe(502);
  });

  it('with a status that tells the time left, and a line in the log every few seconds', async () => {
    const localReplica: NodeComposition['localReplica'] = (ports) => {
      const replica = createLocalReplica(ports);
      return { ...replica, scanPartition: (page) => sleep(500).then(() => replica.scanPartition(page)) };
    };
    await startWith(4_000, { partitions: 32, composition: { localReplica } });
    await wipe('c');
    await until(async () => ((await cluster.status('c')).merging?.partitionsDone ?? 0) >= 16);
    const { kind, partitionsDone, partitionsLeft, leftMs } = (await cluster.status('c')).merging!;
    const toldAtMs = clock.monotonicMs();
    expect([kind, partitionsDone + partitionsLeft]).toEqual(['rebuild', 32]);
    await caughtUp('c');
    expect(leftMs! / (clock.monotonicMs() - toldAtMs)).toBeCloseTo(1, 0);
    expect((await cluster.status('c')).merging).toBeUndefined();
    expect(
      cluster
        .logger('c')
        .messages('info')
        .filter((line) => line === 'partitions rebuilt'),
    ).toHaveLength(3);
  });
});

describe('a first listing', () => {
  async function startSortingFor(sortMs: number) {
    await startWith(500);
    const sortedAtMs = clock.monotonicMs() + sortMs;
    for (const engine of engines.values()) {
      const read = engine.readRange.bind(engine);
      engine.readRange = async (range, bounds) => {
        await sleep(bounds.waitMsMax!);
        return clock.monotonicMs() < sortedAtMs ? undefined : read(range, bounds);
      };
    }
  }

  it('waits beyond the time-out of a request while the nodes sort', async () => {
    await startSortingFor(20_000);
    expect((await list()).entries).toHaveLength(10);
  });

  it.each([30, 8_000])('with a time-out of %s ms says that the keys are being sorted', async (timeoutMs) => {
    await startSortingFor(20_000);
    await expect(list(timeoutMs)).rejects.toMatchObject({
      code: 'timeout',
      message: expect.stringContaining('the keys are being sorted'),
    });
  });
});

it('a listing gets through more deleted keys than one time-out allows, by empty pages', async () => {
  const localReplica: NodeComposition['localReplica'] = (ports) => {
    const replica = createLocalReplica(ports);
    return { ...replica, readRange: (page) => sleep(400).then(() => replica.readRange(page)) };
  };
  await startWith(0, { ids: ['a'], composition: { localReplica } });
  const { coordinator } = cluster.node('a');
  for (let number = 100; number < 600; number += 1)
    await coordinator.delete({ key: Buffer.from(`${number}`), consistency: 'quorum', wantPrevious: false });
  const { entries, rest } = await list(1_000);
  expect([entries, Buffer.from(rest!.from).toString()]).toEqual([[], '179\0']);
});

describe('a node that starts', () => {
  it.each([
    [
      'sorts its keys if it has listed them this week',
      { lists: true, awayMs: keyOrderKeptMs - 60_000 },
      true,
    ],
    ['does not if that is longer ago', { lists: true, awayMs: 1.1 * keyOrderKeptMs }, false],
    ['does not if it has never listed', { lists: false, awayMs: 0 }, false],
  ])('%s', async (_title, { lists, awayMs }, isSorted) => {
    await startWith(2_000, { ids: ['a'] });
    if (lists) await list();
    await cluster.node('a').stop();
    expect((await cluster.disk('a').list('data')).includes('listed.json')).toBe(lists);
    cluster.setClock('a', awayMs);
    await start('a');
    await sleep(1_000);
    const page = await engines.get('a')!.readRange({}, { recordsMax: 1, bytesMax: 1, isFew: true });
    expect(page !== undefined).toBe(isSorted);
  });
});
