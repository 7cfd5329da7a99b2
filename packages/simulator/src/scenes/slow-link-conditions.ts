import type { Condition, SceneParts } from './condition.js';

const keys = Array.from({ length: 50 }, (_, index) => `page:large:${index}`);
const entries = keys.map((key) => [key, 'v'.repeat(200_000)] as const);

/** A client must not take one node's slow link for a slow line of its own. */
export const slowLinkConditions: Readonly<Record<string, Condition>> = {
  'slow-link-gets': besideSlowLink({ 'large-get ms': 100 }, ({ load, client }) =>
    load.add('large-get', 10, (random) => client.get(random.pick(keys))),
  ),
  'slow-link-puts': besideSlowLink({ 'large-put ms': 100 }, ({ load, client }) =>
    load.add('large-put', 10, (random) => client.put(...random.pick(entries))),
  ),
  'slow-link-get-many': besideSlowLink({ 'work ms': 3_000 }, ({ load, client }) =>
    load.measure('work', () => client.getMany(keys)),
  ),
  'slow-link-put-many': besideSlowLink({ 'work ms': 1_000 }, ({ load, client }) =>
    load.measure('work', () => client.putMany(entries, { previous: false })),
  ),
};

/** The node sends to a client of its zone, or receives from it, at 5 Mbit/s. */
function besideSlowLink(figuresMax: Record<string, number>, work: (parts: SceneParts) => unknown): Condition {
  return {
    variants: ['lan/near', 'zones/near'],
    figuresMax,
    prepare: ({ cluster }) => cluster.connect('near').putMany(entries),
    async begin(parts) {
      const { cluster, node } = parts;
      const client = cluster.connect('near');
      await client.get('small');
      for (const side of ['from', 'to'] as const) cluster.network.throttle(node.host, side, 5);
      await work({ ...parts, client });
    },
  };
}
