/** Background work between members that are 250 ms apart, on links of 100 Mbit/s and on virtual time. */
import { afterEach, describe, expect, it } from '@jest/globals';
import { timestampOf } from '@kv/hlc';
import { ExportRequest } from '@kv/proto';
import { encodeRecord, type StorageEngine } from '@kv/storage';

import type { NodeOptions } from '../src/index.js';
import { localPrincipal } from '../src/security/principal.js';
import { createInMemoryCluster, type InMemoryCluster, until } from './in-memory-cluster.js';
import { clock, sleep } from './virtual-time.js';

const roundTripMs = 250;
const bytesPerMs = 12_500;
const founders = ['a', 'b', 'c'];
const peers = founders.map((id) => ({ id, address: `${id}:1` }));

let cluster: InMemoryCluster;
let partitions: number;
const engines = new Map<string, StorageEngine>();

afterEach(() => cluster.stop());

async function startNode(id: string, options: Partial<NodeOptions> = { peers, partitions }): Promise<void> {
  cluster.network.delay(`${id}:1`, roundTripMs / 2);
  await cluster.start(
    id,
    { antiEntropyIntervalMs: 3_600_000, ...options },
    { observer: { opened: ({ engine }) => void engines.set(id, engine) } },
  );
}

async function startCluster(partitionCount: number): Promise<void> {
  partitions = partitionCount;
  cluster = createInMemoryCluster(4);
  cluster.network.narrow(bytesPerMs * 1_000);
  await Promise.all(founders.map((id) => startNode(id)));
  await Promise.all(cluster.nodes.map((node) => node.serving()));
  await sleep(8_000);
}

function store(ids: readonly string[], { keys, valueBytes }: { keys: number; valueBytes: number }): void {
  const version = { timestamp: timestampOf(clock.nowMs()), node: 65_537 };
  const value = Buffer.alloc(valueBytes);
  for (let index = 0; index < keys; index += 1) {
    const record = encodeRecord({ key: Buffer.from(`key ${index}`), value, version });
    for (const id of ids) engines.get(id)!.apply(record);
  }
}

/** Returns the round trips that the work takes, and the longest queue that a message found in front of it. */
async function costOf(work: () => Promise<void>) {
  const beganAtMs = clock.monotonicMs();
  cluster.network.takeLongestQueueMs();
  await work();
  const queueMs = cluster.network.takeLongestQueueMs();
  return {
    roundTrips: (clock.monotonicMs() - beganAtMs) / roundTripMs,
    queueMs,
    queuedBytes: queueMs * bytesPerMs,
  };
}

async function restartUntilWhole(keys: number): Promise<void> {
  await startNode('c');
  await until(
    () => engines.get('c')!.stats().keys === keys && engines.get('c')!.suspectPartitions.size === 0,
  );
}

async function catchUp(data: { keys: number; valueBytes: number }) {
  await cluster.node('c').stop();
  store(['a', 'b'], data);
  return costOf(() => restartUntilWhole(data.keys));
}

async function rebuild(data: { keys: number; valueBytes: number }) {
  store(founders, data);
  await cluster.node('c').stop();
  cluster.putDisk('c');
  return costOf(() => restartUntilWhole(data.keys));
}

function exportAll(data: { keys: number; valueBytes: number }) {
  store(founders, data);
  const context = { principal: localPrincipal, signal: new AbortController().signal, metadata: new Map() };
  return costOf(async () => {
    let keys = 0;
    for await (const { entries } of cluster.services('c').kv.export(ExportRequest.create(), context))
      keys += entries.length;
    expect(keys).toBe(data.keys);
  });
}

describe('on a long link, small partitions move side by side and leave the link free for clients', () => {
  const data = { keys: 1_003, valueBytes: 1_000 };

  it.each([
    ['a member catches up on missed writes', catchUp, 40],
    ['a member rebuilds a lost disk', rebuild, 40],
    ['an export is read', exportAll, 10],
  ])('%s in 256 partitions within a few round trips', async (_, work, roundTripsMax) => {
    await startCluster(256);
    const { roundTrips, queuedBytes } = await work(data);
    expect(roundTrips).toBeLessThan(roundTripsMax);
    expect(queuedBytes).toBeLessThan(128 * 1024);
  });

  it('a new member gets its share of 256 partitions within 60 round trips', async () => {
    await startCluster(256);
    store(founders, data);
    const { roundTrips } = await costOf(async () => {
      await startNode('d', { peers: undefined, partitions, join: 'a:1' });
      await until(() => engines.get('d')!.stats().keys > 0.7 * data.keys);
    });
    expect(roundTrips).toBeLessThan(60);
  });
});

describe('on a line of 5 Mbit/s, no message queues for as long as two round trips', () => {
  it.each([
    ['a member catches up', catchUp],
    ['a member rebuilds a lost disk', rebuild],
    ['an export is read', exportAll],
  ])('while %s', async (_, work) => {
    await startCluster(256);
    cluster.network.narrow(625_000);
    const { queueMs } = await work({ keys: 1_003, valueBytes: 4_000 });
    expect(queueMs).toBeLessThan(2 * roundTripMs);
  });
});

describe('on a long link, large values queue no more than the usual two pages', () => {
  it.each([
    ['a member catches up', catchUp],
    ['a member rebuilds a lost disk', rebuild],
  ])('while %s', async (_, work) => {
    await startCluster(64);
    const { queuedBytes } = await work({ keys: 128, valueBytes: 100_000 });
    expect(queuedBytes).toBeLessThan(1024 * 1024);
  });
});
