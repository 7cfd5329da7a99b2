/** Runs two gateways under load on simulated nodes with their faults, and adds outages that are longer than the gateways' own limits. */
import { KvError } from '@kv/client';
import { simulateDrawn as simulate, type Surroundings } from '@kv/simulator';

import type { Client } from '../../src/ports.js';
import type { RawClient } from '../raw-client.js';
import { KeyLoad } from './key-load.js';
import { MessageLoad } from './message-load.js';
import { type SimulatedGateway, startSimulatedGateway } from './simulated-gateway.js';

/** The simulator's last fault has begun by then. */
export const faultsMs = 70_000;

/** @param plant may put a bug between a gateway and its cluster. Such a run has more of the faults that show it. */
export async function runGateways(seed: number, plant?: (client: Client) => void) {
  const scenario = async (world: Surroundings) => {
    const { nowMs, random, sleep } = world;
    const defects: string[] = [];
    const gateways: SimulatedGateway[] = [];
    const unordered = seed % 5 === 1;
    for (const options of [
      { closeInOutage: seed % 2 === 0, unordered },
      { waitMsMax: 200_000, unordered },
    ])
      gateways.push(await startSimulatedGateway(world, options, (error) => defects.push(String(error))));
    const state = { phase: 'faults' as 'faults' | 'settling' | 'over' };
    for (const { client } of gateways) {
      loseAnswers(
        client,
        () => state.phase === 'faults' && random.below(plant === undefined ? 50 : 10) === 0,
      );
      plant?.(client);
    }
    const keys = new KeyLoad(world, seed % 3 === 2);
    const messages = new MessageLoad(world);
    // The rounds of all connections begin within a few milliseconds, so that they race.
    const repeat = async (everyMs: number, work: () => Promise<void>): Promise<void> => {
      while (state.phase === 'faults')
        await work().then(() => sleep(everyMs - (nowMs() % everyMs) + 4 * random.float()));
    };
    const loads = [0, 1, 2, 3].flatMap((index) => {
      const gateway = gateways[index % 2]!;
      const caller = reconnecting(gateway);
      const publisher = reconnecting(gateway);
      return [
        repeat(400, () => keys.callOnce(caller(), index, index % 2 === 1)),
        repeat(700, () =>
          Promise.all([0, 1].map(() => messages.publish(publisher(), index, gateway))).then(),
        ),
      ];
    });
    for (const gateway of [...gateways, ...gateways]) {
      void sleep(random.below(8_000)).then(async () => {
        while (state.phase !== 'over')
          await messages.listen(gateway, gateway.connect()).then(() => sleep(100));
      });
    }

    const endMs = nowMs() + faultsMs;
    if (plant === undefined) {
      await sleep(random.below(40_000));
      await random.pick([stopAllNodes, freezeAllNodes, cutOffAfterBatch, cutOffAfterBatch])(
        world,
        random.pick(gateways),
      );
    } else {
      // The gateways first race with each other.
      await sleep(50_000);
      for (let round = 0; round < 2; round += 1) {
        await sleep(8_000);
        await cutOffAfterBatch(world, gateways[1]!, 14_000);
      }
    }
    await sleep(Math.max(8_000, endMs - nowMs()));
    state.phase = 'settling';
    await world.endFaults();
    await Promise.all(loads);
    await sleep(16_000);
    const violations = [...defects, ...messages.judge(), ...(await keys.judge(gateways[1]!.connect()))];
    if ((await gateways[0]!.connect().send('PING')) !== '+PONG') violations.push('a gateway stays closed');
    state.phase = 'over';
    await Promise.all(gateways.map((gateway) => gateway.stop()));
    return { violations, acknowledged: keys.acknowledged, heard: messages.heard };
  };
  const { result, traceHash } = await simulate({ seed, faults: true, scenario });
  return { ...result, traceHash };
}

/**
 * Returns a function that gives the current connection. A command that `--close-in-outage` leaves unanswered is reported as `TRYAGAIN`, so
 * the checks demand that it has had no effect.
 */
function reconnecting(gateway: SimulatedGateway): () => RawClient {
  let client: RawClient | undefined;
  return () => {
    if (gateway.options.closeInOutage !== true) return (client ??= gateway.connect());
    if (client?.socket.writable === true) return client;
    client = gateway.connect();
    const reply = client.reply.bind(client);
    client.reply = async () => (await reply()).replace(/^closed$/, '-TRYAGAIN the connection has closed');
    return client;
  };
}

async function stopAllNodes({ nodes, random, sleep }: Surroundings): Promise<void> {
  await Promise.all(nodes.map((node) => node.kill()));
  await sleep(2_000 + random.below(45_000));
  for (const node of nodes) node.start();
}

async function freezeAllNodes({ nodes, random, sleep }: Surroundings): Promise<void> {
  const ms = 2_000 + random.below(20_000);
  for (const node of nodes) node.pause(ms);
  await sleep(ms);
}

/** Cuts a gateway off just when its next batch is stored, so that it cannot know. The other gateway delivers the batch, and later sees it again. */
async function cutOffAfterBatch(
  { random, sleep }: Surroundings,
  gateway: SimulatedGateway,
  ms = 2_000 + random.below(60_000),
): Promise<void> {
  let heal: (() => void) | undefined;
  loseAnswers(gateway.client, (key) => {
    if (heal !== undefined || !key.includes('/batch/')) return false;
    heal = gateway.cutOff();
    return true;
  });
  await sleep(ms);
  heal?.();
  heal = () => undefined;
}

/** Lets stored writes end `unknown`. The simulator's faults seldom do that, because the client asks again until its time is up. */
export function loseAnswers(client: Client, isLost: (key: string) => boolean): void {
  for (const method of ['put', 'increment', 'transaction', 'commit'] as const) {
    const write = client[method].bind(client) as (...words: unknown[]) => Promise<unknown>;
    Object.assign(client, {
      async [method](...words: unknown[]) {
        const result = await write(...words);
        if (isLost(String(words[0])))
          throw new KvError('timeout', 'the answer was lost', { outcome: 'unknown' });
        return result;
      },
    });
  }
}
