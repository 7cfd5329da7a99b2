import { describe, expect, it } from '@jest/globals';

import { simulateZones, warmedUp } from './simulate-zones.js';

const zones = ['x', 'y', 'z'];

describe.each([{ skewsMs: [0, 0, -450] }, { skewsMs: [450, 0, 0] }, { skewsMs: [0, 450, 0] }])(
  'with clocks that are off by $skewsMs ms',
  ({ skewsMs }) => {
    it.each([{ zone: 'z' }, { routing: false }])(
      'a client with %j writes the keys of other zones within 100 ms',
      async (options) => {
        const sum = await simulateZones({
          ...{ zones, roundTripsMs: {}, skewsMs },
          scenario: async (world) => {
            const client = await warmedUp(world.clientIn('z', { ...options, timeoutMs: 100 }, ['c']), world);
            const other = await warmedUp(world.clientIn('y', { zone: 'y' }), world);
            for (let round = 0; round < 30; round += 1) {
              for (const each of [other, client]) {
                await each.put('page', 'v');
                await each.increment('count');
              }
              await world.sleep(500);
            }
            return client.get('count');
          },
        });
        expect(sum).toBe('60');
      },
    );

    it('increments take effect once within two seconds, although their home freezes', async () => {
      const sums = await simulateZones({
        ...{ zones, roundTripsMs: {}, skewsMs },
        scenario: async (world) => {
          const client = await warmedUp(world.clientIn('z', { zone: 'z' }), world);
          const increments = [];
          for (let count = 0; count < 40; count += 1) {
            if (count === 5) world.nodes[0]!.pause(8_000);
            increments.push(client.increment('count', 1, { timeoutMs: 2_000 }).catch(String));
            await world.sleep(70);
          }
          return Promise.all(increments);
        },
      });
      expect(new Set(sums)).toEqual(new Set(Array.from({ length: 40 }, (_, index) => index + 1)));
    });
  },
);
