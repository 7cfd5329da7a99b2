import type { KvClient } from '@kv/client';

import { rareKey, value } from './application.js';
import { type Condition, onsetMs, type SceneParts } from './condition.js';
import { restartInTurn } from './fault-conditions.js';

interface Crowd {
  readonly clients: number;
  /** Each client begins this many operations a second. */
  readonly perSecond: number;
}

/** A process of the crowd gets a new client when it is started again. */
interface ApplicationProcess {
  client: KvClient;
}

/** A client of the quiet crowd has seldom heard from a node within the last two seconds. */
const active: Crowd = { clients: 150, perSecond: 3 };
const quiet: Crowd = { clients: 400, perSecond: 0.3 };

/** The crowd connects within this time at first. */
const arrivalMs = 4_000;
const recoveryMs = 3_000;

type Disturbance = (parts: SceneParts, processes: readonly ApplicationProcess[]) => unknown;

const disturbances: Readonly<Record<string, Disturbance>> = {
  calm: () => undefined,
  pause,
  async killed({ cluster, node }) {
    await node.kill();
    await cluster.world.sleep(onsetMs);
    await cluster.start(node);
  },
  'rolling-restart': restartInTurn,
  start({ cluster, load }, processes) {
    for (const process of processes) process.client = cluster.connect('near');
    return Promise.all(processes.map(({ client }) => load.measure('crowd-first', () => client.get('row:0'))));
  },
};

/** Hundreds of processes, each with a client of its own, use a cluster that has most of its CPU time to spare. */
export const crowdConditions: Readonly<Record<string, Condition>> = {
  ...Object.fromEntries(
    Object.entries(disturbances).flatMap(([name, disturb]) => [
      [`crowd-${name}`, crowdCondition(active, disturb)],
      [`crowd-quiet-${name}`, crowdCondition(quiet, disturb)],
    ]),
  ),
  // With half of their time in use, the nodes have little room for the checks that a pause causes.
  'crowd-busy-pause': { ...crowdCondition(active, pause), cpuCostFactor: 2 },
  // A read from another region takes at least 70 ms.
  'crowd-finds-near-node': {
    variants: ['regions'],
    cpuCostFactor: 0.3,
    duringMs: 2_000,
    figuresMax: { 'crowd ms': 15 },
    begin: startWithoutZone,
  },
};

function pause({ cluster, node }: SceneParts): Promise<void> {
  node.pause(300);
  return cluster.world.sleep(300);
}

/** Within a second 300 clients start, which have to measure the nodes to find the one in their region. */
async function startWithoutZone({ cluster, load }: SceneParts): Promise<void> {
  const clients = 300;
  for (let count = 0; count < clients; count += 1) {
    const client = cluster.connect('near', { zone: undefined });
    load.add('crowd', 1, (random) => client.get(rareKey('row', random), { consistency: 'one' }));
    await cluster.world.sleep(1_000 / clients);
  }
  // The nodes have asked the crowd to put off its measurements for five seconds.
  await cluster.world.sleep(5_000 + recoveryMs);
}

/** The phase `onset` holds the disturbance and the recovery from it, so `during` shows whether that recovery is complete. */
function crowdCondition(crowd: Crowd, disturb: Disturbance): Condition {
  return {
    variants: ['lan/home'],
    cpuCostFactor: 1,
    duringMs: 2_000,
    recovers: true,
    async begin(parts) {
      const { cluster, load } = parts;
      for (const { disk } of cluster.machines) disk.trouble.syncDelayMs = 2;
      const processes: ApplicationProcess[] = [];
      while (processes.length < crowd.clients) {
        processes.push(startProcess(parts, crowd));
        await cluster.world.sleep(arrivalMs / crowd.clients);
      }
      await cluster.world.sleep(recoveryMs);
      load.phase = 'before';
      await cluster.world.sleep(2_000);
      load.phase = 'onset';
      await disturb(parts, processes);
      await cluster.world.sleep(recoveryMs);
    },
  };
}

function startProcess({ cluster, load }: SceneParts, { perSecond }: Crowd): ApplicationProcess {
  const process = { client: cluster.connect('near') };
  load.add('crowd', perSecond, (random) => {
    const { client } = process;
    const draw = random.float();
    if (draw < 0.05) return client.increment(rareKey('count', random));
    return draw < 0.2 ? client.put(rareKey('row', random), value) : client.get(rareKey('row', random));
  });
  return process;
}
