/** Grows a cluster one node at a time while clients work, and judges it with the usual checkers. */
import { ownerLists, type View } from '@kv/membership';
import { createSeededRandom } from '@kv/testing';
import { check } from '@kv/testing/checkers';

import { createSimulatedCluster, type SimulatedCluster } from '../machines/simulated-cluster.js';
import { isSettled } from '../operator/full-service.js';
import { drawOperations } from '../plan/draw-operations.js';
import { drawPlan } from '../plan/draw-plan.js';
import type { Plan } from '../plan/plan.js';
import { profiles } from '../plan/profiles.js';
import { World } from '../world/world.js';
import { Bursts } from './bursts.js';
import { runLiveness } from './liveness.js';
import { runClients } from './run-clients.js';
import { type RunViolation, violationOf, violationsOf } from './run-violation.js';
import { startCluster, stopCluster, waitUntil } from './start-and-stop.js';

export interface GrowthOptions {
  readonly seed: number;
  readonly founders: number;
  readonly nodes: number;
  readonly partitions: number;
  readonly onJoined?: (join: Join) => void;
}

export interface Join {
  readonly members: number;
  /** The virtual time from the newcomer's start until all members have the final view. */
  readonly tookMs: number;
  /** The number of partitions that kept none of their owners. */
  readonly partitionsHandedOver: number;
}

const joinMsMax = 120_000;
/** Clients get this much work per join. A join takes less time, so none runs without load. */
const loadMsPerJoin = 3_000;
const operationsPerJoin = 100;

/** No fault strikes, so an operation with default settings that fails is a violation. */
export async function growCluster(options: GrowthOptions): Promise<readonly RunViolation[]> {
  const plan = planOf(options);
  const world = new World({ eventsMax: Infinity });
  const cluster = createSimulatedCluster(plan, { world, bug: undefined });
  const problems = await world.run(async () => {
    if (!(await startCluster(cluster.machines, world)))
      return [violationOf('liveness', 'the cluster did not start')];
    const load = { clients: cluster.clients, world, bursts: new Bursts(world), endMs: Infinity };
    const failures = runClients(plan, load);
    const stalled = await joinInTurn({ ...cluster, world }, options);
    return [
      ...stalled,
      ...(await failures),
      ...(await runLiveness(plan, { ...cluster, world })),
      ...(await stopCluster(cluster, world)),
    ];
  });
  cluster.evidence.settle();
  cluster.recorder.expiresWithin(cluster.evidence.expiryToleranceMs);
  const verdict = check(cluster.recorder.history());
  return violationsOf(world.defects, [...problems, ...cluster.evidence.problems], [verdict]);
}

function planOf({ seed, founders, nodes, partitions }: GrowthOptions): Plan {
  const drawn = drawPlan(seed, { profile: 'upkeep', nodes });
  const joins = nodes - founders;
  const safetyMs = joins * loadMsPerJoin;
  const operations = drawOperations(createSeededRandom(seed), {
    clients: drawn.clients,
    safetyMs,
    profile: profiles.upkeep,
    count: joins * operationsPerJoin,
  });
  const cluster = { ...drawn.cluster, founders, partitions, replicationFactor: 3 };
  return { ...drawn, cluster, operations, safetyMs, faults: [] };
}

async function joinInTurn(
  run: SimulatedCluster & { readonly world: World },
  { onJoined }: GrowthOptions,
): Promise<RunViolation[]> {
  const { machines, evidence, world } = run;
  for (const machine of machines.filter(({ isSpare }) => isSpare)) {
    const before = evidence.views.newest!;
    const startedMs = world.nowMs;
    machine.join();
    if (!(await waitUntil(() => machine.isOwner && isSettled(run), { withinMs: joinMsMax, world })))
      return [violationOf('liveness', `${machine.id} got no partitions within ${joinMsMax} ms`)];
    const after = evidence.views.newest!;
    onJoined?.({
      members: after.members.length,
      tookMs: world.nowMs - startedMs,
      partitionsHandedOver: handedOver(before, after),
    });
  }
  return [];
}

function handedOver(before: View, after: View): number {
  const old = ownerLists(before.layout);
  return ownerLists(after.layout).filter((owners, partition) =>
    owners.every((owner) => !old[partition]!.includes(owner)),
  ).length;
}
