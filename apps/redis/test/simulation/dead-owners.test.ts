/** What goes on and what stops in a cluster of nine nodes, while two owners of one replica set are down. */
import { expect, test } from '@jest/globals';
import { KvError } from '@kv/client';
import { simulateDrawn as simulate, type Surroundings } from '@kv/simulator';

import type { RawClient } from '../raw-client.js';
import { codeOf } from '../stage.js';
import { answerMsMax } from './key-load.js';
import { type SimulatedGateway, startSimulatedGateway } from './simulated-gateway.js';

const keys = Array.from({ length: 60 }, (_, index) => `key:${index}`);

async function play(scenario: (world: Surroundings) => Promise<void>): Promise<void> {
  await simulate({ seed: 2, nodes: 9, scenario });
}

/** Returns the nodes of one replica set, and all other nodes. */
async function splitByReplicaSet({ client, nodes }: Surroundings) {
  const { members, partitions } = await client().describe();
  const ids = members.filter(({ number }) => partitions[0]!.includes(number)).map(({ id }) => id);
  return {
    owners: nodes.filter(({ id }) => ids.includes(id)),
    others: nodes.filter(({ id }) => !ids.includes(id)),
  };
}

async function keysWrittenByNewClient({ client }: Surroundings): Promise<string[]> {
  const kv = client();
  const results = await Promise.allSettled(keys.map((key) => kv.put(key, 'value')));
  return keys.filter((_, index) => results[index]!.status === 'fulfilled');
}

async function readToEnd(items: AsyncIterable<unknown>): Promise<unknown[]> {
  const all = [];
  for await (const item of items) all.push(item);
  return all;
}

test('the keys of other replica sets can be written, also after all running nodes have restarted', () =>
  play(async (world) => {
    const { owners, others } = await splitByReplicaSet(world);
    for (const node of owners.slice(1)) await node.powerLoss();
    const written = await keysWrittenByNewClient(world);
    expect(written.length).toBeGreaterThan(keys.length / 2);
    expect(written.length).toBeLessThan(keys.length);

    const running = [owners[0]!, ...others];
    for (const node of running) await node.powerLoss();
    for (const node of running) node.start();
    await world.sleep(10_000);

    expect(running.filter(({ isServing }) => isServing)).toEqual(others);
    expect(await keysWrittenByNewClient(world)).toEqual(written);
  }));

test('ranges, scans and exports fail, even for a prefix whose keys all have a quorum', () =>
  play(async (world) => {
    const { owners } = await splitByReplicaSet(world);
    for (const node of owners.slice(1)) await node.kill();
    const prefix = (await keysWrittenByNewClient(world)).at(-1)!;
    const kv = world.client();

    for (const items of [kv.keys({ prefix }), kv.scan({ prefix }), kv.export({ prefix })])
      await expect(readToEnd(items)).rejects.toMatchObject({ code: 'unavailable' });
    expect(await readToEnd(kv.keys({ prefix, consistency: 'one' }))).toContain(prefix);
  }));

test('a prefix watch stays stale and subscribers are closed, until one of the owners is back', () =>
  play(async (world) => {
    const { client, sleep } = world;
    const { owners } = await splitByReplicaSet(world);
    const defects: unknown[] = [];
    const gateway = await startSimulatedGateway(world, {}, (error) => defects.push(error));
    const subscriber = gateway.connect();
    await subscriber.send('SUBSCRIBE', 'news');
    const mirror = await client().mirror({ prefix: 'key:' });

    for (const node of owners.slice(1)) await node.kill();
    await sleep(3_000);
    const [key] = await keysWrittenByNewClient(world);
    const lateSubscriber = gateway.connect();
    const confirmation = lateSubscriber.send('SUBSCRIBE', 'news');
    const within = (reply: Promise<string>, ms: number) => Promise.race([reply, sleep(ms)]);

    expect(await within(confirmation, 3_000)).toBeUndefined();
    expect(await within(subscriber.reply(), 20_000)).toBe('closed');
    expect([mirror.isStale, mirror.get(key!)]).toEqual([true, undefined]);

    owners[1]!.start();
    await sleep(10_000);

    expect([mirror.isStale, mirror.get(key!)]).toEqual([false, 'value']);
    expect(await within(gateway.connect().send('SUBSCRIBE', 'news'), 3_000)).toContain('subscribe');
    expect(defects).toEqual([]);
  }));

/** Lets the cluster refuse each write of this key. */
function refuseWrites({ client }: SimulatedGateway, refusedKey: string): void {
  const refuse = () =>
    Promise.reject(new KvError('permission-denied', 'no right', { outcome: 'not-applied' }));
  const put = client.put.bind(client);
  const commit = client.commit.bind(client);
  client.put = (key, value, options) =>
    String(key) === refusedKey ? refuse() : put(key, value, options as object);
  client.commit = (request, options) =>
    [...(request.writes ?? [])].some(({ key }) => String(key) === refusedKey)
      ? refuse()
      : commit(request, options);
}

/** Sends the pipeline again and again until `isOver`, and resolves with the longest time that it took. */
async function longestMsOf(
  { nowMs, sleep }: Surroundings,
  client: RawClient,
  { commands, pauseMs, isOver }: { commands: string[]; pauseMs: number; isOver: () => boolean },
): Promise<number> {
  let longestMs = 0;
  while (!isOver()) {
    const beganMs = nowMs();
    expect((await client.pipeline(...commands)).join()).not.toMatch(/-[A-Z]/);
    longestMs = Math.max(longestMs, nowMs() - beganMs);
    await sleep(pauseMs);
  }
  return longestMs;
}

test('a blocked, hot or refused key in a pipeline gets its own reply, and delays no other connection on the keys beside it', () =>
  play(async (world) => {
    const { nowMs, sleep } = world;
    const defects: unknown[] = [];
    const start = (options = {}) => startSimulatedGateway(world, options, (error) => defects.push(error));
    const [gateway, waitingGateway] = [await start(), await start({ waitMsMax: 10_000 })];
    const { owners } = await splitByReplicaSet(world);
    for (const node of owners.slice(1)) await node.kill();
    const written = await keysWrittenByNewClient(world);
    const [hot, refused, a, b, c, d] = written;
    const blocked = keys.find((key) => !written.includes(key));
    refuseWrites(gateway, refused!);
    await gateway.connect().send('SET', hot!, 0);
    const sets = [a, b, c, d].map((key) => `SET ${key} 1`);
    const oks = sets.map(() => '+OK');
    const delaysNoOther = async (
      act: () => Promise<void>,
      rival = `GET ${d}`,
      pauseMs = 200,
    ): Promise<void> => {
      let hasEnded = false;
      const isOver = () => hasEnded;
      const others = Promise.all([
        longestMsOf(world, gateway.connect(), {
          commands: [`MGET ${a} ${b} ${c}`, `SET ${d} 1`],
          pauseMs: 200,
          isOver,
        }),
        longestMsOf(world, waitingGateway.connect(), { commands: [rival], pauseMs, isOver }),
      ]);
      await sleep(50);
      await act();
      hasEnded = true;
      expect(Math.max(...(await others))).toBeLessThan(300);
    };
    const expectOwnReply = (command: string, reply: RegExp) => async (): Promise<void> => {
      const beganMs = nowMs();
      const replies = await gateway.connect().pipeline(...sets, command, ...sets, `GET ${a}`);
      expect(replies).toEqual([...oks, expect.stringMatching(reply), ...oks, '$1 1']);
      expect(nowMs() - beganMs).toBeLessThan(answerMsMax);
    };

    await delaysNoOther(expectOwnReply(`SET ${blocked} 1`, /^-TRYAGAIN /));
    await delaysNoOther(expectOwnReply(`GET ${blocked}`, /^-TRYAGAIN /));
    await delaysNoOther(expectOwnReply(`SET ${refused} 1`, /^-NOPERM /));
    await delaysNoOther(expectOwnReply(`INCR ${hot}`, /^:\d+$/), `INCR ${hot}`, 1);
    await delaysNoOther(async () => {
      const client = gateway.connect();
      void client.pipeline(...sets);
      await sleep(0.1);
      await client.pipeline(...sets, `SET ${blocked} 1`);
    });
    await delaysNoOther(async () => {
      const replies = await waitingGateway.connect().pipeline(...sets, `SET ${blocked} 1`);
      expect(replies.map(codeOf)).toEqual([...oks, '-TRYAGAIN']);
    });

    expect(defects).toEqual([]);
  }));
