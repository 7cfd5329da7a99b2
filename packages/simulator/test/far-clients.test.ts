import { describe, expect, it } from '@jest/globals';

import { endpointsOfGets, simulateZones, threeRegions, warmedUp } from './simulate-zones.js';

const regions = ['x', 'y', 'z'];
const continents = { x: { y: 150, z: 200 }, y: { z: 250 } };

/** The client stands in `out`, where no node is. */
const withOutside = { ...threeRegions, out: { x: 80, y: 100, z: 150 } };

describe('the choice of a node', () => {
  it.each([
    { when: 'all are nearer than 5 ms', roundTripsMs: { x: { y: 4, z: 4 } }, used: ['a:1', 'b:1', 'c:1'] },
    { when: 'two are near', roundTripsMs: { x: { y: 2, z: 70 }, y: { z: 70 } }, used: ['a:1', 'b:1'] },
    { when: 'one is nearer by 6 ms', roundTripsMs: { x: { y: 6, z: 6 } }, used: ['a:1'] },
  ])('without `zone` goes round the nearest owners when $when', async ({ roundTripsMs, used }) => {
    const endpoints = await simulateZones({
      zones: regions,
      roundTripsMs,
      scenario: async (world) => endpointsOfGets(await warmedUp(world.clientIn('x'), world)),
    });
    expect(endpoints).toEqual(used);
  });

  it('with `zone` stays in that zone, although the others are as near and only they are listed', async () => {
    const endpoints = await simulateZones({
      zones: regions,
      roundTripsMs: {},
      scenario: async (world) =>
        endpointsOfGets(await warmedUp(world.clientIn('y', { zone: 'y' }, ['a', 'c']), world)),
    });
    expect(endpoints).toEqual(['b:1']);
  });

  it.each([{ zone: 'y' }, {}])(
    'with %j falls on the next nearest owner while the nearest is down, and returns afterwards',
    async (options) => {
      const endpoints = await simulateZones({
        zones: regions,
        roundTripsMs: threeRegions,
        scenario: async (world) => {
          const client = await warmedUp(world.clientIn('y', options), world);
          await world.nodes[1]!.kill();
          const meanwhile = await endpointsOfGets(await warmedUp(client, world));
          world.nodes[1]!.start();
          await world.sleep(30_000);
          return [meanwhile, await endpointsOfGets(await warmedUp(client, world))];
        },
      });
      expect(endpoints).toEqual([['a:1'], ['b:1']]);
    },
  );

  it('leaves the node of its zone while that is cut off from its peers, although it still answers at `one`', async () => {
    const value = await simulateZones({
      zones: regions,
      roundTripsMs: {},
      scenario: async (world) => {
        const client = await warmedUp(world.clientIn('z', { zone: 'z' }), world);
        world.partition(['c'], ['a', 'b']);
        await world.clientIn('x', { zone: 'x' }).put('key', 'new');
        for (let count = 0; count < 12; count += 1) {
          await client.get('key', { consistency: 'one' });
          await world.sleep(500);
        }
        return client.get('key', { consistency: 'one' });
      },
    });
    expect(value).toBe('new');
  });
});

describe.each([
  { where: 'beside a node, on continents', from: 'z', roundTripsMs: continents },
  { where: 'far from all nodes', from: 'out', roundTripsMs: withOutside },
])('a client $where', ({ from, roundTripsMs }) => {
  it('sends each put once, so that it tells the previous value', async () => {
    const previous = await simulateZones({
      zones: regions,
      roundTripsMs,
      scenario: async ({ clientIn }) => {
        const client = clientIn(from);
        const values = [];
        for (let count = 1; count <= 30; count += 1)
          values.push((await client.put('key', `${count}`)).previous);
        return values;
      },
    });
    expect(previous).toEqual([undefined, ...Array.from({ length: 29 }, (_, index) => `${index + 1}`)]);
  });

  it('takes no burst for overload, although its reads at `one` are much faster than its puts', async () => {
    const results = await simulateZones({
      zones: regions,
      roundTripsMs,
      scenario: async (world) => {
        const client = await warmedUp(world.clientIn(from), world);
        await client.get('key', { consistency: 'one' });
        const puts = Array.from({ length: 4_000 }, (_, index) =>
          client.put(`${index}`, '', { timeoutMs: 2_000, consistency: 'quorum' }),
        );
        return Promise.allSettled(puts);
      },
    });
    expect(results.filter(({ status }) => status === 'rejected').length).toBe(0);
  });

  it('gets a free lock, however short its time-out is', async () => {
    const isAborted = await simulateZones({
      zones: regions,
      roundTripsMs,
      scenario: async (world) => {
        const client = await warmedUp(world.clientIn(from), world);
        return (await client.lock('job', { timeoutMs: 1 })).signal.aborted;
      },
    });
    expect(isAborted).toBe(false);
  });
});
