import { subscribe, unsubscribe } from 'node:diagnostics_channel';

import type { KvClient, OperationEvent } from '@kv/client';

import type { RoundTripsMs } from '../src/network/network.js';
import type { Plan } from '../src/plan/plan.js';
import { type PlanOptions, simulatePlan, type ZonedSurroundings } from '../src/simulate/simulate.js';

export interface ZonesOptions<Result> extends Pick<PlanOptions<Result>, 'scenario'> {
  /** The zone of each node. The nodes have the ids `a`, `b`, `c` and so on. */
  readonly zones: readonly string[];
  readonly roundTripsMs: RoundTripsMs;
  /** How far the clock of each node is off. By default the clocks are exact. */
  readonly skewsMs?: readonly number[];
  readonly partitions?: number;
  readonly seed?: number;
}

export const threeRegions = { x: { y: 20, z: 70 }, y: { z: 90 } } as const;

/** By this time the nodes have probed each other, and have spread the owners of each key over the zones. */
const settleMs = 15_000;

/**
 * Runs a scenario on virtual time against nodes in zones, and returns its result. Nothing fails by
 * itself. A round trip takes 0.1 ms more than `roundTripsMs` says, and a sync takes up to 1 ms.
 */
export async function simulateZones<Result>(options: ZonesOptions<Result>): Promise<Result> {
  const { result } = await simulatePlan(planOf(options), {
    scenario: async (surroundings) => {
      await surroundings.sleep(settleMs);
      return options.scenario(surroundings);
    },
  });
  return result;
}

function planOf({ zones, roundTripsMs, skewsMs, partitions = 16, seed = 1 }: ZonesOptions<unknown>): Plan {
  return {
    seed,
    profile: 'zones',
    cluster: {
      nodes: zones.length,
      zones,
      roundTripsMs,
      partitions,
      replicationFactor: 3,
      durability: 'always',
      snapshotIntervalMs: 0,
      requestTimeoutMs: 5_000,
      purging: 'never',
      delayMs: 0.05,
      delayVariesMs: 0,
      skewsMs: skewsMs ?? zones.map(() => 0),
      rates: zones.map(() => 1),
    },
    clients: [],
    operations: [],
    watchers: [],
    faults: [],
    safetyMs: 0,
  };
}

/** Lets a new client learn the ring and measure the nodes. */
export async function warmedUp(client: KvClient, { sleep }: ZonedSurroundings): Promise<KvClient> {
  for (let round = 0; round < 5; round += 1) {
    await client.get('first');
    await sleep(500);
  }
  return client;
}

/** Returns the endpoints of 300 gets in a row, which outlast two turns of 128. */
export async function endpointsOfGets(client: KvClient): Promise<string[]> {
  const endpoints = new Set<string>();
  const note = (event: unknown): void => void endpoints.add((event as OperationEvent).endpoint!);
  subscribe('kv:client:operation', note);
  try {
    for (let index = 0; index < 300; index += 1) await client.get(`key${index}`, { consistency: 'one' });
  } finally {
    unsubscribe('kv:client:operation', note);
  }
  return [...endpoints].sort();
}
