import { describe, expect, it } from '@jest/globals';
import type { KvClient } from '@kv/client';

import { simulateZones, threeRegions, warmedUp } from './simulate-zones.js';

const operations: Record<string, (client: KvClient, key: string, timeoutMs: number) => Promise<unknown>> = {
  get: (client, key, timeoutMs) => client.get(key, { timeoutMs }),
  put: (client, key, timeoutMs) => client.put(key, 'v', { timeoutMs }),
  delete: (client, key, timeoutMs) => client.delete(key, { timeoutMs }),
  linearizable: (client, key, timeoutMs) => client.put(key, 'v', { timeoutMs, consistency: 'linearizable' }),
  increment: (client, key, timeoutMs) => client.increment(key, 1, { timeoutMs }),
  touch: (client, key, timeoutMs) => client.touch(key, { ttlMs: 60_000, timeoutMs }),
};

/** Any of these may need a ticket, and then takes two rounds instead of its usual one. */
const defaultWrites = ['put', 'delete', 'linearizable'];

describe('a timeout of one and a half times the latency', () => {
  it.each([
    { cause: 'far replicas', roundTripsMs: threeRegions, zone: 'z', syncMs: 0 },
    { cause: 'a far client', roundTripsMs: { out: { x: 80, y: 80, z: 80 } }, zone: '', syncMs: 0 },
    { cause: 'slow disks in zones', roundTripsMs: {}, zone: 'z', syncMs: 40 },
    { cause: 'slow disks', roundTripsMs: {}, zone: '', syncMs: 80 },
  ])('fails no operation of an old or a new client with $cause', async ({ roundTripsMs, zone, syncMs }) => {
    const errors: string[] = [];
    await simulateZones({
      zones: ['x', 'y', 'z'],
      roundTripsMs,
      scenario: async (world) => {
        const connect = () => warmedUp(world.clientIn(zone || 'out', { zone }), world);
        const medianMsOf = async (name: string, client: KvClient, timeoutMs: number) => {
          const timesMs = [];
          for (let count = 0; count < 11; count += 1) {
            const beganAtMs = world.nowMs();
            await operations[name]!(client, `${beganAtMs}`, timeoutMs).catch((error: unknown) => {
              const { message } = error as Error;
              // The first write of an idle node takes longer than usual, because it also syncs a ceiling for its timestamps.
              if (count > 0 || syncMs === 0)
                errors.push(`${name} ${count} within ${timeoutMs} ms: ${message}`);
            });
            timesMs.push(world.nowMs() - beganAtMs);
            await world.sleep(100);
          }
          return timesMs.sort((one, other) => one - other)[5]!;
        };
        for (const node of world.nodes) node.slowDisk(syncMs);
        const old = await connect();
        for (const name of Object.keys(operations)) {
          const rounds = defaultWrites.includes(name) ? 2 : 1;
          const timeoutMs = Math.max(10, Math.ceil(1.5 * rounds * (await medianMsOf(name, old, 5_000))));
          await medianMsOf(name, old, timeoutMs);
          await medianMsOf(name, await connect(), timeoutMs);
        }
      },
    });
    expect(errors).toEqual([]);
  });
});
