import { expect, test } from '@jest/globals';
import { simulateDrawn as simulate, type Surroundings } from '@kv/simulator';

import type { GatewayOptions } from '../../src/index.js';
import { codeOf } from '../stage.js';
import { type SimulatedGateway, startSimulatedGateway } from './simulated-gateway.js';

interface Scene extends Surroundings {
  readonly start: (options: Partial<GatewayOptions>) => Promise<SimulatedGateway>;
}

/** Takes the first nodes away, and resolves when they begin to return. */
type Fault = (scene: Scene, count: number, ms: number) => Promise<void>;

const closes = { closeInOutage: true };
const waits = { waitMsMax: 60_000 };

const faults = {
  async killed({ nodes, sleep }, count, ms) {
    await Promise.all(nodes.slice(0, count).map((node) => node.kill()));
    await sleep(ms);
    for (const node of nodes.slice(0, count)) node.start();
  },
  async frozen({ nodes, sleep }, count, ms) {
    for (const node of nodes.slice(0, count)) node.pause(ms);
    await sleep(ms);
  },
  async 'cut off'({ nodes, partition, sleep }, count, ms) {
    const ids = nodes.map(({ id }) => id);
    const heals = ids.slice(0, count).map((id, index) => partition([id], ids.slice(index + 1)));
    await sleep(ms);
    for (const heal of heals) heal();
  },
} satisfies Record<string, Fault>;

/** Combines each kind of fault with these counts of lost nodes and of all nodes. */
function casesOf(...sizes: [number, number][]) {
  const kinds = Object.keys(faults) as (keyof typeof faults)[];
  return sizes.flatMap((size) => kinds.map((kind): [number, number, typeof kind] => [...size, kind]));
}

const outages = casesOf([3, 3], [2, 3], [2, 5]);

async function play(nodes: number, act: (scene: Scene) => Promise<void>): Promise<void> {
  const defects: unknown[] = [];
  const scenario = (world: Surroundings): Promise<void> =>
    act({
      ...world,
      start: (options) => startSimulatedGateway(world, options, (error) => defects.push(error)),
    });
  // With this seed each key has three replicas, and the first two nodes share some keys.
  await simulate({ seed: 2, nodes, scenario });
  expect(defects).toEqual([]);
}

/** Sends a command every 400 ms, each on a key of its own. Resolves with the codes of the replies once the connection has closed. */
async function sendUntilClosed({ sleep }: Scene, gateway: SimulatedGateway, verb: string, prefix: string) {
  const client = gateway.connect();
  const replies: Promise<string>[] = [];
  while (client.socket.writable) {
    replies.push(client.send(verb, `${prefix}${replies.length}`, 1));
    await Promise.race([sleep(400), client.closed]);
  }
  return (await Promise.all(replies)).map(codeOf);
}

test.each(outages)(
  'with %d of %d nodes %s, --close-in-outage answers what it has begun, and is closed from seven seconds on until they return',
  (count, size, kind) =>
    play(size, async (scene) => {
      const { client, sleep, start } = scene;
      const gateways = [await start(closes), await start({ ...closes, ...waits }), await start(closes)];
      const busy = gateways.slice(0, 2);
      const loads = Promise.all([
        Promise.all(busy.map((each, index) => sendUntilClosed(scene, each, 'INCRBY', `${index}:`))),
        ...busy.map((each) => sendUntilClosed(scene, each, 'PUBLISH', 'news')),
        sendUntilClosed(scene, busy[0]!, 'SUBSCRIBE', 'other'),
        gateways[2]!.connect().closed,
      ]);
      await sleep(1_000);

      const ended = faults[kind](scene, count, 10_000);

      expect(await Promise.race([loads.then(() => 'closed'), sleep(7_000)])).toBe('closed');
      gateways.push(await start(closes));
      await ended;
      expect(gateways.map(({ log }) => log.length)).toEqual([1, 1, 1, 1]);
      for (const gateway of gateways) expect(await gateway.connect().send('PING')).toBe('closed');
      await sleep(4_000);
      for (const gateway of gateways) expect(await gateway.connect().send('SET', 'k', 1)).toBe('+OK');
      for (const [index, codes] of (await loads)[0].entries()) {
        const values = await client().getMany(codes.map((_, at) => `${index}:${at}`));
        for (const [at, code] of codes.entries())
          if (code !== '-UNKNOWN') expect(values[at]).toBe(code === ':1' ? '1' : undefined);
      }
    }),
);

test.each(casesOf([1, 3]))('with %d of %d nodes %s, --close-in-outage closes nothing', (count, size, kind) =>
  play(size, async (scene) => {
    const early = await scene.start(closes);

    const ended = faults[kind](scene, count, 10_000);
    const late = await scene.start(closes);
    await ended;

    expect([...early.log, ...late.log]).toEqual([]);
  }),
);

test('--close-in-outage closes nothing while slow disks make commands fail', () =>
  play(3, async (scene) => {
    const gateway = await scene.start(closes);
    for (const node of scene.nodes) node.slowDisk(4_000);

    const codes = sendUntilClosed(scene, gateway, 'INCRBY', 'n');
    await scene.sleep(12_000);
    await gateway.stop();

    expect([gateway.log, (await codes).includes(':1')]).toEqual([[], false]);
  }));

test('--close-in-outage closes nothing while commands succeed, even if every check fails', () =>
  play(3, async (scene) => {
    const gateway = await scene.start(closes);
    gateway.client.health = () => Promise.resolve({ canRead: false, canWrite: false, reason: 'too slow' });

    void sendUntilClosed(scene, gateway, 'INCRBY', 'n');
    await scene.sleep(8_000);

    expect(gateway.log).toEqual([]);
  }));

test('--close-in-outage closes although the gateway itself keeps refusing commands', () =>
  play(3, async (scene) => {
    const gateway = await scene.start(closes);
    const half = Buffer.alloc(4_600_000);

    void faults.killed(scene, 3, 10_000);
    for (let round = 0; round < 3; round += 1) {
      await gateway.connect().send('MSET', 'a', half, 'b', half);
      await scene.sleep(2_000);
    }

    expect(gateway.log.at(-1)).toContain('closed the port');
  }));

test('with both flags, a read waits through a freeze of five seconds', () =>
  play(3, async (scene) => {
    const gateway = await scene.start({ ...closes, ...waits });

    void faults.frozen(scene, 3, 5_000);

    expect(await gateway.connect().send('GET', 'k')).toBe('$-1');
    await scene.sleep(3_000);
    expect(gateway.log).toEqual([]);
  }));

test.each(outages)(
  'with %d of %d nodes %s, --max-wait-ms gives the true answer to writes that arrive from three seconds on',
  (count, size, kind) =>
    play(size, async (scene) => {
      const gateway = await scene.start(waits);
      await gateway.connect().send('SET', 'k', 1);
      const replies: Promise<string[]>[] = [];

      void faults[kind](scene, count, 8_000);
      await scene.sleep(3_000);
      for (let n = 0; n < 7; n += 1) {
        replies.push(gateway.connect().pipeline(`INCR a${n}`, `SET b${n} 1 NX`, `SET c${n} 1`));
        await scene.sleep(1_000);
      }

      expect(await Promise.all(replies)).toEqual(replies.map(() => [':1', '+OK', '+OK']));
    }),
);
