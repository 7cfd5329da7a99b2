import { beforeAll, describe, expect, it } from '@jest/globals';
import { isKvError, type KvClient, unknown } from '@kv/client';

import type { LocalCluster } from '../src/index.js';
import { range } from './in-flight.js';
import { runKv } from './run-command.js';
import { createStage } from './stage.js';
import { startAgain } from './start-again.js';

const runsMax = 5;

const stage = createStage();
let cluster: LocalCluster;
let clients: readonly KvClient[];

beforeAll(async () => {
  cluster = await stage.cluster();
  clients = stage.clientOfEach(cluster);
});

describe('basic operations', () => {
  it('a value put through each node is read through every other one', () =>
    repeatOnTimeout(async (run) => {
      for (const [writer, client] of clients.entries()) {
        await client.put(`${run}from-${writer}`, `value of ${writer}`);
        for (const reader of clients)
          expect(await reader.get(`${run}from-${writer}`)).toBe(`value of ${writer}`);
      }
    }));

  it('a second put reports the first value, delete the last one, and get after delete finds nothing', () =>
    repeatOnTimeout(async (run) => {
      const [first, second, third] = clients as [KvClient, KvClient, KvClient];
      expect((await first.put(`${run}story`, 'one')).previous).toBeUndefined();
      expect((await second.put(`${run}story`, 'two')).previous).toBe('one');
      expect((await third.delete(`${run}story`)).previous).toBe('two');
      for (const client of clients) expect(await client.get(`${run}story`)).toBeUndefined();
      expect((await first.put(`${run}story`, 'three')).previous).toBeUndefined();
    }));

  it('deleting an absent key is no error and reports nothing', () =>
    repeatOnTimeout(async (run) => {
      expect((await clients[0]!.delete(`${run}never written`)).previous).toBeUndefined();
    }));

  it('a previous value that was declined is not told', () =>
    repeatOnTimeout(async (run) => {
      await clients[0]!.put(`${run}declined`, 'old');
      expect((await clients[1]!.put(`${run}declined`, 'new', { previous: false })).previous).toBe(unknown);
    }));

  it.each(['one', 'quorum', 'all', 'linearizable'] as const)('level %s writes and reads', (consistency) =>
    repeatOnTimeout(async (run) => {
      await clients[0]!.put(`${run}level-${consistency}`, 'written', { consistency });
      expect(await clients[0]!.get(`${run}level-${consistency}`, { consistency })).toBe('written');
    }),
  );

  it('keys come in order through any node, and are touched and cleared without their values', () =>
    repeatOnTimeout(async (run) => {
      const keys = range(3_000).map((i) => `${run}order/${String(i).padStart(4, '0')}`);
      const puts = await clients[0]!.putMany(keys.map((key) => [key, `of ${key}`]));
      for (const result of puts) if (result instanceof Error) throw result;
      const all = async <Item>(items: AsyncIterable<Item>): Promise<Item[]> => {
        const met: Item[] = [];
        for await (const item of items) met.push(item);
        return met;
      };
      for (const client of clients) {
        expect(await all(client.keys({ prefix: `${run}order/` }))).toEqual(keys);
        expect(
          await all(client.values({ gte: `${run}order/`, lt: `${run}order0`, reverse: true, limit: 2 })),
        ).toEqual([`of ${run}order/2999`, `of ${run}order/2998`]);
        expect(await client.has(`${run}order/0007`)).toBe(true);
      }
      expect(await clients[1]!.touch(`${run}order/0007`, { ttlMs: 3_600_000 })).toBe(true);
      expect(await clients[2]!.getEntry(`${run}order/0007`)).toMatchObject({
        value: `of ${run}order/0007`,
        expiresAtMs: expect.any(Number),
      });
      expect(await clients[1]!.clear({ prefix: `${run}order/0` })).toBe(1_000);
      expect(await all(clients[2]!.keys({ prefix: `${run}order/` }))).toEqual(keys.slice(1_000));
      expect(await clients[0]!.has(`${run}order/0007`)).toBe(false);
    }));

  it('scan gives every key with the prefix once, through any node', () =>
    repeatOnTimeout(async (run) => {
      const keys = range(300).map((i) => `${run}scan/${i}`);
      await Promise.all(keys.map((key) => clients[0]!.put(key, `of ${key}`)));
      await clients[0]!.put(`${run}scam`, 'not asked for');
      for (const client of clients) {
        const seen = new Map<string, string>();
        for await (const { key, value } of client.scan({ prefix: `${run}scan/` })) {
          expect(seen.has(key)).toBe(false);
          seen.set(key, value);
        }
        expect([...seen].sort()).toEqual(keys.map((key) => [key, `of ${key}`]).sort());
      }
    }));

  it('the kv command puts, gets and deletes, with exact output and exit codes', async () => {
    const where = ['--endpoints', cluster.endpoints.join(','), '--timeout-ms', '60000'];
    expect(await runKv(['put', 'greeting', 'hello', ...where])).toMatchObject({ exitCode: 0, stderr: '' });
    expect(await runKv(['get', 'greeting', ...where])).toMatchObject({ exitCode: 0, stdout: 'hello\n' });
    expect(await runKv(['delete', 'greeting', ...where])).toMatchObject({ exitCode: 0 });
    expect(await runKv(['get', 'greeting', ...where])).toMatchObject({ exitCode: 1, stdout: '' });
    const status = await runKv(['status', ...where]);
    expect(status.exitCode).toBe(0);
    for (const { id } of cluster.nodes) expect(status.stdout).toContain(id);
  });

  it('two nodes go on when the third is killed, and that one comes back with its data', async () => {
    const [first, second, third] = clients as [KvClient, KvClient, KvClient];
    const victim = cluster.nodes[2]!;
    await repeatOnTimeout(() => first.put('before the kill', 'old', { consistency: 'all' }));
    await victim.kill();
    await repeatOnTimeout(() => first.put('after the kill', 'new'));
    expect(await repeatOnTimeout(() => second.get('before the kill'))).toBe('old');
    expect(await repeatOnTimeout(() => second.get('after the kill'))).toBe('new');

    await startAgain([victim]);
    expect(await repeatOnTimeout(() => third.get('before the kill', { consistency: 'one' }))).toBe('old');
    expect(await repeatOnTimeout(() => third.get('after the kill'))).toBe('new');
  });
});

/**
 * Real processes run on real time, so a slow machine can make an operation run out of it. Only that is repeated, and never a failed
 * assertion. Each run gets a prefix for its keys, because a write that has timed out may still take effect.
 */
async function repeatOnTimeout<Result>(operate: (run: string) => Promise<Result>): Promise<Result> {
  for (let run = 1; ; run += 1) {
    try {
      return await operate(`${run}/`);
    } catch (error) {
      const isLate = isKvError(error) && ['timeout', 'overloaded', 'unavailable'].includes(error.code);
      if (!isLate || run === runsMax) throw error;
    }
  }
}
