import { expect, it } from '@jest/globals';
import type { KvClient } from '@kv/client';

import { simulateDrawn as simulate, type Surroundings } from '../src/index.js';

const transfer = (kv: KvClient) =>
  kv.transaction(async (tx) => {
    const [a, b] = await Promise.all([tx.get('a'), tx.get('b')]);
    tx.put('a', String(Number(a ?? 0) - 1));
    tx.put('b', String(Number(b ?? 0) + 1));
  });

/** Returns the members, and the place of a home among them. */
async function membersOf(kv: KvClient) {
  const { members, partitions } = await kv.describe();
  return { members, home: partitions[0]![0]! - 1 };
}

/** Repeats each call with short pauses, and returns the longest time that one took. A failure fails the test. */
async function slowestMs({ nowMs, sleep }: Surroundings, forMs: number, calls: (() => Promise<unknown>)[]) {
  const endsAtMs = nowMs() + forMs;
  let slowest = 0;
  const repeat = async (call: () => Promise<unknown>) => {
    while (nowMs() < endsAtMs) {
      const beganAtMs = nowMs();
      await call();
      slowest = Math.max(slowest, nowMs() - beganAtMs);
      await sleep(200);
    }
  };
  await Promise.all(calls.map(repeat));
  return slowest;
}

const everyKind = (kv: KvClient) => [
  () => kv.increment('n'),
  () => kv.put('plain', 'v'),
  () => kv.get('plain'),
  () => transfer(kv),
];

/** Asks all nodes ten times a second, and returns each change of the list of sick ones. */
async function sickOverTime({ client, nowMs, sleep }: Surroundings, forMs: number) {
  const kv = client();
  const { members } = await membersOf(kv);
  const changes = [''];
  const endsAtMs = nowMs() + forMs;
  while (nowMs() < endsAtMs) {
    const statuses = await Promise.all(members.map(({ address }) => kv.status(address)));
    const ids = statuses.flatMap(({ id, sick }) => (sick === true ? [id] : [])).join();
    if (ids !== changes.at(-1)) changes.push(ids);
    await sleep(100);
  }
  return changes.slice(1);
}

const run = (scenario: (surroundings: Surroundings) => Promise<void>, nodes = 3) =>
  simulate({ nodes, seed: 1, scenario });

it.each([
  [3, 150],
  [5, 500],
])('on %d nodes, a home whose syncs take %d ms delays no operation for long', async (size, syncMs) => {
  await run(async (surroundings) => {
    const { client, nodes } = surroundings;
    const kv = client();
    const { home } = await membersOf(kv);
    for (const node of nodes) node.slowDisk(5);
    await slowestMs(surroundings, 500, everyKind(kv));
    nodes[home]!.slowDisk(syncMs);
    expect(await slowestMs(surroundings, 2_500, everyKind(kv))).toBeLessThanOrEqual(2_000);
    expect(await slowestMs(surroundings, 12_000, everyKind(kv))).toBeLessThanOrEqual(100);
  }, size);
});

it.each([[[100, 98, 96]], [[150, 150, 150]], [[120, 120, 900]]])(
  'disks whose syncs take %j ms make no node sick, and each says that it is slow',
  async (delays) => {
    await run(async (surroundings) => {
      const { client, nodes, sleep } = surroundings;
      const kv = client();
      const { members } = await membersOf(kv);
      const changes = sickOverTime(surroundings, 10_000);
      for (const [index, node] of nodes.entries()) node.slowDisk(delays[index]!);
      await sleep(5_000);
      const vitals = await Promise.all(members.map(({ address }) => kv.vitals(address)));
      expect(vitals.map(({ isDiskSlow }) => isDiskSlow)).toEqual(delays.map((ms) => ms >= 100));
      for (const node of nodes) node.slowDisk(0);
      expect(await changes).toEqual([]);
    });
  },
);

it('default time-outs and locks hold while all disks sync within 50 ms', async () => {
  await run(async (surroundings) => {
    const { client, nodes } = surroundings;
    const [kv, rival] = [client(), client()];
    const lock = await kv.lock('lock');
    for (const node of nodes) node.slowDisk(50);
    const calls = [...everyKind(kv), () => rival.increment('n')];
    expect(await slowestMs(surroundings, 15_000, calls)).toBeLessThanOrEqual(1_000);
    expect(lock.signal.aborted).toBe(false);
  }, 5);
});

it('a disk that is slow now and then makes its node sick once, and well again after it has stayed fast', async () => {
  await run(async (surroundings) => {
    const { client, nodes, sleep } = surroundings;
    const { members, home } = await membersOf(client());
    const changes = sickOverTime(surroundings, 36_000);
    for (let spell = 0; spell < 4; spell += 1) {
      nodes[home]!.slowDisk(300);
      await sleep(2_000);
      nodes[home]!.slowDisk(0);
      await sleep(5_000);
    }
    expect(await changes).toEqual([members[home]!.id, '']);
  });
});

it('clients that only read do not wait for the slow disk, even for keys that were just written', async () => {
  await run(async (surroundings) => {
    const { client, nodes } = surroundings;
    const writer = client();
    const { members, home } = await membersOf(writer);
    const readers = [client(), client(), client({ routing: false }, [members[home]!.id])];
    const reads = (key: string) => readers.map((reader) => () => reader.get(key));
    nodes[home]!.slowDisk(500);
    await slowestMs(surroundings, 2_500, reads('quiet'));
    const writing = slowestMs(surroundings, 3_000, [() => writer.put('plain', 'v')]);
    expect(await slowestMs(surroundings, 3_000, reads('plain'))).toBeLessThan(25);
    await writing;
  });
});

it('operations wait for a slow disk once the quorum needs it', async () => {
  await run(async (surroundings) => {
    const { client, nodes, sleep } = surroundings;
    const kv = client();
    const { members, home } = await membersOf(kv);
    nodes[home]!.slowDisk(150);
    await sleep(2_500);
    await nodes[(home + 1) % 3]!.kill();
    expect(await slowestMs(surroundings, 4_000, everyKind(kv))).toBeGreaterThanOrEqual(150);
    expect(await kv.status(members[home]!.address)).toMatchObject({ sick: false });
  });
});

it('a client that knows only the node with the slow disk is served, and its updates go to another home', async () => {
  await run(async (surroundings) => {
    const { client, nodes, sleep } = surroundings;
    const { members, home } = await membersOf(client());
    const kv = client({ routing: false }, [members[home]!.id]);
    nodes[home]!.slowDisk(300);
    await sleep(2_500);
    expect(await slowestMs(surroundings, 3_000, everyKind(kv))).toBeGreaterThanOrEqual(300);
    expect(await slowestMs(surroundings, 1_000, [() => kv.increment('n')])).toBeLessThanOrEqual(100);
  });
});
