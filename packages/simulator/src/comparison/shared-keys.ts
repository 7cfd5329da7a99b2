/** Loads in which several calls or connections meet on one key, so that one can hold up another. */
import type { SeededRandom } from '@kv/testing';

import { rareKey } from '../scenes/application.js';
import type { SceneParts } from '../scenes/condition.js';
import { connectGateway, type StartGateway } from '../scenes/gateway.js';

interface SharedKeyParts extends SceneParts {
  readonly startGateway: StartGateway;
  /** A step of a write takes about this long, which is a sync and a round trip between zones. */
  readonly stepMs: number;
}

export const sharedKeyLoads = {
  'popular keys'({ client, load, stepMs }) {
    const perSecond = Math.min(20, 200 / stepMs);
    const keyOf = (random: SeededRandom): string => `popular:${random.below(2)}`;
    load.add('popular-get', perSecond, (random) => client.get(keyOf(random)));
    load.add('popular-put', perSecond, (random) => client.put(keyOf(random), '1'));
    load.add('popular-increment', perSecond / 4, (random) => client.increment(keyOf(random)));
    load.add('popular-update', perSecond / 10, (random) => client.update(keyOf(random), () => '2'));
    load.add('popular-transaction', perSecond / 10, (random) => {
      const key = keyOf(random);
      return client.transaction(async (tx) => tx.put(key, (await tx.get(key)) ?? '3'));
    });
  },

  /** Each request counts for one of twenty tenants, and renews a session. A connection could not run that many commands one by one. */
  async 'popular keys at a gateway'({ cluster, load, startGateway, stepMs }) {
    const gateway = await connectGateway(cluster, startGateway);
    const connections = [gateway.openPipeline(), gateway.openPipeline()];
    load.add('gateway-request', Math.min(100, 500 / stepMs), async (random) => {
      const send = random.pick(connections);
      const limit = `limit:${Math.floor(20 * random.float() ** 2)}`;
      await Promise.all([send('INCR', limit), send('EXPIRE', limit, '60')]);
      await send('SET', rareKey('session', random), 'ada', 'EX', '3600');
    });
  },

  'writes at all'({ client, load }) {
    load.add('put-all', 0.5, () => client.put('setting', 'on', { consistency: 'all' }));
    load.add('get-beside-put-all', 10, () => client.get('setting'));
  },
} satisfies Record<string, (parts: SharedKeyParts) => Promise<void> | void>;

export type SharedKeyLoad = keyof typeof sharedKeyLoads;
