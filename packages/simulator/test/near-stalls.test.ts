import { subscribe, unsubscribe } from 'node:diagnostics_channel';

import { describe, expect, it } from '@jest/globals';
import type { KvClient, RetryEvent } from '@kv/client';

import type { ZonedSurroundings } from '../src/simulate/simulate.js';
import { endpointsOfGets, simulateZones, threeRegions, warmedUp } from './simulate-zones.js';

/** The client's zone has the node `c`. */
function inZone<Result>(
  act: (client: KvClient, world: ZonedSurroundings) => Promise<Result>,
  roundTripsMs = {},
) {
  return simulateZones({
    zones: ['x', 'y', 'z'],
    roundTripsMs,
    scenario: async (world) => act(await warmedUp(world.clientIn('z', { zone: 'z' }), world), world),
  });
}

async function putDuringStalls(
  client: KvClient,
  world: ZonedSurroundings,
  { ids = 'c', times = 5, everyMs = 300 },
) {
  for (let count = 0; count < times; count += 1) {
    for (const node of world.nodes) if (ids.includes(node.id)) node.pause(200);
    await Promise.all([client.put(`key${count}`, 'v'), world.sleep(everyMs)]);
  }
}

describe('a client with `zone`', () => {
  it('answers gets and puts within 300 ms of virtual time when its node freezes', async () => {
    const waitedMs = await inZone(async (client, { nodes, nowMs }) => {
      const beganAtMs = nowMs();
      nodes[2]!.pause(3_000);
      await Promise.all([client.get('one'), client.put('other', 'v')]);
      return nowMs() - beganAtMs;
    });
    expect(waitedMs).toBeLessThan(300);
  });

  it('takes a put at QUORUM from its frozen node within 300 ms of virtual time', async () => {
    const waitedMs = await inZone(async (client, { nodes, nowMs }) => {
      const beganAtMs = nowMs();
      nodes[2]!.pause(3_000);
      await client.put('key', 'v', { consistency: 'quorum' });
      return nowMs() - beganAtMs;
    });
    expect(waitedMs).toBeLessThan(300);
  });

  it('sends no put twice while its node is busy with the burst of many clients', async () => {
    const retried: string[] = [];
    const onRetry = (event: unknown): void => void retried.push((event as RetryEvent).kind);
    await inZone(async (_, world) => {
      const clients = Array.from({ length: 40 }, () => world.clientIn('z', { zone: 'z' }));
      await Promise.all(clients.map((client) => warmedUp(client, world)));
      subscribe('kv:client:retry', onRetry);
      world.nodes[2]!.pause(350);
      await Promise.all(clients.map((client, at) => client.put(`key${at}`, 'v', { consistency: 'quorum' })));
    }).finally(() => unsubscribe('kv:client:retry', onRetry));
    expect(retried).toEqual([]);
  });

  it.each([60, 150, 300, 400])(
    'retries a put with a timeout of %d ms when its node freezes',
    async (timeoutMs) => {
      const value = await inZone(async (client, { nodes }) => {
        await client.put('key', 'old');
        nodes[2]!.pause(3_000);
        await client.put('key', 'new', { timeoutMs });
        return client.get('key');
      });
      expect(value).toBe('new');
    },
  );

  it('leaves its node after repeated stalls, and returns once they have ended', async () => {
    const endpoints = await inZone(async (client, world) => {
      await client.put('first', 'v');
      await putDuringStalls(client, world, {});
      const meanwhile = await endpointsOfGets(await warmedUp(client, world));
      await world.sleep(2_000);
      return [meanwhile, await endpointsOfGets(await warmedUp(client, world))];
    });
    expect(endpoints).toEqual([['a:1', 'b:1'], ['c:1']]);
  });

  it('does not return at once to a node that was cut off for a moment', async () => {
    const endpoints = await inZone(async (client, world) => {
      const heal = world.partition(['c'], ['a', 'b']);
      await client.put('first', 'v');
      heal();
      const meanwhile = await endpointsOfGets(await warmedUp(client, world));
      await world.sleep(2_000);
      return [meanwhile, await endpointsOfGets(await warmedUp(client, world))];
    });
    expect(endpoints).toEqual([['a:1', 'b:1'], ['c:1']]);
  });

  it('keeps the previous value of a put when its node pauses for 200 ms', async () => {
    const { previous } = await inZone(async (client, { nodes }) => {
      await client.put('key', 'old');
      nodes[2]!.pause(200);
      return client.put('key', 'new');
    });
    expect(previous).toBe('old');
  });

  it.each(['writes', 'only watches'])('keeps its watch at a node that stalls, if it %s', async (use) => {
    const reasons: string[] = [];
    await inZone(async (client, world) => {
      const follow = async () => {
        for await (const event of client.watch({ prefix: 'key' }))
          if (event.type === 'stale') reasons.push(event.error.message);
      };
      follow().catch(() => undefined);
      const writer = use === 'writes' ? client : world.clientIn('x', { zone: 'x' });
      await writer.put('first', 'v');
      await putDuringStalls(await warmedUp(writer, world), world, { times: 20 });
    });
    expect(reasons).toEqual([]);
  });

  it.each([
    { when: 'its node stalls once', stalls: { times: 1 }, roundTripsMs: {} },
    { when: 'all nodes stall', stalls: { ids: 'abc' }, roundTripsMs: {} },
    { when: 'only the other nodes stall', stalls: { ids: 'ab' }, roundTripsMs: {} },
    {
      when: 'rare stalls cost less than another region',
      stalls: { everyMs: 1_500 },
      roundTripsMs: threeRegions,
    },
  ])('stays in its zone when $when', async ({ stalls, roundTripsMs }) => {
    const endpoints = await inZone(async (client, world) => {
      await putDuringStalls(client, world, stalls);
      return endpointsOfGets(client);
    }, roundTripsMs);
    expect(endpoints).toEqual(['c:1']);
  });

  it.each([900_000, 2_000_000])(
    'stays in its zone when its own values of %d bytes keep the node busy',
    async (bytes) => {
      const endpoints = await inZone(async (client, world) => {
        for (let round = 0; round < 4; round += 1) {
          world.nodes[2]!.pause(140);
          await client.putMany(
            Array.from({ length: 2 }, (_, index) => [`${index}`, 'v'.repeat(bytes)] as const),
          );
        }
        return endpointsOfGets(client);
      });
      expect(endpoints).toEqual(['c:1']);
    },
  );
});
