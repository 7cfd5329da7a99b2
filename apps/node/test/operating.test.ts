/** What the manual promises of health, clocks, disks, backups and Kubernetes, on nodes within this process. */
import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { createMemoryFileSystem, type MemoryFileSystem } from '@kv/testing';

import type { NodeOptions } from '../src/index.js';
import { createInMemoryCluster, type InMemoryCluster, until } from './in-memory-cluster.js';
import { clock } from './virtual-time.js';

const ids = ['a', 'b', 'c'];
const hourMs = 3_600_000;
const quick = { probeIntervalMs: 100, clockSampleIntervalMs: 100, rebuildPauseMs: 100 };
const quickPurging = { ...quick, purgeIntervalMs: 200, purgeDelayMs: 1_500, antiEntropyIntervalMs: 300 };
let cluster: InMemoryCluster;

afterEach(() => cluster.stop());

async function start(some: readonly string[], options: Partial<NodeOptions> = quick): Promise<void> {
  await Promise.all(some.map(async (id) => (await cluster.start(id, options)).serving()));
}

const write = (name: string) =>
  ({ key: Buffer.from(name), consistency: 'quorum', wantPrevious: false }) as const;
const put = (name: string, ttlMs = 0) =>
  cluster.node('a').coordinator.put({ ...write(name), value: Buffer.from('v'), ttlMs });
const get = (name: string, id = 'a') => cluster.node(id).coordinator.get(write(name));
const succeeds = (work: Promise<unknown>) =>
  work.then(
    () => true,
    () => false,
  );

describe('the health service', () => {
  /** What each address has told it last. */
  function recordHealth(): Map<string, boolean> {
    const health = new Map<string, boolean>();
    const transportOf = cluster.network.transport.bind(cluster.network);
    jest.spyOn(cluster.network, 'transport').mockImplementation((address) => {
      const transport = transportOf(address);
      const setServing = (isServing: boolean): void => void health.set(address, isServing);
      return {
        ...transport,
        listen: async (...call) => ({ ...(await transport.listen(...call)), setServing }),
      };
    });
    return health;
  }

  it('says SERVING only when the clock of the node agrees with the others', async () => {
    cluster = createInMemoryCluster(3);
    const health = recordHealth();
    await start(ids);
    await cluster.node('c').stop();
    cluster.setClock('c', hourMs);
    await start(['c']);
    expect(health.get('c:1')).toBe(false);
    cluster.setClock('c', 0);
    await until(() => health.get('c:1') === true);
  });

  it('still says SERVING when the majority is lost, until the node stops', async () => {
    cluster = createInMemoryCluster(3);
    const health = recordHealth();
    await start(ids);
    await until(() => health.get('a:1') === true);
    await Promise.all([cluster.node('b').stop(), cluster.node('c').stop()]);
    await until(() => cluster.node('a').members().filter(({ state }) => state === 'down').length === 2); // prettier-ignore
    await expect(get('key')).rejects.toMatchObject({ code: 'unavailable', required: 2, received: 1 });
    expect(health.get('a:1')).toBe(true);
    await cluster.node('a').stop();
    expect(health.get('a:1')).toBe(false);
  });
});

it('clocks that were all ahead are put right: the status tells the lead, and a time to live is as long as was asked', async () => {
  cluster = createInMemoryCluster(3);
  for (const id of ids) cluster.setClock(id, hourMs);
  await start(ids);
  await put('before');
  for (const id of ids) cluster.setClock(id, 0);
  await until(() => succeeds(put('long', 600_000)));
  const minutes = (ms: number): number => Math.round(ms / 600_000) * 10;
  expect(minutes((await cluster.status('a')).leadMs)).toBe(60);
  expect(minutes(((await get('long')) as { expiresAtMs: number }).expiresAtMs - clock.nowMs())).toBe(70);
  await until(() => succeeds(put('short', 300)));
  await until(() => get('short').then(({ found }) => !found, () => false)); // prettier-ignore
  expect(await get('before')).toMatchObject({ found: true });
});

describe('a frozen disk', () => {
  /** Between `freeze` and `thaw` no write or sync of an open file returns. */
  function freezable(disk: MemoryFileSystem) {
    const gate = { opened: Promise.resolve(), thaw: (): void => undefined };
    const create: MemoryFileSystem['create'] = async (...call) => {
      const file = await disk.create(...call);
      return {
        write: (...write) => gate.opened.then(() => file.write(...write)),
        writev: (...write) => gate.opened.then(() => file.writev(...write)),
        writevAtOnce: () => undefined,
        sync: () => gate.opened.then(() => file.sync()),
        close: () => file.close(),
      };
    };
    return {
      disk: { ...disk, create },
      freeze: () => void (gate.opened = new Promise((resolve) => (gate.thaw = resolve))),
      thaw: () => gate.thaw(),
    };
  }

  it('holds up the writes of a single node, and not its reads or its status', async () => {
    cluster = createInMemoryCluster(1);
    const { disk, freeze, thaw } = freezable(createMemoryFileSystem());
    cluster.putDisk('a', disk);
    await start(['a']);
    await put('before');
    freeze();
    try {
      const request = { ...write('during'), value: Buffer.from('v'), ttlMs: 0 };
      const during = cluster.node('a').coordinator.put(request, { timeoutMs: 200 });
      await expect(during).rejects.toMatchObject({ code: 'timeout' });
      expect(await get('before')).toMatchObject({ found: true });
      expect(await cluster.status('a')).toMatchObject({ serving: true });
    } finally {
      thaw();
    }
    await put('after');
  });
});

it('a damaged view.json prevents the start, and with an empty directory the member has its keys again', async () => {
  cluster = createInMemoryCluster(3);
  await start(ids);
  await put('key');
  await cluster.node('c').stop();
  const disk = cluster.copyDisk('c');
  disk.flip('data/view.json', 200);
  cluster.putDisk('c', disk);
  const refusal = { reason: 'data-directory', message: expect.stringContaining('and an empty directory') };
  await expect(cluster.start('c')).rejects.toMatchObject(refusal);
  cluster.putDisk('c');
  await start(['c']);
  await until(async () => (await cluster.status('c')).keys === 1);
});

it('copies of all directories from one stop give that moment back, and no member is rebuilt', async () => {
  cluster = createInMemoryCluster(3);
  await start(ids);
  await put('before');
  await cluster.stop();
  const backup = ids.map((id) => [id, cluster.copyDisk(id)] as const);
  await start(ids);
  await Promise.all([put('after'), cluster.node('a').coordinator.delete(write('before'))]);
  await cluster.stop();
  for (const [id, disk] of backup) cluster.putDisk(id, disk);
  await start(ids);
  for (const id of ids) {
    expect([await get('before', id), await get('after', id)]).toMatchObject([
      { found: true },
      { found: false },
    ]);
    expect(cluster.node(id).background().rebuild.partitionsRebuilt).toBe(0);
  }
});

describe('purging', () => {
  const blockers = async () => (await cluster.status('a')).purging!.blockers;
  const waitsFor = (reason: string) =>
    until(async () => (await blockers()).some((blocker) => blocker.id === 'c' && blocker.reason === reason));

  it('names a member whose clock is wrong as `no-report`, and goes on once that is put right', async () => {
    cluster = createInMemoryCluster(3);
    await start(ids, quickPurging);
    await cluster.node('c').stop();
    cluster.setClock('c', -hourMs);
    await cluster.start('c', quickPurging);
    await cluster.node('a').coordinator.delete(write('key'));
    await waitsFor('no-report');
    cluster.setClock('c', 0);
    await until(async () => (await cluster.status('a')).tombstones === 0);
  });

  it('goes on without a member that is away when remainders reach a tenth of the memory limit', async () => {
    const memoryBytesMax = 16 * 2 ** 20;
    const remove = (from: number, count: number) =>
      Promise.all(
        Array.from({ length: count }, (_, index) =>
          cluster.node('a').coordinator.delete(write(String(from + index).padEnd(1_000, '.'))),
        ),
      );
    cluster = createInMemoryCluster(3);
    await start(ids, { ...quickPurging, memoryBytesMax });
    await cluster.node('c').stop();
    await remove(0, 1_200);
    await waitsFor('away');
    expect((await cluster.status('a')).purging!.remainderBytes).toBeLessThan(memoryBytesMax / 10);
    await remove(1_200, 600);
    await waitsFor('left-out');
    await until(async () => (await cluster.status('a')).tombstones < 1_800);
  });

  it('shrinks files that exceed both 256 MiB and twice the live data', async () => {
    const mebibyte = 2 ** 20;
    const disk = createMemoryFileSystem({ listOperations: false });
    cluster = createInMemoryCluster(1);
    cluster.putDisk('a', disk);
    await start(['a'], { durability: 'os', memoryBytesMax: 1_024 * mebibyte });
    const value = Buffer.alloc(mebibyte);
    // With less than three times the live data, no other rule asks for a checkpoint.
    for (let index = 0; index < 260; index += 1)
      await cluster.node('a').coordinator.put({ ...write(`${index}`), value, ttlMs: index < 100 ? 0 : 1 });
    await until(() => disk.usedBytes < 200 * mebibyte);
  });
});

it('a StatefulSet grows: new and restarted pods are all given the longer list of peers', async () => {
  cluster = createInMemoryCluster(5);
  const listOf = (names: readonly string[]) => names.map((id) => ({ id, address: `${id}:1` }));
  await start(ids, { ...quick, peers: listOf(ids) });
  await put('key');
  const all = [...ids, 'd', 'e'];
  const longer = { ...quick, peers: listOf(all) };
  // An old pod may be replaced before the first new one has joined, or after.
  await cluster.node('c').stop();
  await start(['c'], longer);
  await start(['d', 'e'], longer);
  for (const id of ['b', 'a']) {
    await cluster.node(id).stop();
    await start([id], longer);
  }
  await until(() => cluster.nodes.every((node) => node.members().filter(({ role }) => !role).length === 5));
  for (const id of all) expect(await get('key', id)).toMatchObject({ found: true });
});
