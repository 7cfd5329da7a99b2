import { setTimeout as sleep } from 'node:timers/promises';

import { beforeAll, expect, it, jest } from '@jest/globals';
import { compareVersions, type KvClient, type Version } from '@kv/client';

import type { LocalCluster, LocalNode } from '../src/index.js';
import { eventually } from './eventually.js';
import { freezeMirror, type FrozenMirror } from './frozen-mirror.js';
import { inFlight, range } from './in-flight.js';
import { metricOf } from './metrics.js';
import { createStage } from './stage.js';
import { startAgain } from './start-again.js';
import {
  entriesUnder,
  eventsUntil,
  expectToHold,
  isSynced,
  type TextEvent,
  type TextMirror,
} from './watching.js';

jest.setTimeout(300_000);

const stage = createStage();
const prefix = 'live/';
const missedDeletes = range(20).map((index) => `frozen/deleted/${index}`);
/** The events that the mirror has emitted. */
const told: TextEvent[] = [];
let cluster: LocalCluster;
let writer: KvClient;
let mirror: TextMirror;
let frozen: FrozenMirror;
let rounds = 0;

beforeAll(async () => {
  cluster = await stage.cluster({ httpPort: 0 });
  writer = stage.client(cluster.endpoints);
  await deleteBehindAFrozenMirror();
  mirror = await stage.client(cluster.endpoints).mirror({ prefix });
  mirror.onChange((event) => told.push(event));
});

/** This step runs first, so that the other tests run during the half minute that a purge takes. */
async function deleteBehindAFrozenMirror(): Promise<void> {
  const node = cluster.nodes[0]!;
  await writer.putMany([...missedDeletes, 'frozen/kept', 'frozen/changed'].map((key) => [key, 'old']));
  frozen = await freezeMirror(stage, node.address, 'frozen/');
  // Kill the node, or the events would wait in the socket of the frozen process.
  await node.kill();
  await writer.deleteMany(missedDeletes);
  await writer.putMany(['frozen/changed', 'frozen/added'].map((key) => [key, 'new']));
  await startAgain([node]);
}

it('a mirror equals the cluster after a SIGKILL of its node, and after its return', async () => {
  const victim = await nodeOfTheMirror();
  await expectMirrorToFollow(async () => {
    await Promise.all([victim.kill(), nextStale()]);
    await eventually('the mirror has healed', () => !mirror.isStale);
  });
  await expectMirrorToFollow(() => startAgain([victim]));
});

it('a watch is never stale while another node is killed and returns', async () => {
  // The shared cluster has a node that has only just returned, and cannot stand in for another one yet.
  const { nodes } = await stage.cluster();
  const client = stage.client([nodes[0]!.address]);
  const watch = client.watch({ prefix: '' });
  // Each mark lets an owner that was late at the start become a source.
  for (let marks = 0; marks < 5; marks += 1) await eventsUntil(watch, isSynced);
  for (const [index, fault] of [() => nodes[1]!.kill(), () => startAgain([nodes[1]!])].entries()) {
    await fault();
    await client.put(`key${index}`, 'value');
    const events = [
      ...(await eventsUntil(watch, ({ type }) => type === 'put')),
      ...(await eventsUntil(watch, isSynced)),
    ];
    expect(events.filter(({ type }) => type !== 'synced')).toMatchObject([{ key: `key${index}` }]);
  }
  await client.close();
  await Promise.all(nodes.map((node) => node.kill()));
});

it('a mirror equals the cluster after a rolling restart, in which its node ends the watch and stops in order', async () => {
  const own = await nodeOfTheMirror();
  const stale = nextStale();
  await expectMirrorToFollow(async () => {
    for (const node of [own, ...cluster.nodes.filter((other) => other !== own)]) {
      const [exit] = await Promise.all([node.exit, node.stop()]);
      expect(exit).toMatchObject({ exitCode: 0 });
      await startAgain([node]);
    }
  });
  // A node that waited for its watches would cut their connections in the end, without a reason.
  expect(await stale).toMatchObject({ error: { message: expect.stringContaining('the node is stopping') } });
});

it('in a total outage a mirror keeps answering, says since when it is stale, and heals', async () => {
  await nodeOfTheMirror();
  await writer.put(`${prefix}outage`, 'before');
  const before = await entriesUnder(writer, prefix);
  await expectToHold(mirror, before);
  expect(mirror.staleSinceMs).toBeUndefined();
  const lastSynced = told.findLast((event) => event.type === 'synced');

  await Promise.all([nextStale(), ...cluster.nodes.map((node) => node.kill())]);
  const { staleSinceMs } = mirror;
  expect(staleSinceMs).toBeGreaterThanOrEqual(lastSynced!.atMs);
  await expect(writer.get(`${prefix}outage`, { timeoutMs: 1_000 })).rejects.toThrow();
  expect(staleSinceMs).toBeLessThan(Date.now());
  expect([mirror.isStale, mirror.staleSinceMs]).toEqual([true, staleSinceMs]);
  expect(mirror.get(`${prefix}outage`)).toBe('before');
  expect(Object.fromEntries(mirror)).toEqual(before);

  await startAgain(cluster.nodes);
  await writer.put(`${prefix}outage`, 'after');
  await expectToHold(mirror, { ...before, [`${prefix}outage`]: 'after' });
  expect(mirror.staleSinceMs).toBeUndefined();
});

it('a mirror equals the cluster after a node has joined', async () => {
  const newcomer = await stage.node('node4', '--join', cluster.endpoints[0]!);
  await expectMirrorToFollow(async () => {
    await startAgain([newcomer]);
    await eventually('four members own partitions', async () => {
      const { members } = await writer.describe();
      return members.length === 4 && members.every(({ role }) => role === undefined);
    });
  });
  const atNewcomer = await stage.client([newcomer.address]).mirror({ prefix });
  await expectToHold(atNewcomer, await entriesUnder(writer, prefix));
});

it('through all of that the versions of a key have only risen, and no deleted key has come back', () => {
  const latest = new Map<string, Version | 'gone'>();
  const takenBack = told.filter((event) => {
    if (event.type !== 'put' && event.type !== 'gone') return false;
    const before = latest.get(event.key);
    latest.set(event.key, event.type === 'put' ? event.version : 'gone');
    if (before === undefined) return false;
    return before === 'gone' || (event.type === 'put' && compareVersions(event.version, before) <= 0);
  });
  expect(takenBack).toEqual([]);
  expect([...latest.values()]).toContain('gone');
});

it('a process that was frozen until its deletes were purged finds what has gone', async () => {
  const isPurged = async (key: string): Promise<boolean> =>
    (await writer.explain(key)).replicas.every(({ state }) => state === 'absent');
  await eventually(
    'the tombstones are purged',
    async () => (await inFlight(4, missedDeletes, isPurged)).every(Boolean),
    200_000,
  );
  expect(await frozen.thaw()).toEqual({
    entries: { 'frozen/kept': 'old', 'frozen/changed': 'new', 'frozen/added': 'new' },
    gone: missedDeletes.toSorted(),
  });
});

/** Writes and deletes before, during and after the fault. A key is soon left alone, so no later write hides a change that was missed. */
async function expectMirrorToFollow(fault: () => Promise<void>): Promise<void> {
  const load = { isOver: false };
  const write = async (): Promise<void> => {
    while (!load.isOver) {
      const round = (rounds += 1);
      await Promise.all([
        writer.put(`${prefix}${round}`, 'first'),
        round % 2 === 0
          ? writer.put(`${prefix}${round - 5}`, 'second')
          : writer.delete(`${prefix}${round - 5}`),
        sleep(10),
      ]);
    }
  };
  const someRounds = (): Promise<void> => {
    const enough = rounds + 10;
    return eventually('the writer goes on', () => rounds >= enough);
  };
  const story = someRounds().then(fault).then(someRounds);
  await Promise.all([story.finally(() => (load.isOver = true)), write()]);
  await expectToHold(mirror, await entriesUnder(writer, prefix));
}

async function nodeOfTheMirror(): Promise<LocalNode> {
  let serving: LocalNode[] = [];
  await eventually('one node serves the mirror', async () => {
    const counts = await Promise.all(cluster.nodes.map((node) => metricOf(cluster, node, 'kv_watches')));
    serving = cluster.nodes.filter((_, index) => counts[index]! > 0);
    return serving.length === 1 && !mirror.isStale;
  });
  return serving[0]!;
}

async function nextStale(): Promise<TextEvent | undefined> {
  const from = told.length;
  const find = () => told.slice(from).find(({ type }) => type === 'stale');
  await eventually('the mirror says that it is stale', () => find() !== undefined);
  return find();
}
