import type { KvClient } from '@kv/client';

import { rareKey, swap, value } from './application.js';
import type { SceneParts } from './condition.js';
import { connectGateway, type Gateway, type StartGateway } from './gateway.js';
import type { Operation } from './load.js';

const users = 20;
const ordersOfUser = 10;

/** Adds ranges, scans and pub/sub, which involve all nodes, and enough updates to meet every node. */
export async function addClusterWideLoad(
  { cluster, node, load, client }: SceneParts,
  startGateway: StartGateway,
): Promise<void> {
  const orders = Array.from({ length: users }, (_, user) => orderKeysOf(`order:${user}:`)).flat();
  await client.putMany(orders.map((key) => [key, value] as const));
  const publisher = await connectGateway(cluster, startGateway);
  const subscriber = await connectGateway(cluster, startGateway);

  // The serving node decides which others are asked, so each one outside the affected zone serves listings.
  const listers = cluster.machines
    .filter(({ zone }) => zone !== node.zone)
    .map((machine) => cluster.connect('near', { zone: undefined }, { machines: [machine] }));
  for (const lister of [client, ...listers]) {
    load.add(
      'range',
      4,
      listing((prefix) => lister.keys({ prefix })),
    );
    load.add(
      'scan',
      1,
      listing((prefix) => scanKeys(lister, prefix)),
    );
  }
  load.add('message', 5, await deliveredMessage(publisher, subscriber));
  load.add('increment', 20, (random) => client.increment(rareKey('count', random)));
  load.add('transaction', 30, (random) => swap(client, [rareKey('left', random), rareKey('right', random)]));
}

function orderKeysOf(prefix: string): string[] {
  return Array.from({ length: ordersOfUser }, (_, order) => `${prefix}${order}`);
}

/** The returned operation lists the orders of one user, and fails unless it gets each of them once. */
function listing(list: (prefix: string) => AsyncIterable<string>): Operation {
  return async (random) => {
    const prefix = `order:${random.below(users)}:`;
    const keys: string[] = [];
    for await (const key of list(prefix)) keys.push(key);
    if (keys.sort().join() !== orderKeysOf(prefix).join())
      throw new Error(`the listing of ${prefix} has the keys [${keys.join()}]`);
  };
}

async function* scanKeys(client: KvClient, prefix: string): AsyncGenerator<string> {
  for await (const { key } of client.scan({ prefix })) yield key;
}

/** The returned operation lasts from a `PUBLISH` until its message has reached the subscriber. */
async function deliveredMessage(publisher: Gateway, subscriber: Gateway): Promise<Operation> {
  const listeners: (() => void)[] = [];
  await subscriber.subscribe('news', (message) => listeners[Number(message)]!());
  return async () => {
    const message = String(listeners.length);
    const heard = new Promise<void>((resolve) => listeners.push(resolve));
    await publisher.send('PUBLISH', 'news', message);
    await heard;
  };
}
