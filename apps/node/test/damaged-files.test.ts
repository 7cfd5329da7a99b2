/** Rules *Suspects* and *Lost copies* for damaged files: a partition whose copies are all damaged is refused until a recovery. */
import { afterEach, describe, expect, it } from '@jest/globals';
import { ChangeRequest, ConsistencyLevel } from '@kv/proto';
import { hashKey, partitionOfHash } from '@kv/storage';

import type { NodeOptions } from '../src/index.js';
import {
  createInMemoryCluster,
  type InMemoryCluster,
  startInMemoryCluster,
  until,
} from './in-memory-cluster.js';
import { sleep } from './virtual-time.js';

const fast = { rebuildPauseMs: 50, probeIntervalMs: 50 };
const context = { signal: new AbortController().signal, metadata: new Map<string, string>() };
const keys = Array.from({ length: 100 }, (_, index) => `key ${index}`);
const partitionOf = (key: string) => partitionOfHash(hashKey(Buffer.from(key)), 32);
const [beside, elsewhere] = [true, false].map((isSame) =>
  keys.filter((key) => (partitionOf(key) === partitionOf('password')) === isSame),
) as [string[], string[]];
const refusal = { code: 'corrupt', message: expect.stringMatching(/only copy .* is damaged.*kv recover/) };
const noBytes = Buffer.alloc(0);

let cluster: InMemoryCluster;
let options: Partial<NodeOptions>;

afterEach(() => cluster.stop());

const ids = () => cluster.nodes.map(({ id }) => id);
const coordinator = (id = 'a') => cluster.node(id).coordinator;
const put = (key: string, value: string) =>
  coordinator().put({
    key: Buffer.from(key),
    value: Buffer.from(value),
    consistency: 'all',
    wantPrevious: false,
  });

async function get(key: string, id = 'a') {
  const found = await coordinator(id).get({ key: Buffer.from(key), consistency: 'quorum' });
  return found.found ? Buffer.from(found.value).toString() : undefined;
}

async function fill(count: number, more: Partial<NodeOptions> = {}) {
  options = { ...fast, ...more };
  cluster = await startInMemoryCluster(count, options);
  for (const key of keys) await put(key, key);
  await put('password', 'the old one');
  await put('password', 'the new one');
}

/** Stops all nodes, calls `meanwhile`, and waits until they have rebuilt what they can. */
async function restart(meanwhile: () => unknown = () => undefined) {
  await cluster.stop();
  await meanwhile();
  await Promise.all(ids().map(async (id) => (await cluster.start(id, options)).serving()));
  await sleep(1_000);
}

function flipPassword(id: string) {
  const disk = cluster.disk(id);
  for (const path of disk.paths().filter((each) => each.includes('store/log-'))) {
    const at = Buffer.from(disk.contents(path)).indexOf('the new one');
    if (at >= 0) disk.flip(path, 8 * at);
  }
}

const flipEverywhere = () => ids().forEach(flipPassword);

async function remove(id: string, pattern: RegExp) {
  const disk = cluster.disk(id);
  for (const path of disk.paths()) if (pattern.test(path)) await disk.remove(path);
}

const change = (request: Partial<ChangeRequest>) => cluster.node('a').change(ChangeRequest.create(request));

async function recover() {
  const plan = await change({ recover: true });
  await until(async () =>
    (await Promise.all(ids().map((id) => cluster.describe(id)))).every(({ epoch }) => epoch > plan.epoch),
  );
  return plan;
}

const refusedAt = async (id: string) => (await cluster.status(id)).refused?.partitions;

async function readAll(pages: AsyncIterable<unknown>, into: unknown[] = []) {
  for await (const page of pages) into.push(page);
}

describe.each([
  ['a single node', 1, {}],
  ['three nodes with a replication factor of 1', 3, { replicationFactor: 1 }],
  ['all three replicas', 3, {}],
])('a flipped bit on %s', (_, count, factor) => {
  it('refuses one partition across restarts, until a recovery keeps its intact keys', async () => {
    await fill(count, factor);
    await restart(flipEverywhere);
    await restart();
    for (const id of ids()) await expect(get('password', id)).rejects.toMatchObject(refusal);
    await expect(put('password', 'later')).rejects.toMatchObject({ ...refusal, outcome: 'not-applied' });
    for (const key of elsewhere) expect(await get(key)).toBe(key);
    await put(elsewhere[0]!, 'later');

    expect(await recover()).toMatchObject({ lost: [], partitionsLost: 0, partitionsDamaged: 1 });
    await restart();
    expect(beside.length).toBeGreaterThan(0);
    for (const key of beside) expect(await get(key)).toBe(key);
    expect([await get('password'), await get(elsewhere[0]!)]).toEqual(['the old one', 'later']);
  });

  it('fails ranges, scans, exports and watches, so that none takes the keys for deleted', async () => {
    await fill(count, factor);
    await restart(flipEverywhere);
    for (const id of ids()) {
      const all = {
        from: noBytes,
        before: noBytes,
        reverse: false,
        limit: 0,
        consistency: 'quorum',
      } as const;
      await expect(coordinator(id).range(all)).rejects.toMatchObject(refusal);
      const { kv } = cluster.services(id);
      await expect(readAll(coordinator(id).scan({ consistency: 'quorum' }))).rejects.toMatchObject(refusal);
      await expect(
        readAll(kv.export({ prefix: noBytes, consistency: ConsistencyLevel.QUORUM }, context)),
      ).rejects.toMatchObject(refusal);
      const pages: { syncedAtMs: number }[] = [];
      await expect(
        readAll(kv.watch({ prefix: noBytes, key: noBytes }, context), pages),
      ).rejects.toMatchObject(refusal);
      expect(pages.filter(({ syncedAtMs }) => syncedAtMs > 0)).toEqual([]);
    }
  });
});

it('changes of members name the refused partition that stops them, and work after a recovery', async () => {
  await fill(3, { replicationFactor: 1 });
  await restart(flipEverywhere);
  const requests = [{ replicationFactor: 2 }, ...ids().map((id) => ({ remove: [id] }))];
  for (const request of requests.flatMap((each) => [each, { ...each, dryRun: true }])) {
    await expect(change(request)).rejects.toMatchObject({
      code: 'unavailable',
      outcome: 'not-applied',
      message: expect.stringMatching(/because [abc] holds the only copy .* damaged.*kv recover/),
    });
  }
  await recover();
  await change({ replicationFactor: 2 });
});

describe('a single node', () => {
  it("refuses every key if a crash leaves old blocks in the log's end, until a recovery", async () => {
    await fill(1);
    const crashed = cluster.copyDisk('a');
    const log = crashed.paths().findLast((path) => path.includes('store/log-'))!;
    crashed.replace(log, Buffer.concat([crashed.contents(log), Buffer.alloc(4_096, 'an old block')]));
    await restart(() => cluster.putDisk('a', crashed));
    expect(await refusedAt('a')).toHaveLength(32);
    await recover();
    expect(await get('password')).toBe('the new one');
  });

  it('has every key once its missing store replaces the new one', async () => {
    await fill(1);
    const saved = new Map<string, Uint8Array>();
    await restart(() => {
      const disk = cluster.disk('a');
      for (const path of disk.paths()) if (path.includes('store/')) saved.set(path, disk.contents(path));
      return remove('a', /store\//);
    });
    await restart(async () => {
      await remove('a', /store\//);
      for (const [path, bytes] of saved) {
        await (await cluster.disk('a').create(path)).close();
        cluster.disk('a').replace(path, bytes);
      }
    });
    expect([await refusedAt('a'), await get('password')]).toEqual([undefined, 'the new one']);
  });

  it('names the refused partition that keeps a newcomer from taking a second copy', async () => {
    await fill(1, { peers: undefined, advertise: 'a:1' });
    await restart(flipEverywhere);
    await expect(change({ replicationFactor: 2 })).rejects.toThrow('add members first');
    await change({ add: { id: 'b', address: 'b:1', zone: '', weight: 1 } });
    await expect(change({ replicationFactor: 2 })).rejects.toMatchObject({
      code: 'invalid-argument',
      message: expect.stringContaining('because a holds the only copy'),
    });
  });

  it('with a zeroed MANIFEST and no log names the remedy for damage', async () => {
    await fill(1);
    await cluster.stop();
    await remove('a', /store\/log-/);
    const disk = cluster.disk('a');
    disk.replace(
      disk.paths().find((each) => each.endsWith('store/MANIFEST'))!,
      new Uint8Array(300),
    );
    await expect(cluster.start('a', options)).rejects.toThrow(/is damaged.*move the directory/);
  });

  it('with a MANIFEST of a newer release does not start, and gives no advice for damage', async () => {
    await fill(1);
    await cluster.stop();
    const disk = cluster.disk('a');
    const path = disk.paths().find((each) => each.endsWith('store/MANIFEST'))!;
    const text = Buffer.from(disk.contents(path)).toString();
    disk.replace(path, Buffer.from(text.replace(/ \d+/, ' 900')));
    await expect(cluster.start('a', options)).rejects.toThrow(/900.*use the program that wrote it$/);
  });

  it('evicts in its other partitions while one is refused', async () => {
    await fill(1, { evictPrefixes: ['cache:'], memoryBytesMax: 2 * 1024 * 1024 });
    await restart(flipEverywhere);
    for (let index = 0; index < 400; index += 1) {
      if (partitionOf(`cache:${index}`) !== partitionOf('password'))
        await put(`cache:${index}`, 'x'.repeat(10_000));
      await sleep(100);
    }
    expect((await cluster.status('a')).eviction!.evictedKeys).toBeGreaterThan(200);
    expect(await refusedAt('a')).toEqual([partitionOf('password')]);
  });

  it('serves what is left of a damaged partition with acceptDataLoss', async () => {
    await fill(1, { acceptDataLoss: true });
    await restart(flipEverywhere);
    expect([await refusedAt('a'), await get('password')]).toEqual([undefined, 'the old one']);
  });

  it('refuses all partitions if its store is missing', async () => {
    await fill(1);
    await restart(() => remove('a', /store\//));
    await restart();
    expect(await refusedAt('a')).toHaveLength(32);
    await recover();
    expect(await get('password')).toBeUndefined();
  });

  it('refuses nothing after a first start that ended before it had a store', async () => {
    await fill(1);
    await restart(() => remove('a', /store\/|members\.json/));
    expect([await refusedAt('a'), await get('password')]).toEqual([undefined, undefined]);
  });

  it("gets a damaged record back from its standby's copy", async () => {
    cluster = createInMemoryCluster(2);
    const alone = { ...fast, peers: undefined, advertise: 'a:1' };
    await (await cluster.start('a', alone)).serving();
    await put('password', 'the new one');
    await cluster.start('b', { ...fast, peers: undefined, advertise: 'b:1', join: 'a:1' });
    await until(async () => (await cluster.status('b')).keys === 1);
    await cluster.node('a').stop();
    flipPassword('a');
    await (await cluster.start('a', alone)).serving();
    await sleep(1_000);
    await expect(get('password')).rejects.toMatchObject(refusal);
    await recover();
    expect(await get('password')).toBe('the new one');
  });

  it.each(['view.json', 'node.json', 'store/MANIFEST'])(
    'with a damaged %s does not start, and names a remedy that keeps the data',
    async (name) => {
      await fill(1);
      await cluster.stop();
      const disk = cluster.disk('a');
      disk.flip(
        disk.paths().find((path) => path.endsWith(name))!,
        8 * 40,
      );
      await expect(cluster.start('a', options)).rejects.toThrow(
        /is damaged.*move the directory.*kv storage dump/,
      );
    },
  );
});

describe('three replicas', () => {
  async function partitionsInDoubt() {
    const vitals = await Promise.all(ids().map((id) => cluster.services(id).cluster.vitals({}, context)));
    return Math.max(...vitals.map((each) => each.partitionsInDoubt!));
  }

  it('that all lost the same record serve what is left with acceptDataLoss, and say so', async () => {
    await fill(3, { acceptDataLoss: true });
    await restart(flipEverywhere);
    expect([await get('password'), await partitionsInDoubt()]).toEqual(['the old one', 1]);
    expect(ids().flatMap((id) => cluster.logger(id).messages('warn'))).toContainEqual(
      expect.stringContaining('writes may be lost for good'),
    );
  });

  it('of which one is damaged serve no key while another is down', async () => {
    await fill(3);
    await cluster.stop();
    flipPassword('a');
    await Promise.all(['a', 'b'].map((id) => cluster.start(id, options)));
    await sleep(5_000);
    await expect(get(elsewhere[0]!, 'b')).rejects.toMatchObject({ code: 'unavailable' });
    await cluster.start('c', options);
    await until(() => cluster.node('a').suspectPartitions().size === 0);
    expect(await get('password', 'b')).toBe('the new one');
  });

  it('of which two are damaged refuse that partition if the third has lost its disk', async () => {
    await fill(3);
    await restart(() => {
      ['a', 'b'].forEach(flipPassword);
      cluster.putDisk('c');
    });
    await expect(get('password')).rejects.toMatchObject(refusal);
    expect(await get(elsewhere[0]!)).toBe(elsewhere[0]);
  });

  it('of which one is damaged and another has lost its disk are rebuilt from the third', async () => {
    await fill(3);
    await restart(() => {
      flipPassword('a');
      cluster.putDisk('b');
    });
    expect(await get('password')).toBe('the new one');
  });

  it('of which two are damaged report no loss', async () => {
    await fill(3);
    await restart(() => ['a', 'b'].forEach(flipPassword));
    expect([await get('password'), await partitionsInDoubt()]).toEqual(['the new one', 0]);
  });

  it('that all lose their power report no loss', async () => {
    await fill(3, { durability: 'interval' });
    await sleep(1_000);
    const crashed = ids().map((id) => cluster.copyDisk(id));
    await restart(() => ids().forEach((id, index) => cluster.putDisk(id, crashed[index])));
    expect(cluster.logger('a').messages('info')).toContain('partitions rebuilt');
    expect([await get('password'), await partitionsInDoubt()]).toEqual(['the new one', 0]);
  });
});
