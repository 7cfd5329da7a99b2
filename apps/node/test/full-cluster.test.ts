import { afterEach, describe, expect, it } from '@jest/globals';
import { hasCode } from '@kv/errors';
import { encodeRecord, type StorageEngine } from '@kv/storage';

import type { NodeOptions, OpenedEvent } from '../src/index.js';
import { createInMemoryCluster, type InMemoryCluster, until } from './in-memory-cluster.js';

const founders = ['a', 'b', 'c'];
const peers = founders.map((id) => ({ id, address: `${id}:1` }));
const quick = {
  peers,
  probeIntervalMs: 100,
  probeIntervalAtStartMs: 20,
  rebuildPauseMs: 50,
  antiEntropyIntervalMs: 600_000,
};
const small = { memoryBytesMax: 1_000_000 };
const memoryReserveBytes = 4_000_000;
const value = Buffer.alloc(20_000, 'v');
const opened = new Map<string, OpenedEvent>();
let cluster: InMemoryCluster;

afterEach(() => cluster.stop());

const engineOf = (id: string): StorageEngine => opened.get(id)!.engine;
const start = (id: string, options: Partial<NodeOptions> = {}) =>
  cluster.start(
    id,
    { ...quick, ...options },
    { memoryReserveBytes, observer: { opened: (event) => void opened.set(id, event) } },
  );
const write = (key: string) =>
  ({ key: Buffer.from(key), consistency: 'quorum', wantPrevious: false }) as const;
const put = (id: string, key: string) => cluster.node(id).coordinator.put({ ...write(key), value, ttlMs: 0 });
const remove = (id: string, key: string) => cluster.node(id).coordinator.delete(write(key));
const get = (id: string, key: string) =>
  cluster.node(id).coordinator.get({ key: Buffer.from(key), consistency: 'quorum' });
const isTaken = (id: string, key: string) =>
  put(id, key).then(
    () => true,
    (error: unknown) => {
      if (hasCode(error, 'memory-full') || hasCode(error, 'disk-full')) return false;
      throw error;
    },
  );
const commit = (keys: readonly string[], written?: Buffer) =>
  new Promise((resolve, reject) => {
    const writes = keys.map((key) => ({ key: Buffer.from(key), value: written, ttlMs: 0 }));
    cluster.node('a').coordinator.submit.commit({ checks: [], writes }, {}, { resolve, reject });
  });

async function found(...options: Partial<NodeOptions>[]): Promise<void> {
  cluster = createInMemoryCluster(4);
  const nodes = await Promise.all(founders.map((id, index) => start(id, options[index])));
  await Promise.all(nodes.map((node) => node.serving()));
}

/** Fills each founder with writes that reached no other. @returns their keys */
function fillApart(): string[] {
  const keys: string[] = [];
  for (const id of founders) {
    const { engine, hlc } = opened.get(id)!;
    for (;;) {
      const key = `${id}${keys.length}`;
      const version = { timestamp: hlc.now(), node: 1 };
      if (engine.apply(encodeRecord({ key: Buffer.from(key), value, version })).kindAt(0) !== 'stored') break;
      keys.push(key);
    }
  }
  return keys;
}

async function grow(): Promise<void> {
  await start('d', { peers: undefined, join: 'a:1' });
  const isDone = (id: string) => {
    const members = cluster.node(id).members();
    return (
      members.length === 4 &&
      members.every(({ role, partitionsLeft }) => role === undefined && partitionsLeft === undefined)
    );
  };
  await until(() => [...founders, 'd'].every(isDone));
  expect(engineOf('d').stats().keys).toBeGreaterThan(0);
}

describe('a cluster whose owners filled their memory with different writes', () => {
  it('shows that it is full, reads every key with a node down, and takes puts again after deletes', async () => {
    await found(small, small, small);
    const keys = fillApart().filter((key) => !key.startsWith('c'));
    expect(await isTaken('a', 'refused')).toBe(false);
    expect((await cluster.status('a')).memoryBytes).toBeGreaterThanOrEqual(small.memoryBytesMax);
    await cluster.node('c').stop();
    for (const key of keys) expect(await get('a', key)).toMatchObject({ found: true });
    for (const key of keys.slice(10)) await remove('b', key);
    await put('a', 'again');
  });

  it('sets expiries and commits deletes, and says why it refuses a commit that adds data', async () => {
    await found(small, small, small);
    const keys = Array.from({ length: 10 }, (_, index) => `shared${index}`);
    for (const key of keys) await put('a', key);
    await until(() => founders.every((id) => engineOf(id).stats().keys === keys.length));
    fillApart();
    await expect(commit([...keys, 'new'], value)).rejects.toMatchObject({
      code: 'memory-full',
      message: "a replica's memory is full; nothing was written",
    });
    const touch = { key: Buffer.from('shared0'), update: { kind: 'touch', ttlMs: 60_000 } } as const;
    expect((await cluster.node('a').coordinator.update(touch)).after).toBeDefined();
    expect(await commit([...keys, 'absent'])).toMatchObject({ applied: true });
    await until(() => isTaken('a', 'again'));
  });

  it('grows, also after a restart with a lower limit', async () => {
    await found(small, small, small);
    fillApart();
    await cluster.node('b').stop();
    await (await start('b', { memoryBytesMax: 100_000 })).serving();
    await grow();
  });
});

describe('clients that keep trying', () => {
  const keys = Array.from({ length: 400 }, (_, index) => `k${index}`);

  /** Waits until each member has probed the others twice, so that one answer is newer than this call. */
  async function probed(): Promise<void> {
    const before = cluster.network.delivered.get('Ping') ?? 0;
    await until(() => cluster.network.delivered.get('Ping')! > before + 18);
  }

  it('do not fill the one owner that has room with puts that the others refuse', async () => {
    await found({}, small, small);
    await probed();
    for (const key of keys) await isTaken('a', key);
    expect(engineOf('a').stats().memoryUsedBytes).toBeLessThan(1.5 * small.memoryBytesMax);
    await cluster.node('c').stop();
    for (const key of keys) await get('a', key);
  });

  it('go on while one owner is full, but not beyond what its reserve can make up for', async () => {
    await found({}, {}, small);
    await probed();
    const taken: string[] = [];
    for (const key of keys) if (await isTaken('a', key)) taken.push(key);
    expect(taken.length).toBeGreaterThan(engineOf('c').stats().keys + 20);
    await cluster.node('b').stop();
    for (const key of taken) expect(await get('a', key)).toMatchObject({ found: true });
  });
});

describe('a cluster whose disks are full', () => {
  const keys = Array.from({ length: 60 }, (_, index) => `k${index}`);

  async function fillDisks(): Promise<void> {
    await found();
    for (const key of keys) await put('a', key);
    for (const id of founders) {
      const disk = cluster.disk(id);
      await until(() => disk.paths().includes('data/reserve-7') && disk.usedBytes > 3_100_000);
      disk.capacityBytes = disk.usedBytes;
    }
    await until(async () => !(await isTaken('a', 'one more')));
  }

  it('says so, reads and deletes, and takes puts again once the deletes have made room', async () => {
    await fillDisks();
    expect(await cluster.status('a')).toMatchObject({ diskFull: true });
    await expect(put('b', 'refused')).rejects.toMatchObject({ code: 'disk-full' });
    await expect(commit(keys.slice(0, 2))).rejects.toMatchObject({
      code: 'disk-full',
      message: "a replica's disk is full; nothing was written",
    });
    for (const key of keys) expect(await get('b', key)).toMatchObject({ found: true });
    for (const key of keys.slice(20)) await remove('c', key);
    await until(() => isTaken('a', 'again'));
  });

  it('restarts a node, and grows', async () => {
    await fillDisks();
    await cluster.node('b').stop();
    cluster.disk('b').capacityBytes = cluster.disk('b').usedBytes;
    await (await start('b')).serving();
    await grow();
    for (const key of keys) expect(await get('d', key)).toMatchObject({ found: true });
    await until(() => founders.every((id) => engineOf(id).stats().keys < keys.length));
  });
});
