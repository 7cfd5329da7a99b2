import type { KvClient } from '@kv/client';

import { rareKey, swap, value as smallValue, watchedPut } from '../scenes/application.js';
import type { SceneParts } from '../scenes/condition.js';
import type { StartGateway } from '../scenes/gateway.js';
import { Load } from '../scenes/load.js';
import { playPhases, warmUpMs } from '../scenes/play-scene.js';
import { reportOfLostScene, rowsOf, type SceneReport } from '../scenes/report.js';
import { SceneCluster, zones } from '../scenes/scene-cluster.js';
import { calls, keyPrefix } from './calls.js';
import { sharedKeyLoads } from './shared-keys.js';
import type { Situation } from './situation.js';

export interface Play {
  /** Each timing of a situation has other random numbers in its clients, nodes, network and load. */
  readonly timing: number;
  readonly Client: typeof KvClient;
  readonly startGateway: StartGateway;
}

/** Measures how one client serves a situation. The same arguments always give the same report. */
export function playSituation(
  situation: Situation,
  { timing, Client, startGateway }: Play,
): Promise<SceneReport> {
  const { seed, condition, layout, consistency } = situation;
  const cluster = new SceneCluster({ ...condition, layout, seed: seed * 100 + timing, Client, consistency });
  const { world, machines, network } = cluster;
  const node = machines[zones.indexOf(situation.zone)]!;
  const load = new Load(cluster);
  const play = async (): Promise<SceneReport> => {
    node.clock.jump(condition.skewMs ?? 0);
    await Promise.all(machines.map((machine) => cluster.start(machine)));
    for (const { disk } of machines) disk.trouble.syncDelayMs = situation.syncMs;
    await world.sleep(warmUpMs);
    await condition.prepare?.({ cluster, node });

    const client = cluster.connect('near', situation.hasZone ? {} : { zone: undefined });
    const parts = { cluster, node, load, client };
    await startCalls(situation, parts);
    const stepMs = 1 + situation.syncMs + (layout.roundTripsMs['home']?.['near'] ?? 0);
    if (situation.sharedKeys !== undefined)
      await sharedKeyLoads[situation.sharedKeys]({ ...parts, startGateway, stepMs });
    await world.sleep(warmUpMs + 1_000 * cluster.newRandom().float());
    const bytesBefore = network.uplinks.carriedBytes;
    await playPhases(condition, parts);
    await load.finish();
    return {
      rows: rowsOf(load.samples),
      bytesBetweenZones: network.uplinks.carriedBytes - bytesBefore,
      hasLostLock: false,
      falseAlarms: [],
      lostPrevious: 0,
      defects: world.defects.map(({ message }) => message),
    };
  };
  return world.run(play).catch((error: unknown) => reportOfLostScene(String(error)));
}

async function startCalls(situation: Situation, { cluster, load, client }: SceneParts): Promise<void> {
  const keys = Array.from({ length: situation.keyCount }, (_, index) => `${keyPrefix}${index}`);
  const value = 'v'.repeat(situation.valueBytes);
  // Another client stores the values, so that the measured one learns nothing from that.
  const importer = cluster.connect('near');
  await importer.putMany(keys.map((key) => [key, value] as const));
  await importer.close();

  for (const { call, perSecond } of situation.rates) {
    const random = cluster.newRandom();
    // These calls come at a steadier pace than those of `load.add`, so that even rare ones meet each phase.
    load.repeat(() => {
      void load.measure(call, () => calls[call]({ client, keys, value, random }));
      return cluster.world.sleep((750 + 500 * random.float()) / perSecond);
    });
  }
  if (!situation.hasSmallCalls) return;
  load.add('side-get', 10, (random) => client.get(rareKey('page', random)));
  // Such a get asks a single node, so only a hedge saves it from a late answer.
  load.add('side-get-one', 20, (random) => client.get(rareKey('page', random), { consistency: 'one' }));
  load.add('side-put', 4, (random) => client.put(rareKey('page', random), smallValue));
  load.add('side-increment', 4, (random) => client.increment(rareKey('count', random)));
  load.add('side-transaction', 2, (random) =>
    swap(client, [rareKey('left', random), rareKey('right', random)]),
  );
  load.add('side-watch', 2, watchedPut(client));
}
