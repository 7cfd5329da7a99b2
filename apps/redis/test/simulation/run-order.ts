/** Runs pipelining connections at two gateways, on a healthy cluster or with the simulator's faults. */
import { simulateDrawn as simulate, type Surroundings } from '@kv/simulator';

import type { Client } from '../../src/ports.js';
import { OrderLoad } from './order-load.js';
import { faultsMs, loseAnswers } from './run-gateways.js';
import { type SimulatedGateway, startSimulatedGateway } from './simulated-gateway.js';

export interface OrderOptions {
  /** Only on a healthy cluster must every command succeed, and DEL be atomic. */
  readonly isHealthy: boolean;
  /** It may start gateways that have a planted bug. */
  readonly start?: typeof startSimulatedGateway;
}

/** A commit counts only if it has an increment. */
type CallCounts = Record<'getAtomic' | 'commit', number>;

const roundsMax = 20;

export async function runOrder(seed: number, { isHealthy, start = startSimulatedGateway }: OrderOptions) {
  const scenario = async (world: Surroundings) => {
    const { nowMs, random, sleep } = world;
    const defects: string[] = [];
    const gateways: SimulatedGateway[] = [];
    for (const options of [{}, seed % 2 === 0 ? { waitMsMax: 200_000 } : {}])
      gateways.push(await start(world, options, (error) => defects.push(String(error))));
    const state = { isOver: false, pauseMsMax: 0 };
    const calls = { getAtomic: 0, commit: 0 };
    for (const { client } of gateways) {
      countCalls(client, calls);
      loseAnswers(client, () => !isHealthy && random.below(50) === 0);
      delayCalls(client, world, () => (random.below(3) === 0 ? 2 * state.pauseMsMax * random.float() : 0));
    }
    const load = new OrderLoad(world, [...gateways, ...gateways]);
    const listen = async (): Promise<void> => {
      while (!state.isOver) await load.listen(gateways[1]!.connect()).then(() => sleep(100));
    };
    void listen();
    if (!isHealthy) void sleep(faultsMs).then(() => world.endFaults());

    for (let round = 0; round < roundsMax && nowMs() < faultsMs && load.violations.length === 0; round += 1) {
      if (!isHealthy) await sleep(random.below(5_000));
      state.pauseMsMax = random.pick([5, 20, 80]);
      await load.playRound(state.pauseMsMax, { isHealthy });
    }

    state.isOver = true;
    await Promise.all(gateways.map((gateway) => gateway.stop()));
    return { violations: [...defects, ...load.violations], acknowledged: load.acknowledged, calls };
  };
  return (await simulate({ seed, nodes: seed % 5 === 0 ? 5 : 3, faults: !isHealthy, scenario })).result;
}

function countCalls(client: Client, counts: CallCounts): void {
  const [getAtomic, commit] = [client.getAtomic.bind(client), client.commit.bind(client)];
  client.getAtomic = (keys, options) => {
    counts.getAtomic += 1;
    return getAtomic(keys, options);
  };
  client.commit = (request, options) => {
    if ([...(request.writes ?? [])].some(({ type }) => type === 'increment')) counts.commit += 1;
    return commit(request, options);
  };
}

/**
 * Holds calls back. The reads of one wave would otherwise travel together, and seldom have a write between them. And a PUBLISH would be
 * acknowledged before anyone could see the write behind it.
 */
function delayCalls(client: Client, { sleep }: Surroundings, drawDelayMs: () => number): void {
  for (const method of ['getEntry', 'getMetadata', 'getAtomic', 'put'] as const) {
    const call = client[method].bind(client) as (...words: unknown[]) => Promise<unknown>;
    Object.assign(client, {
      async [method](...words: unknown[]) {
        const options = words.pop() as { timeoutMs: number };
        const delayMs = Math.floor(Math.min(drawDelayMs(), options.timeoutMs / 2));
        if (delayMs > 0) await sleep(delayMs);
        return call(...words, { ...options, timeoutMs: options.timeoutMs - delayMs });
      },
    });
  }
}
