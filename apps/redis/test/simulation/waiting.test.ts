import { expect, test } from '@jest/globals';
import { simulateDrawn as simulate, type Surroundings } from '@kv/simulator';

import { type GatewayOptions, startGateway } from '../../src/index.js';
import { heldBytesMax, pipelinedKeysMax, publishWaitMs } from '../../src/limits.js';
import { messagesUntil } from '../pubsub-stage.js';
import { encode, type RawClient } from '../raw-client.js';
import { codeOf, errorOfExec } from '../stage.js';
import { type SimulatedGateway, startSimulatedGateway } from './simulated-gateway.js';

interface Scene extends Surroundings {
  readonly gateway: SimulatedGateway;
  /** Kills all nodes, and returns a function that starts them again. */
  readonly outage: () => Promise<() => void>;
  readonly start: () => Promise<SimulatedGateway>;
  /** Resolves with the code of the reply, and the whole seconds that it took. */
  readonly timed: (reply: Promise<string>) => Promise<string>;
}

const waits = { waitMsMax: 60_000 };

async function play(options: Partial<GatewayOptions>, act: (scene: Scene) => Promise<void>): Promise<void> {
  const defects: unknown[] = [];
  const scenario = async (world: Surroundings): Promise<void> => {
    const { nodes, nowMs, sleep } = world;
    const start = () => startSimulatedGateway(world, options, (error) => defects.push(error));
    const outage = async () => {
      await Promise.all(nodes.map((node) => node.kill()));
      await sleep(100);
      return () => nodes.forEach((node) => node.start());
    };
    const timed: Scene['timed'] = async (reply) => {
      const beganMs = nowMs();
      return `${codeOf(await reply)} in ${Math.ceil((nowMs() - beganMs) / 1_000)} s`;
    };
    const gateway = await start();
    await sleep(100);
    await act({ ...world, gateway, outage, start, timed });
  };
  await simulate({ seed: 1, scenario });
  expect(defects).toEqual([]);
}

async function waitingOf(client: RawClient): Promise<string> {
  return (await client.send('INFO', 'clients'))
    .match(/(blocked_clients|kv_waiting_commands):\d+/g)!
    .join(' ');
}

test('PUBLISH waits five minutes, with the later replies of its connection, and other commands three seconds', () =>
  play({}, async ({ gateway, outage, sleep, timed }) => {
    const publisher = gateway.connect();
    const other = gateway.connect();
    await publisher.send('PUBLISH', 'news', 'before');
    await outage();

    const replies = [publisher.send('PUBLISH', 'news', 'x'), publisher.send('ECHO', 'x')].map(timed);

    expect(await timed(other.send('SET', 'k', 1))).toBe('-TRYAGAIN in 3 s');
    expect(
      await timed(other.pipeline('MULTI', 'PUBLISH news x', 'EXEC').then((all) => errorOfExec(all[2]))),
    ).toBe('-TRYAGAIN in 3 s');
    await sleep(200);
    expect(await waitingOf(other)).toBe('blocked_clients:1 kv_waiting_commands:2');
    expect(await Promise.all(replies)).toEqual([`-TRYAGAIN in ${publishWaitMs / 1_000} s`, '$1 in 300 s']);
  }));

test('at a gateway that starts during an outage, SUBSCRIBE waits for as long as it lasts, and gets the messages that wait', () =>
  play({}, async ({ outage, sleep, start }) => {
    const end = await outage();
    const gateway = await start();
    const subscriber = gateway.connect();
    const publisher = gateway.connect();
    const confirmation = subscriber.send('SUBSCRIBE', 'news');
    await sleep(publishWaitMs + 10_000);
    const large = 'x'.repeat(100_000);
    const replies = publisher.pipeline(['PUBLISH', 'news', large], 'PUBLISH news last');
    await sleep(40_000);

    end();

    expect([await confirmation, await replies]).toEqual(['*3 $9 subscribe $4 news :1', [':1', ':1']]);
    expect(await messagesUntil(subscriber, 'last')).toEqual([large, 'last']);
  }));

test('a subscriber that was closed during an outage, and has subscribed again, gets the messages that waited at another gateway', () =>
  play({}, async ({ gateway, outage, sleep, start }) => {
    const first = gateway.connect();
    const second = gateway.connect();
    const publisher = (await start()).connect();
    await first.send('SUBSCRIBE', 'news');
    await publisher.send('PUBLISH', 'other', 'x');
    const end = await outage();
    const replies = [publisher.send('PUBLISH', 'news', 'early')];
    expect(await first.reply()).toBe('closed');
    replies.push(second.send('SUBSCRIBE', 'news'), publisher.send('PUBLISH', 'news', 'late'));
    await sleep(5_000);

    end();

    await Promise.all(replies);
    await publisher.send('PUBLISH', 'news', 'end');
    expect(await messagesUntil(second, 'end')).toEqual(['early', 'late', 'end']);
  }));

test('with --max-wait-ms, every kind of command waits through an outage, and keeps its order', () =>
  play({ ...waits, keyPrefix: 'redis:' }, async ({ gateway, outage, sleep }) => {
    const cases: [commands: string[], lastReply: string][] = [
      [['SET a 1', 'INCR a', 'APPEND a x', 'GET a'], '$2 2x'],
      [['SET b 1', 'DEL b', 'SETNX b 2', 'MGET b none'], '*2 $1 2 $-1'],
      [['MSET c 1 d 2', 'RENAME c d', 'GET d'], '$1 1'],
      [['WATCH e', 'MULTI', 'INCR e', 'PUBLISH news x', 'PING', 'EXEC'], '*3 :1 :0 +PONG'],
      [['SCAN 0 MATCH none*'], '*2 $1 0 *0'],
      [['KEYS none*'], '*0'],
      [['SELECT 1', 'DBSIZE'], ':0'],
      [['SELECT 2', 'FLUSHDB'], '+OK'],
      [['PUBSUB NUMPAT'], ':0'],
    ];
    const end = await outage();
    await sleep(6_000);

    const replies = Promise.all(cases.map(([commands]) => gateway.connect().pipeline(...commands)));
    await sleep(20_000);
    end();

    expect((await replies).map((all) => all.find((reply) => reply[0] === '-') ?? all.at(-1))).toEqual(
      cases.map(([, reply]) => reply),
    );
  }));

test('with --max-wait-ms, a command gets TRYAGAIN after that time, and PING and INFO do not wait', () =>
  play(waits, async ({ gateway, outage, sleep, timed }) => {
    const client = gateway.connect();
    const probe = gateway.connect();
    await outage();

    const reply = timed(client.send('INCR', 'n'));
    await sleep(10_000);

    expect([await timed(probe.send('PING')), await waitingOf(probe)]).toEqual([
      expect.stringMatching(/^-TRYAGAIN in [01] s/),
      'blocked_clients:1 kv_waiting_commands:1',
    ]);
    expect(await reply).toBe('-TRYAGAIN in 60 s');
  }));

test('with --max-wait-ms, a write that may have taken effect is not repeated', () =>
  play(waits, async ({ gateway, nodes, sleep, timed }) => {
    const client = gateway.connect();
    await client.send('INCR', 'n');
    for (const node of nodes) node.pause(10_000);

    expect(await timed(client.send('INCR', 'n'))).toBe('-UNKNOWN in 3 s');

    await sleep(15_000);
    expect(['$1 1', '$1 2']).toContain(await client.send('GET', 'n'));
  }));

test.each([
  ['has published before', true],
  ['has not', false],
])('the waiting commands of a connection that ends are not tried again, at a gateway that %s', (_, isWarm) =>
  play(waits, async ({ gateway, outage, sleep }) => {
    const subscriber = gateway.connect();
    const leaving = gateway.connect();
    const staying = gateway.connect();
    await subscriber.send('SUBSCRIBE', 'news');
    if (isWarm) await staying.send('PUBLISH', 'other', 'x');
    const end = await outage();
    const replies = [leaving.pipeline('SET k 1', 'PUBLISH news left')];
    const stayed = staying.send('PUBLISH', 'news', 'stayed');
    await sleep(1_000);
    replies.push(leaving.pipeline('PUBLISH news too'));
    await sleep(4_000);

    leaving.socket.end();
    await sleep(200);
    end();

    expect((await Promise.all(replies)).flat().map(codeOf)).toEqual(Array(3).fill('-TRYAGAIN'));
    expect([await stayed, await staying.pipeline('PUBLISH news end', 'GET k')]).toEqual([
      ':1',
      [':1', '$-1'],
    ]);
    expect(await messagesUntil(subscriber, 'end')).toEqual(['stayed', 'end']);
  }),
);

test('a stop answers the waiting commands within three seconds, and confirms a SUBSCRIBE before it closes', () =>
  play(waits, async ({ gateway, outage, sleep, timed }) => {
    await gateway.connect().send('PUBLISH', 'news', 'x');
    await outage();
    const commands = ['SUBSCRIBE news', 'PUBLISH news x', 'SET k 1', 'WATCH k', 'KEYS *', 'PUBSUB NUMPAT'];
    const replies = Promise.all(commands.map((command) => gateway.connect().pipeline(command)));
    await sleep(20_000);

    expect(await timed(gateway.stop().then(() => 'stopped'))).toMatch(/ in [123] s/);

    expect((await replies).flat().map(codeOf)).toEqual(['*3', ...Array<string>(5).fill('-TRYAGAIN')]);
  }));

test('a connection whose commands wait is no longer read, and loses none of them', () =>
  play({}, async ({ gateway, outage, sleep }) => {
    const client = gateway.connect();
    const probe = gateway.connect();
    await client.send('PUBLISH', 'news', 'x');
    const end = await outage();

    const replies = Array.from({ length: 3 * pipelinedKeysMax }, () =>
      client.send('PUBLISH', 'news', 'x'.repeat(100)),
    );
    await sleep(5_000);

    expect(await waitingOf(probe)).toBe(`blocked_clients:1 kv_waiting_commands:${pipelinedKeysMax}`);
    end();
    expect(new Set(await Promise.all(replies))).toEqual(new Set([':0']));
  }));

test('many connections whose commands wait are paused before they hold too much together, and none is closed', () =>
  play({}, async ({ gateway, outage, sleep }) => {
    await gateway.connect().send('PUBLISH', 'news', 'x');
    await outage();
    const command = encode(['PUBLISH', 'news', Buffer.alloc(500_000)]);
    const clients = Array.from({ length: (1.5 * heldBytesMax) / 2 ** 24 }, () => gateway.connect());

    for (let round = 0; round < 17; round += 1) {
      for (const { socket } of clients) if (socket.writableLength === 0) socket.write(command);
      await sleep(100);
    }

    expect(clients.filter(({ socket }) => socket.destroyed)).toEqual([]);
  }));

test('--max-wait-ms refuses a number that was probably meant as seconds', async () => {
  await expect(startGateway({ endpoints: 'a:1', waitMsMax: 300 })).rejects.toThrow('--max-wait-ms must be');
});
