/** Helpers for tests that run in a simulated cluster, on virtual time. */
import type { KvClient } from '@kv/client';
import { simulateDrawn as simulate } from '@kv/simulator';

export type World = Parameters<Parameters<typeof simulate>[0]['scenario']>[0];

export async function simulated<Result>(scenario: (world: World) => Promise<Result>): Promise<Result> {
  return (await simulate({ seed: 1, scenario })).result;
}

/** Returns clients that have connected already. */
export async function clientsOf(world: World, count: number): Promise<KvClient[]> {
  const clients = Array.from({ length: count }, () => world.client());
  await Promise.all(clients.map((client) => client.get('any')));
  return clients;
}

export async function all<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const list = [];
  for await (const item of items) list.push(item);
  return list;
}

export const keysOf = (client: KvClient): Promise<string[]> => all(client.keys());
