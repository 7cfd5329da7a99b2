/** A cache takes new keys all the time, while a zone is lost, returns or is replaced. */
import { afterEach, expect, it } from '@jest/globals';
import type { View } from '@kv/membership';
import { ChangeRequest } from '@kv/proto';

import type { NodeOptions } from '../src/index.js';
import { createInMemoryCluster, type InMemoryCluster, until } from './in-memory-cluster.js';
import { sleep } from './virtual-time.js';

const smallBytes = 128 * 1024;
const ids = 'abcdefg';
let cluster: InMemoryCluster;
let peers: NodeOptions['peers'];
let view: View | undefined;
let keys = 0;

afterEach(() => cluster.stop());

/** A zone in upper case stands for a machine with four times the memory. */
function start(id: string, zone: string) {
  const memoryBytesMax = zone === zone.toLowerCase() ? smallBytes : 4 * smallBytes;
  const options = {
    peers,
    zone: zone.toLowerCase(),
    partitions: 8,
    evictPrefixes: ['cache:'],
    memoryBytesMax,
  };
  const observer = id === 'a' ? { adopted: (adopted: View) => void (view = adopted) } : {};
  return cluster.start(id, options, { memoryReserveBytes: memoryBytesMax / 4, observer });
}

async function found(zones: string): Promise<void> {
  cluster = createInMemoryCluster(ids.length);
  peers = zones.split('').map((_, index) => ({ id: ids[index]!, address: `${ids[index]}:1` }));
  await Promise.all(peers.map(({ id }, index) => start(id, zones[index]!)));
  await until(() => view?.next === undefined && view?.members.every(({ zone }) => zone !== '') === true);
  await sleep(3_000);
}

const request = (key: string) =>
  ({ key: Buffer.from(key), consistency: 'quorum', wantPrevious: false }) as const;
const stop = (id: string) => cluster.node(id).stop({ drainMs: 0 });
const put = (key: string, valueBytes: number) =>
  cluster.node('a').coordinator.put({ ...request(key), value: Buffer.alloc(valueBytes) });
const isFound = async (key: string, through: string) =>
  (await cluster.node(through).coordinator.get(request(key))).found;

/** Puts new keys into the cache, and returns how many were refused. */
async function fill({ seconds, perSecond = 8, valueBytes = 600 }: Load): Promise<number> {
  let refused = 0;
  for (let second = 0; second < seconds; second += 1) {
    const puts = Array.from({ length: perSecond }, () => put(`cache:page:${1e8 + keys++}`, valueBytes));
    refused += (await Promise.allSettled(puts)).filter(({ status }) => status === 'rejected').length;
    await sleep(1_000);
  }
  return refused;
}

interface Load {
  readonly seconds: number;
  readonly perSecond?: number;
  readonly valueBytes?: number;
}

async function replace(gone: string, zone: string): Promise<void> {
  const add = { id: 'g', address: 'g:1', zone, weight: 1 };
  await cluster.node('a').change(ChangeRequest.create({ add, remove: [gone] }));
  await start('g', zone);
}

const isReplaced = (gone: string) => view?.members.every(({ id }) => id !== gone);

it.each([
  ['the only node of its zone', 'xxyyz', 'e', { seconds: 100 }],
  [
    'a small node whose reserve the tombstones fill',
    'XYz',
    'c',
    { seconds: 120, perSecond: 40, valueBytes: 10 },
  ],
])('takes puts again after %s has returned, and brings no deleted key back', async (_, zones, id, load) => {
  await found(zones);
  await Promise.all([put('order:kept', 10), put('order:deleted', 10)]);
  await stop(id);
  await cluster.node('a').coordinator.delete(request('order:deleted'));
  await fill(load);
  expect((await cluster.status('a')).purging?.blockers).toMatchObject([{ id, reason: 'left-out' }]);

  await start(id, 'z');
  await fill({ seconds: 50, perSecond: 2 });
  expect(await fill({ seconds: 5, perSecond: 2 })).toBe(0);
  const { damagedPartitions, memoryBytes } = await cluster.status(id);
  expect(damagedPartitions).toEqual([]);
  expect(memoryBytes).toBeGreaterThan(0.6 * smallBytes);
  expect([await isFound('order:kept', id), await isFound('order:deleted', id)]).toEqual([true, false]);
});

it.each([
  ['a node that is alone in its zone', 'xxyyz', 'e', []],
  ['the smallest node, although the others have restarted', 'XYz', 'c', ['a', 'b']],
])('stays within the limit of %s, so its return refuses no put', async (_, zones, id, restarted) => {
  await found(zones);
  await fill({ seconds: 4, perSecond: 60 });
  await stop(id);
  for (const other of restarted) {
    await stop(other);
    await (await start(other, zones[ids.indexOf(other)]!)).serving();
  }
  await fill({ seconds: 40, perSecond: 12 });

  await start(id, 'z');
  for (let second = 0; second < 15; second += 1) {
    expect(await fill({ seconds: 1, perSecond: 12 })).toBe(0);
    expect((await cluster.status(id)).memoryBytes).toBeLessThan(1.25 * smallBytes);
  }
  expect((await cluster.status(id)).damagedPartitions).toEqual([]);
});

it('keeps no more tombstones for an absent node than fit into it, although the others have room', async () => {
  await found('XYz');
  await fill({ seconds: 4, perSecond: 60 });
  await stop('c');
  await fill({ seconds: 40, perSecond: 8 });
  const { purging, memoryBytes } = await cluster.status('a');
  expect(purging?.blockers).toMatchObject([{ id: 'c', reason: 'left-out' }]);
  expect(memoryBytes).toBeLessThan(smallBytes);
});

it('grows beyond the limit of an absent node once that node is removed', async () => {
  await found('XYZw');
  await stop('d');
  await fill({ seconds: 10, perSecond: 60 });
  const before = (await cluster.status('a')).keys;
  await cluster.node('a').change(ChangeRequest.create({ remove: ['d'] }));
  await until(() => isReplaced('d') === true);
  await fill({ seconds: 10, perSecond: 60 });
  const { memoryBytes, keys: after } = await cluster.status('a');
  expect(after).toBeGreaterThan(1.3 * before);
  expect(memoryBytes).toBeGreaterThan(0.6 * 4 * smallBytes);
});

it('evicts nothing for an absent node whose limit was raised before', async () => {
  await found('XYz');
  await stop('c');
  await (await start('c', 'Z')).serving();
  await fill({ seconds: 4, perSecond: 60 });
  await stop('c');
  await sleep(10_000);
  expect((await cluster.status('a')).keys).toBe(240);
});

it('replaces one node of a lost zone without refusing a put, while the other one stays down', async () => {
  await found('xyzxyz');
  await fill({ seconds: 4, perSecond: 60 });
  await Promise.all(['c', 'f'].map(stop));
  await replace('c', 'w');
  expect(await fill({ seconds: 20 })).toBe(0);
  expect(isReplaced('c')).toBe(true);
});

it('replaces the only node of a zone by one of the same size, after a long absence', async () => {
  await found('xxyyz');
  await stop('e');
  await fill({ seconds: 40 });
  await replace('e', 'z');
  expect(await fill({ seconds: 45 })).toBe(0);
  expect(isReplaced('e')).toBe(true);
});

it('refuses a replacement with a far lower memory limit, and evicts nothing for it', async () => {
  await found('XYZ');
  await fill({ seconds: 4, perSecond: 60 });
  await stop('c');
  await expect(replace('c', 'z')).rejects.toThrow(/memory/);
  await sleep(10_000);
  expect((await cluster.status('a')).eviction?.evictedKeys).toBe(0);
});
