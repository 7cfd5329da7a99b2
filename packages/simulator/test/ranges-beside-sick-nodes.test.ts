import { describe, expect, it } from '@jest/globals';

import type { SimulatedNode } from '../src/index.js';
import { simulateZones } from './simulate-zones.js';

const faultMs = 4_000;
const faults = {
  frozen: (node: SimulatedNode) => node.pause(faultMs),
  'waiting for its disk': (node: SimulatedNode) => node.hangDisk(faultMs),
};

// On four nodes, both nodes of zone x have to stand in for a node of another zone.
describe.each(['xyzx', 'xyzxyz'])('in the zones %s', (layout) => {
  it.each(Object.entries(faults))('ranges keep their bounds while any one node is %s', async (_, strike) => {
    await simulateZones({
      zones: Array.from(layout),
      roundTripsMs: { x: { y: 1, z: 1 }, y: { z: 1 } },
      scenario: async ({ client, nodes, nowMs, sleep }) => {
        const [writer, reader] = [client(), client({}, ['b'])];
        const keys = Array.from({ length: 20 }, (_, index) => `key${10 + index}`);
        await writer.putMany(keys.map((key) => [key, 'value']));
        const timedRange = async (): Promise<number> => {
          const beganAtMs = nowMs();
          const found: string[] = [];
          for await (const key of reader.keys({ prefix: 'key' })) found.push(key);
          expect(found).toEqual(keys);
          return nowMs() - beganAtMs;
        };
        for (const node of nodes.filter(({ id }) => id !== 'b')) {
          strike(node);
          // A page waits for the disk only if it shows a write that is not synced yet.
          const written = writer.putMany(keys.map((key) => [key, node.id]));
          const early = sleep(10).then(timedRange);
          await sleep(2_500);
          expect(await timedRange()).toBeLessThanOrEqual(100);
          expect(await early).toBeLessThanOrEqual(2_000);
          await written;
          await sleep(faultMs + 10_000);
        }
      },
    });
  });
});
