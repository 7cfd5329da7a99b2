import { holdLockAndWatch, observeHealth } from '../history/false-alarms.js';
import { startApplication } from './application.js';
import { addClusterWideLoad } from './cluster-wide-load.js';
import { type Condition, onsetMs, type SceneParts } from './condition.js';
import { connectGateway, type StartGateway } from './gateway.js';
import { Load } from './load.js';
import { type Phase, rowsOf, type SceneReport } from './report.js';
import { SceneCluster, zones } from './scene-cluster.js';
import { sceneNamed } from './scenes.js';

export interface SceneTask {
  readonly scene: string;
  readonly seed: number;
}

/** First the nodes, and then the clients, get this long to connect and to measure their round trips. */
export const warmUpMs = 3_000;
const duringMsDefault = 7_000;
const afterMsDefault = 4_000;

/** Measures how an application is served in one scene. The same task always gives the same report. */
export function playScene({ scene, seed }: SceneTask, startGateway: StartGateway): Promise<SceneReport> {
  const { condition, layout, zone } = sceneNamed(scene);
  const cluster = new SceneCluster({ ...condition, layout, seed });
  const { world, machines, network } = cluster;
  const node = machines.at(zone === 'any' ? (seed - 1) % machines.length : zones.indexOf(zone))!;
  const load = new Load(cluster);
  return world.run(async () => {
    node.clock.jump(condition.skewMs ?? 0);
    await Promise.all(machines.map((machine) => cluster.start(machine)));
    await world.sleep(warmUpMs);
    await condition.prepare?.({ cluster, node });

    const client = cluster.connect('near');
    const impatient = cluster.connect('near', { timeoutMs: layout.shortTimeoutMs });
    const { send: redis } = await connectGateway(cluster, startGateway);
    const heldLock = await client.lock('leader', { ttlMs: 5_000 });
    startApplication(load, { client, impatient, redis });
    const parts = { cluster, node, load, client };
    if (layout.hasClusterWideLoad === true) await addClusterWideLoad(parts, startGateway);
    // The seed decides where the condition begins between two probes.
    await world.sleep(warmUpMs + 1_000 * cluster.newRandom().float());

    const falseAlarms = new Set<string>();
    const end = new AbortController();
    if (condition.isCalm === true) {
      const observing = { report: (alarm: string) => void falseAlarms.add(alarm), signal: end.signal };
      await holdLockAndWatch(client, { name: 'the application', prefix: 'quiet:' }, observing);
      void observeHealth(cluster, observing, condition);
    }

    const bytesBefore = network.uplinks.carriedBytes;
    await playPhases(condition, parts);
    await load.finish();
    end.abort();
    return {
      rows: rowsOf(load.samples),
      bytesBetweenZones: network.uplinks.carriedBytes - bytesBefore,
      hasLostLock: heldLock.signal.aborted,
      falseAlarms: [...falseAlarms],
      lostPrevious: load.lostPrevious,
      defects: world.defects.map(({ message }) => message),
    };
  });
}

export async function playPhases(
  { begin, duringMs = duringMsDefault, end, afterMs = afterMsDefault }: Condition,
  parts: SceneParts,
): Promise<void> {
  const play = (phase: Phase, leastMs: number, act?: Condition['begin']): Promise<unknown> => {
    parts.load.phase = phase;
    return Promise.all([act?.(parts), parts.cluster.world.sleep(leastMs)]);
  };
  if (begin !== undefined) await play('onset', onsetMs, begin);
  await play('during', duringMs);
  if (end !== undefined) await play('after', afterMs, end);
}
