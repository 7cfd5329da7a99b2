import { expect, test } from '@jest/globals';
import { type KvClient, KvError, type PutIfOptions } from '@kv/client';
import { simulateDrawn as simulate, type Surroundings } from '@kv/simulator';

import type { GatewayOptions } from '../../src/index.js';
import { type SimulatedGateway, startSimulatedGateway } from './simulated-gateway.js';

type Client = KvClient<'binary', 'binary'>;

const roundTripMs = 250;

/** @param adapt changes the gateway's client before the gateway starts */
async function play(
  adapt: (client: Client, world: Surroundings) => void,
  act: (gateway: SimulatedGateway, world: Surroundings) => Promise<void>,
  options: Partial<GatewayOptions> = {},
): Promise<void> {
  const defects: unknown[] = [];
  const scenario = async (world: Surroundings): Promise<void> => {
    const own = world.client({ keyEncoding: 'binary', valueEncoding: 'binary' });
    adapt(own, world);
    const client = (() => own) as Surroundings['client'];
    const gateway = await startSimulatedGateway({ ...world, client }, options, (error) =>
      defects.push(error),
    );
    await world.sleep(1_000);
    await act(gateway, world);
  };
  await simulate({ seed: 1, scenario });
  expect(defects).toEqual([]);
}

/** Lets a rival change the key `hot` before each write. A write that has less time than it takes fails as it would at a node. */
function losing(writeMs: number) {
  return (client: Client, { client: connect, sleep }: Surroundings): void => {
    const rival = connect();
    const lose = async (timeoutMs = Infinity): Promise<void> => {
      await sleep(Math.min(writeMs, timeoutMs));
      if (timeoutMs < writeMs)
        throw new KvError('timeout', 'nodes are down or slow', { outcome: 'not-applied' });
      await rival.increment('hot');
    };
    const put = client.put.bind(client);
    const transaction = client.transaction.bind(client);
    const commit = client.commit.bind(client);
    client.commit = (request, options) => lose(options?.timeoutMs).then(() => commit(request, options));
    client.put = (async (key, value, options) => {
      await lose(options?.timeoutMs);
      return put(key, value, options as PutIfOptions);
    }) as Client['put'];
    client.transaction = (act, options) =>
      transaction(async (tx) => {
        const result = await act(tx);
        await lose();
        return result;
      }, options);
  };
}

test.each([
  ['a command', 200, [['APPEND', 'hot', 1]]],
  ['a command whose last write is cut off', 700, [['APPEND', 'hot', 1]]],
  ['a MULTI', 700, [['MULTI'], ['INCR', 'hot'], ['INCR', 'other'], ['EXEC']]],
  [
    'a delete behind a command',
    700,
    [
      ['APPEND', 'hot', 1],
      ['DEL', 'other'],
      ['DEL', 'hot'],
    ],
  ],
])(
  '%s that loses every race names the conflict, also on a connection that waits for the key',
  (_, writeMs, commands) =>
    play(losing(writeMs), async (gateway, { client }) => {
      await client().put('other', '1');

      const replies = await Promise.all(
        [gateway.connect(), gateway.connect()].map((each) => each.pipeline(...commands)),
      );

      const named = expect.stringMatching(/-TRYAGAIN .* other clients kept changing a key/);
      expect(replies.map((all) => all.at(-1))).toEqual([named, named]);
      expect(replies.join()).not.toMatch(/overloaded|slow/);
    }),
);

test('a MULTI that loses every race names the key', () =>
  play(losing(700), async (gateway) => {
    const replies = await gateway.connect().pipeline(['MULTI'], ['INCR', 'hot'], ['INCR', 'other'], ['EXEC']);

    expect(replies.at(-1)).toMatch(/kept changing a key .* most often on the key "hot"/);
  }));

test('commands stop naming a conflict when the races have ended and the cluster stays slow', () => {
  let hasRival = true;
  return play(
    (client, world) => {
      losing(700)(client, world);
      const put = client.put.bind(client);
      client.put = (async (key, value, options) => {
        if (hasRival) return put(key, value, options as PutIfOptions);
        await world.sleep(options!.timeoutMs!);
        throw new KvError('timeout', 'nodes are down or slow', { outcome: 'not-applied' });
      }) as Client['put'];
    },
    async (gateway, { sleep }) => {
      const replies = [];
      for (let index = 0; index < 30; index++) {
        hasRival = index < 4;
        replies.push(gateway.connect().send('APPEND', 'hot', 1));
        await sleep(500);
      }

      const all = await Promise.all(replies);
      expect(all[0]).toContain('other clients kept changing a key');
      expect(all.slice(-10).join()).not.toContain('other clients kept changing a key');
    },
  );
});

test('a command that times out without a conflict keeps the error of the cluster', () =>
  play(losing(10_000), async (gateway) => {
    expect(await gateway.connect().send('APPEND', 'hot', 1)).toBe('-TRYAGAIN nodes are down or slow');
  }));

test('a commit that has waited for another on its keys is not refused because the nodes are far', () =>
  play(
    (client, { sleep }) => {
      const status = client.status.bind(client);
      const transaction = client.transaction.bind(client);
      client.status = (...words) => sleep(roundTripMs).then(() => status(...words));
      client.transaction = (act, options) => sleep(4 * roundTripMs).then(() => transaction(act, options));
    },
    async (gateway, { sleep }) => {
      const first = gateway.connect().send('MSET', 'a', 1, 'b', 1);
      await sleep(10);
      const second = gateway.connect().send('MSET', 'a', 2, 'b', 2);

      expect(await Promise.all([first, second])).toEqual(['+OK', '+OK']);
    },
  ));

test('a gateway with closeInOutage starts open although its first check must connect to far nodes', () =>
  play(
    (client, { nowMs, sleep }) => {
      const health = client.health.bind(client);
      const connectedAtMs = nowMs() + 4 * roundTripMs;
      client.health = async (options) => {
        const waitMs = Math.max(0, connectedAtMs - nowMs());
        if (waitMs > options!.timeoutMs!) return { canRead: false, canWrite: false, reason: 'silence' };
        await sleep(waitMs);
        return health(options);
      };
    },
    async (gateway) => {
      expect([await gateway.connect().send('PING'), ...gateway.log]).toEqual(['+PONG']);
    },
    { closeInOutage: true },
  ));
