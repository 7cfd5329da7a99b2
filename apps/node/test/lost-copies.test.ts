/** Rule *Lost copies* for lost disks: a partition that may have lost writes is refused until a recovery, and no other one is. */
import { afterEach, describe, expect, it } from '@jest/globals';
import type { KvError } from '@kv/errors';
import { ChangeRequest } from '@kv/proto';

import type { NodeOptions } from '../src/index.js';
import {
  createInMemoryCluster,
  type InMemoryCluster,
  startInMemoryCluster,
  until,
} from './in-memory-cluster.js';
import { sleep } from './virtual-time.js';

const keys = Array.from({ length: 100 }, (_, index) => `key ${index}`);

let cluster: InMemoryCluster;
let options: Partial<NodeOptions>;

afterEach(() => cluster.stop());

const ids = () => cluster.nodes.map(({ id }) => id);
const start = (some: Iterable<string>) => Promise.all([...some].map((id) => cluster.start(id, options)));
const stop = (some: Iterable<string>) =>
  Promise.all([...some].map((id) => cluster.node(id).stop({ drainMs: 0 })));
const isRebuilt = (id: string) =>
  cluster.node(id).isServing() && cluster.node(id).suspectPartitions().size === 0;
const refusedAt = async (id: string) => (await cluster.status(id)).refused?.partitions ?? [];
const hasEverRefused = () =>
  ids().some((id) => cluster.logger(id).messages('warn').join().includes('keys are refused'));

async function putAll(consistency: 'quorum' | 'all' = 'all', id = 'a') {
  const { coordinator } = cluster.node(id);
  for (const key of keys.map((each) => Buffer.from(each)))
    await coordinator.put({ key, value: key, consistency, wantPrevious: false });
}

async function fill(count: number, more: Partial<NodeOptions> = {}) {
  options = more;
  cluster = await startInMemoryCluster(count, options);
  await putAll();
}

/** Returns the different results of reading every key: `right`, `absent`, or the code of an error. */
async function readAll(id = 'a') {
  const results = keys.map((key) =>
    cluster
      .node(id)
      .coordinator.get({ key: Buffer.from(key), consistency: 'quorum' })
      .then(
        ({ found }) => (found ? 'right' : 'absent'),
        (error: unknown) => (error as KvError).code,
      ),
  );
  return [...new Set(await Promise.all(results))].sort();
}

async function wipe(some: Iterable<string>) {
  await stop(some);
  for (const id of some) cluster.putDisk(id);
}

async function replaceDisks(some: Iterable<string>) {
  await wipe(some);
  await start(some);
  await sleep(5_000);
}

async function recover() {
  const plan = await cluster.node('a').change(ChangeRequest.create({ recover: true }));
  await until(async () => (await cluster.describe('a')).epoch > plan.epoch);
  await sleep(2_000);
  return plan;
}

async function placement() {
  const { members, replicationFactor, partitions } = await cluster.describe('a');
  return { ids: members.map(({ id }) => id), replicationFactor, partitions };
}

async function replicaSets() {
  const { partitions } = await cluster.describe('a');
  return partitions.map(({ members }) => members.map((number) => ids().toSorted()[number - 1]!));
}

describe('two disks of three that are lost at once', () => {
  it('refuse every key across restarts, until a recovery keeps the members and the third copy', async () => {
    await fill(3);
    const before = await placement();
    await replaceDisks('ab');
    for (const id of ids()) expect(await readAll(id)).toEqual(['corrupt']);
    await stop('abc');
    await start('abc');
    await sleep(5_000);
    expect(await readAll()).toEqual(['corrupt']);

    expect(await recover()).toMatchObject({ lost: [], partitionsLost: 0, partitionsDamaged: 32 });
    expect([await readAll(), await placement()]).toEqual([['right'], before]);
    await replaceDisks('c');
    expect(await readAll()).toEqual(['right']);
  });

  it('are refused if they start before the node that remembers them', async () => {
    await fill(3);
    await stop('c');
    await replaceDisks('ab');
    await start('c');
    await sleep(5_000);
    expect(await readAll()).toEqual(['corrupt']);
  });

  it('are refused if one of them is lost once more before it has met the node that remembers it', async () => {
    await fill(3);
    await stop('c');
    await replaceDisks('ab');
    await replaceDisks('a');
    await start('c');
    await sleep(5_000);
    expect(await readAll()).toEqual(['corrupt']);
  });

  it('are refused if one of them is lost once more meanwhile', async () => {
    await fill(3);
    await replaceDisks('ab');
    await replaceDisks('a');
    expect(await readAll()).toEqual(['corrupt']);
  });

  it('are refused after the members have changed', async () => {
    await fill(4);
    await cluster.node('a').change(ChangeRequest.create({ remove: ['d'] }));
    await cluster.node('d').dismissed();
    await replaceDisks('ab');
    expect(await readAll()).toEqual(['corrupt']);
    await recover();
    expect(await readAll()).toEqual(['right']);
  });

  it('serve the third copy by themselves with acceptDataLoss', async () => {
    await fill(3, { acceptDataLoss: true });
    await replaceDisks('ab');
    expect([await readAll(), hasEverRefused()]).toEqual([['right'], false]);
  });
});

describe('old copies of disks', () => {
  /** Copies the disks of running nodes, and writes every key once more. Returns a function that puts the copies back. */
  async function snapshot(some: string) {
    const copies = new Map(Array.from(some, (id) => [id, cluster.copyDisk(id)]));
    await putAll();
    await sleep(2_000);
    return async (restored = some) => {
      await stop(restored);
      for (const id of restored) cluster.putDisk(id, copies.get(id));
      await start(restored);
    };
  }

  it('refuse every key across restarts if two of three are restored, until a recovery', async () => {
    await fill(3);
    const restore = await snapshot('ab');
    await restore();
    await sleep(5_000);
    for (const id of ids()) expect(await readAll(id)).toEqual(['corrupt']);
    await stop('abc');
    await start('abc');
    await sleep(5_000);
    expect(await readAll()).toEqual(['corrupt']);

    expect(await recover()).toMatchObject({ lost: [], partitionsLost: 0, partitionsDamaged: 32 });
    expect(await readAll()).toEqual(['right']);
    await replaceDisks('c');
    expect(await readAll()).toEqual(['right']);
  });

  it('are refused at durability interval, where they look like a power cut, across restarts', async () => {
    await fill(3, { durability: 'interval' });
    const restore = await snapshot('ab');
    await stop('c');
    await restore();
    await stop('ab');
    await start('abc');
    await sleep(5_000);
    for (const id of ids()) expect(await readAll(id)).toEqual(['corrupt']);
  });

  it('are refused once the node that remembers them returns', async () => {
    await fill(3);
    const restore = await snapshot('ab');
    await stop('c');
    await restore();
    await sleep(5_000);
    await putAll('quorum');
    await start('c');
    await sleep(5_000);
    expect(await readAll()).toEqual(['corrupt']);
  });

  it('are refused beside an empty disk', async () => {
    await fill(3);
    const restore = await snapshot('a');
    await wipe('b');
    await restore();
    await start('b');
    await sleep(5_000);
    expect(await readAll()).toEqual(['corrupt']);
  });

  it.each([4, 5])('are refused if an empty disk has merged from them, with %i members', async (count) => {
    await fill(count, { partitions: 8 });
    const owners = (await replicaSets())[0] as [string, string, string];
    const [emptied, old, witness] = owners;
    const bystanders = ids().filter((id) => !owners.includes(id));
    await stop(bystanders);
    const copy = cluster.copyDisk(old);
    await putAll('quorum', emptied).catch(() => undefined);
    await sleep(8_000);
    await stop(owners);
    cluster.putDisk(emptied);
    cluster.putDisk(old, copy);
    await start([emptied, old, ...bystanders]);
    await sleep(6_000);
    await start(witness);
    await sleep(5_000);
    expect(await refusedAt(emptied)).toContain(0);
  });

  it('are noticed if they lack a single write', async () => {
    await fill(3);
    await sleep(2_000);
    const copies = ['a', 'b'].map((id) => [id, cluster.copyDisk(id)] as const);
    const key = Buffer.from(keys[0]!);
    await cluster.node('c').coordinator.delete({ key, consistency: 'all', wantPrevious: false });
    await sleep(2_000);
    await stop('ab');
    for (const [id, copy] of copies) cluster.putDisk(id, copy);
    await start('ab');
    await sleep(5_000);
    expect(await readAll()).toEqual(['corrupt']);
  });

  it('keep their records in a recovery, even as the only replica', async () => {
    await fill(3, { replicationFactor: 1 });
    const restore = await snapshot('b');
    await restore();
    await sleep(5_000);
    expect(await readAll()).toEqual(['corrupt', 'right']);
    expect(await recover()).toMatchObject({ lost: [], partitionsLost: 0 });
    expect(await readAll()).toEqual(['right']);
  });

  it('are served by themselves with acceptDataLoss', async () => {
    await fill(3, { acceptDataLoss: true });
    const restore = await snapshot('ab');
    await restore();
    await sleep(5_000);
    expect([await readAll(), hasEverRefused()]).toEqual([['right'], false]);
  });

  it('need no recovery if each is restored as soon as the one before it is rebuilt', async () => {
    await fill(3);
    const restore = await snapshot('abc');
    for (const id of 'abc') {
      await restore(id);
      await until(() => isRebuilt(id));
    }
    expect([await readAll(), hasEverRefused()]).toEqual([['right'], false]);
  });

  it('need no recovery if all were copied while all nodes were stopped', async () => {
    await fill(3);
    await stop('abc');
    const copies = ids().map((id) => [id, cluster.copyDisk(id)] as const);
    await start('abc');
    await until(() => ids().every(isRebuilt));
    await putAll();
    await sleep(2_000);
    await stop('abc');
    for (const [id, copy] of copies) cluster.putDisk(id, copy);
    await start('abc');
    await sleep(5_000);
    expect([await readAll(), hasEverRefused()]).toEqual([['right'], false]);
  });
});

describe('a recovery of refused partitions', () => {
  it('keeps the records that an emptied node had merged from a disk that was lost later', async () => {
    // Five members admit an emptied node while one is down, so it merges from one owner and waits for the other.
    options = { antiEntropyIntervalMs: 3_600_000 };
    cluster = await startInMemoryCluster(5, options);
    const [emptied, lost, behind] = (await replicaSets())[0] as [string, string, string];
    await stop(behind);
    await putAll('quorum', emptied);
    await replaceDisks(emptied);
    await stop(emptied);
    await wipe(lost);
    await start([emptied, lost, behind]);
    await sleep(5_000);
    expect(await readAll()).toEqual(['corrupt', 'right']);
    await recover();
    for (const id of ids()) expect(await readAll(id)).toEqual(['right']);
  });

  it('keeps the records that an emptied node had copied before its admission', async () => {
    await fill(3);
    await stop('c');
    const key = Buffer.from('on two disks');
    await cluster.node('a').coordinator.put({ key, value: key, consistency: 'quorum', wantPrevious: false });
    await replaceDisks('a');
    await replaceDisks('b');
    await start('c');
    await sleep(5_000);
    await recover();
    const { found } = await cluster.node('c').coordinator.get({ key, consistency: 'quorum' });
    expect(found).toBe(true);
  });

  it('keeps a member that is down, if its partitions do without it', async () => {
    await fill(6);
    const before = await placement();
    const sets = await replicaSets();
    const pair = sets.find((owners) => owners.includes('a'))!.slice(0, 2);
    const sharing = sets.filter((owners) => owners.some((id) => pair.includes(id))).flat();
    const away = before.ids.find((id) => !sharing.includes(id))!;
    await replaceDisks(pair);
    await stop(away);
    await sleep(5_000);
    expect(await readAll()).toEqual(['corrupt', 'right']);

    expect(await recover()).toMatchObject({ lost: [], loweredFactor: 0 });
    await start(away);
    await until(() => isRebuilt(away));
    expect([await readAll(away), await placement()]).toEqual([['right'], before]);
  });
});

describe('an only replica of founders that loses its disk', () => {
  it('refuses its keys, until a recovery gives them up', async () => {
    await fill(3, { replicationFactor: 1 });
    const before = await placement();
    await replaceDisks('b');
    const refused = await refusedAt('b');
    expect(await readAll()).toEqual(['corrupt', 'right']);
    expect(await recover()).toMatchObject({ lost: [], lostPartitions: refused.toSorted((x, y) => x - y) });
    expect([await readAll(), await placement()]).toEqual([['absent', 'right'], before]);
  });

  it('serves its keys as absent with acceptDataLoss', async () => {
    await fill(3, { replicationFactor: 1, acceptDataLoss: true });
    await replaceDisks('b');
    expect([await readAll(), hasEverRefused()]).toEqual([['absent', 'right'], false]);
  });
});

describe('nothing is refused', () => {
  it.each([1, 3])('if founders with %i copies are emptied before the last one starts', async (factor) => {
    options = { replicationFactor: factor };
    cluster = createInMemoryCluster(3);
    await start('ab');
    await sleep(5_000);
    await replaceDisks('a');
    await wipe('b');
    await start('c');
    await sleep(5_000);
    await start('b');
    await until(() => ids().every(isRebuilt));
    await putAll();
    expect([await readAll(), hasEverRefused()]).toEqual([['right'], false]);
  });

  it('if each disk is replaced as soon as the one before it is rebuilt', async () => {
    await fill(3);
    for (const id of 'abcab') {
      await wipe(id);
      await start(id);
      await until(() => isRebuilt(id));
    }
    expect([await readAll(), hasEverRefused()]).toEqual([['right'], false]);
  });

  it.each([300, 4_000])('if a source restarts, and dies after %i ms, once it has been merged', async (ms) => {
    await fill(3);
    await stop('c');
    await replaceDisks('a');
    await stop('b');
    await start('b');
    await sleep(ms);
    await stop('b');
    await start('c');
    await sleep(5_000);
    expect([await readAll(), hasEverRefused()]).toEqual([['right'], false]);
  });

  it('if two of five copies are lost at once', async () => {
    await fill(5, { replicationFactor: 5 });
    await replaceDisks('ab');
    expect([await readAll(), hasEverRefused()]).toEqual([['right'], false]);
  });

  it('if an only replica has lost its memory of the other members', async () => {
    await fill(3, { replicationFactor: 1 });
    await stop('b');
    await cluster.disk('b').remove(
      cluster
        .disk('b')
        .paths()
        .find((path) => path.endsWith('members.json'))!,
    );
    await start('b');
    await sleep(5_000);
    expect([await readAll(), hasEverRefused()]).toEqual([['right'], false]);
  });
});
