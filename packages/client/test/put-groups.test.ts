/**
 * The groups of puts that an import sends. The simulator's profile `imports` tries them on whole clusters.
 */
import { describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';
import type { PutRequest } from '@kv/proto';
import { xxh32 } from '@kv/ring/xxh32';

import { ringOf, routed, type World } from './routed-client.js';

const lost = { failAfter: new KvError('unavailable', 'connection dropped') };
const refused = { fail: new KvError('overloaded', 'full', { outcome: 'not-applied', retryAfterMs: 50 }) };
const denied = { fail: new KvError('permission-denied', 'not this key', { outcome: 'not-applied' }) };

type PutInGroups = (records: readonly object[], options: object) => Promise<boolean[]>;

function putInGroups({ client, cluster }: World, keys: readonly string[], more: object = {}) {
  const records = keys.map((key) => ({ key: Buffer.from(key), value: Buffer.from('v'), ...more }));
  const put = Reflect.get(client, Symbol.for('kv.putInGroups')) as PutInGroups;
  return cluster.settle(put(records, { consistency: 'quorum', timeoutMs: 5_000 }));
}

function putsOf({ cluster }: World) {
  return cluster.calls
    .filter(({ method }) => method === 'put')
    .map(({ request, endpoint }) => ({ ...(request as PutRequest), endpoint }))
    .map((put) => ({ ...put, key: put.key.toString() }));
}

const manyKeys = (length: number): string[] => Array.from({ length }, (_, index) => `key${index}`);

describe('a group of puts', () => {
  it('sends only its failed puts again', async () => {
    const world = await routed();
    world.cluster.faults.put.push(undefined, refused);
    expect(await putInGroups(world, ['a', 'b', 'c'])).toEqual([true, true, true]);
    expect(putsOf(world).map(({ key }) => key)).toEqual(['a', 'b', 'c', 'b']);
  });

  it('reports which puts were stored if one is refused permanently', async () => {
    const world = await routed();
    world.cluster.faults.put.push(undefined, denied);
    expect(await putInGroups(world, ['a', 'b', 'c'])).toEqual([true, false, true]);
  });

  it.each([
    ['before', [lost, denied]],
    ['after', [denied, lost]],
  ])('orders later writes after it if an answer is lost %s a refusal', async (_, faults) => {
    const world = await routed({ coordinating: false });
    world.cluster.faults.put.push(...faults, denied, denied);
    expect(await putInGroups(world, ['a', 'b'])).toEqual([false, false]);
    await world.cluster.settle(world.client.put(faults[0] === lost ? 'a' : 'b', 'later'));
    const puts = putsOf(world);
    expect(puts[0]!.stampNotAfter).toBeGreaterThan(0);
    expect(puts.at(-1)!.ticket!.timestamp).toBeGreaterThan(puts[0]!.stampNotAfter);
  });

  it('retries an unanswered put at another node, above the bound of the first attempt', async () => {
    const world = await routed();
    world.cluster.faults.put.push(undefined, 'hang');
    expect(await putInGroups(world, ['a', 'b'])).toEqual([true, true]);
    const [, first, second] = putsOf(world);
    expect(second).toMatchObject({ key: 'b', stampAbove: first!.stampNotAfter });
    expect(second!.endpoint).not.toBe(first!.endpoint);
  });

  it('gives each attempt the time that is left until the expiry', async () => {
    const world = await routed();
    world.cluster.faults.put.push('hang');
    await putInGroups(world, ['a'], { expiresAtMs: world.cluster.nowMs() + 60_000 });
    const [first, second] = putsOf(world);
    expect(first!.ttlMs).toBe(60_000);
    expect(second!.ttlMs).toBeLessThanOrEqual(57_500);
  });

  it.each([
    [1, 128],
    [4_000, 15],
  ])('with values of %i bytes has %i puts, which fail together', async (bytes, size) => {
    const world = await routed();
    // A final refusal ends its group, so the puts of that group which were to be retried stay unstored.
    world.cluster.faults.put.push(denied, ...Array.from({ length: size }, () => refused));
    const areStored = await putInGroups(world, manyKeys(200), { value: Buffer.alloc(bytes) });
    expect(areStored.indexOf(true)).toBe(size);
  });

  it('goes to an owner of all its keys', async () => {
    const partitions = [
      [1, 2],
      [3, 4],
    ].map((members) => ({ members, leaving: [], joining: [] }));
    const keyHash = { algorithm: 'xxh32', seed: 0, shift: 31 };
    const world = await routed({}, 2, { ...ringOf(4), replicationFactor: 2, partitions, keyHash });
    await putInGroups(world, manyKeys(20));
    const halves = putsOf(world).map(({ key, endpoint }) => [xxh32(Buffer.from(key)) >>> 31, endpoint > 'c']);
    expect(new Set(halves.map(String))).toEqual(new Set(['0,false', '1,true']));
  });
});
