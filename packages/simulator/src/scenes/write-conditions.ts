import type { KvClient } from '@kv/client';

import { rareKey, value } from './application.js';
import type { Condition, SceneParts } from './condition.js';
import { zones } from './scene-cluster.js';

const calm = { isCalm: true, duringMs: 3_000 };

/** A reserved version is good for a second, so a put after this pause has none. */
const putPauseMs = 1_500;

/** Ways of writing that must not fail, lose or fall behind on a healthy cluster. */
export const writeConditions: Readonly<Record<string, Condition>> = {
  'calm-put-after-one': { ...calm, variants: ['zones'], begin: overwriteDrafts },
  // One round trip to the nearest other region takes 70 ms.
  'calm-occasional-put': {
    ...calm,
    variants: ['regions'],
    figuresMax: { 'occasional-put ms': 100 },
    begin: putNowAndThen,
  },
  'calm-counted-orders': {
    ...calm,
    variants: ['regions'],
    figuresMax: { 'order ms': 500 },
    begin: takeOrders,
  },
  'racing-puts-in-change': { variants: ['regions'], duringMs: 1_000, begin: raceWhileMembersChange },
};

/** Each default put follows another client's put at `one`, and has to overwrite it. */
function overwriteDrafts({ cluster, load }: SceneParts): void {
  const drafter = cluster.connect('home', { consistency: 'one' });
  const editor = cluster.connect('near');
  const random = cluster.newRandom();
  const overwrite = async (key: string): Promise<void> => {
    await drafter.put(key, 'draft');
    await editor.put(key, 'final');
    await cluster.world.sleep(50);
    const stored = await editor.get(key, { consistency: 'all' });
    if (stored !== 'final') throw new Error(`${key} holds ${stored} after the final put`);
  };
  load.repeat(() => load.measure('overwrite', () => overwrite(rareKey('post', random))));
}

/** The client keeps reading, so none of its nodes is ever due for a check. */
async function putNowAndThen({ cluster, load }: SceneParts): Promise<void> {
  const reader = cluster.connect('near');
  await reader.put('profile', value);
  load.add('steady-get', 10, () => reader.get('catalogue'));
  load.repeat(async () => {
    await cluster.world.sleep(putPauseMs);
    await load.measure('occasional-put', () => reader.put('profile', value));
  });
}

/** Half of the orders read their key first. A lone increment of their counter makes the next ones wait for a moment. */
function takeOrders({ cluster, load }: SceneParts): void {
  const shop = cluster.connect('near');
  load.add('order', 20, (random) =>
    storeOrder(shop, rareKey('order', random), { readsFirst: random.float() < 0.5 }),
  );
  load.add('correction', 0.5, () => shop.increment('orders', -1));
}

function storeOrder(
  shop: KvClient,
  key: string,
  { readsFirst }: { readonly readsFirst: boolean },
): Promise<void> {
  return shop.transaction(async (transaction) => {
    if (readsFirst) await transaction.get(key);
    transaction.put(key, value);
    transaction.increment('orders');
  });
}

/** Four clients keep putting one key, while a node joins and is removed again. */
async function raceWhileMembersChange({ cluster, node, client, load }: SceneParts): Promise<void> {
  const { world } = cluster;
  for (const [index, zone] of [...zones, zones[0]].entries()) {
    const racer = cluster.connect(zone);
    load.repeat(async () => {
      await load.measure('racing-put', () => racer.put('state', value));
      await world.sleep(1 + index);
    });
  }
  const founders = [...cluster.machines];
  const awaitChangeOf = async (epoch: number): Promise<void> => {
    while (founders.some(({ view }) => view!.epoch < epoch + 2 || view!.next)) await world.sleep(100);
  };
  await world.sleep(1_500);
  const { epoch } = node.view!;
  const newcomer = cluster.createMachine('new', 'home');
  newcomer.join();
  await cluster.start(newcomer);
  await awaitChangeOf(epoch);
  const joinedEpoch = node.view!.epoch;
  await client.changeMembers({ remove: [newcomer.id] });
  await awaitChangeOf(joinedEpoch);
}
