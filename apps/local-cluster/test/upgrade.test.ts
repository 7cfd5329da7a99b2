import { join } from 'node:path';

import { beforeAll, describe, expect, it, jest } from '@jest/globals';
import type { KvClient } from '@kv/client';
import { open } from '@kv/storage';

import { createLocalNode } from '../src/index.js';
import { eventually } from './eventually.js';
import { inFlight, range } from './in-flight.js';
import { loadReleased, type Released } from './released.js';
import { createStage } from './stage.js';

// The first run builds the released version.
jest.setTimeout(600_000);

const stage = createStage();
let released: Released;

beforeAll(async () => {
  released = await loadReleased();
});

/** Three nodes of the released version, which end with the test. */
async function releasedCluster(dataDirectory?: string) {
  const cluster = await released.cluster.startLocalCluster({
    dataDirectory: dataDirectory ?? (await stage.directory()),
    basePort: 0,
  });
  stage.atEnd(() => Promise.all(cluster.nodes.map((node) => node.kill())));
  return cluster;
}

function releasedClient(endpoints: readonly string[]): KvClient {
  const client = new released.client.KvClient([...endpoints], { timeoutMs: 20_000 });
  stage.atEnd(() => client.close());
  return client;
}

/** Every operation, one at a time and many at once: clients send them in different ways. */
async function useEverything(client: KvClient, prefix: string, members = 3): Promise<void> {
  for (const width of [1, 100]) {
    const keys = range(300).map((index) => `${prefix}/${width}/${index}`);
    await inFlight(width, keys, (key) => client.put(key, 'first', { ttlMs: 3_600_000 }));
    const results = await inFlight(width, keys, (key) => client.put(key, `of ${key}`));
    // Where a try was repeated, what it replaced is `unknown`, a symbol of each version's own.
    for (const { previous } of results)
      expect(typeof previous === 'symbol' ? 'first' : previous).toBe('first');
    expect(await inFlight(width, keys, (key) => client.get(key))).toEqual(keys.map((key) => `of ${key}`));
    const [deleted, ...kept] = keys;
    expect((await client.delete(deleted!)).previous).toBe(`of ${deleted}`);
    expect(await client.get(deleted!)).toBeUndefined();
    const scanned = [];
    for await (const { key } of client.scan({ prefix: `${prefix}/${width}/` })) scanned.push(key);
    expect(scanned.sort()).toEqual(kept.sort());
  }
  for (const consistency of ['one', 'quorum', 'all', 'linearizable'] as const) {
    await client.put(`${prefix}/${consistency}`, consistency, { consistency });
    expect(await client.get(`${prefix}/${consistency}`, { consistency })).toBe(consistency);
  }
  expect((await client.describe()).members).toHaveLength(members);
}

async function keysOf(client: KvClient, prefix: string): Promise<string[]> {
  const keys = [];
  for await (const key of client.keys({ prefix })) keys.push(key);
  return keys;
}

describe('beside the released version', () => {
  it('its clients use the nodes of today', async () => {
    const { endpoints } = await stage.cluster();
    await useEverything(releasedClient(endpoints), 'released client');
  });

  it('clients of today use its nodes', async () => {
    const { endpoints } = await releasedCluster();
    const client = stage.client(endpoints);
    await useEverything(client, 'client of today');
    // What those nodes do not know is refused by what it needs.
    const needed = { code: 'unimplemented', message: expect.stringContaining('newer release') };
    await expect(keysOf(client, '')).rejects.toMatchObject(needed);
    await expect(client.touch('key')).rejects.toMatchObject(needed);
  });

  it('a cluster is upgraded node by node under load, and grows: nothing is refused, nothing lost', async () => {
    const old = await releasedCluster();
    const clients = [releasedClient(old.endpoints), stage.client(old.endpoints)];
    const acknowledged = new Map<string, string>();
    const load = { isOver: false };
    const writers = clients.flatMap((client, index) =>
      range(4).map(async (writer) => {
        for (let round = 0; !load.isOver; round += 1) {
          const key = `${index}/${writer}/${round % 50}`;
          await client.put(key, String(round));
          acknowledged.set(key, String(round));
          expect(await client.get(key)).toBe(String(round));
          // What expires meanwhile is left in its old and its new form.
          if (round % 20 === 0) await client.put(`session/${key}`, 's'.repeat(1_000), { ttlMs: 500 });
        }
      }),
    );
    const peers = old.nodes.map(({ id, address }) => `${id}@${address}`).join(',');
    const ordered = range(50).map((index) => `ordered/${String(index).padStart(2, '0')}`);
    await inFlight(10, ordered, (key) => clients[0]!.put(key, key));
    const upgrade = async (): Promise<void> => {
      for (const [index, before] of old.nodes.entries()) {
        await before.stop();
        const { id, port, dataDirectory } = before;
        const after = createLocalNode({ id, port, dataDirectory, arguments: ['--peers', peers] });
        stage.atEnd(() => after.kill());
        after.start();
        await after.waitUntilServing({ timeoutMs: 60_000 });
        // The released client gives up after three attempts: its operations need a node that others reach, too.
        await new Promise((resolve) => setTimeout(resolve, 2_000));
        for (const client of clients) {
          const scanned = [];
          for await (const { key } of client.scan({ prefix: 'ordered/' })) scanned.push(key);
          expect(scanned.sort()).toEqual(ordered);
        }
        // Two nodes that know the order of keys are enough.
        if (index > 0) expect(await keysOf(stage.client([before.address]), 'ordered/')).toEqual(ordered);
      }
      (await stage.node('node4', '--join', old.endpoints[0]!)).start();
      await eventually('node4 owns partitions', async () =>
        (await clients[0]!.describe()).partitions.some((owners) => owners.includes(4)),
      );
      await useEverything(clients[0]!, 'grown', 4);
    };
    await upgrade().finally(() => (load.isOver = true));
    await Promise.all(writers);
    expect(acknowledged.size).toBeGreaterThan(100);
    // The last session's life, and the drift that clocks may have.
    await new Promise((resolve) => setTimeout(resolve, 1_500));
    for (const client of clients) {
      for (const [key, value] of acknowledged) {
        expect(await client.get(key)).toBe(value);
        expect(await client.get(`session/${key}`)).toBeUndefined();
      }
    }
  });

  it('directories of its embedded store open whole', async () => {
    const directory = join(await stage.directory(), 'store');
    const before = await released.storage.open(directory, { valueEncoding: 'json' });
    for (const index of range(1_000)) void before.put(`key${index}`, { index });
    await before.snapshot();
    await before.delete('key0');
    await before.put('last', { index: -1 }, { ttlMs: 3_600_000 });
    await before.close();
    const after = await open(directory, { valueEncoding: 'json' });
    expect([...after.keys()]).toHaveLength(1_000);
    expect(after.get('key999')).toEqual({ index: 999 });
    expect(after.get('key0')).toBeUndefined();
    expect(after.get('last')).toEqual({ index: -1 });
    await after.close();
  });
});
