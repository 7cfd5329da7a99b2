/**
 * Staged faults that reach the memory limit. Puts may be refused then, but the checker `full` demands that
 * reads, deletes and adding nodes keep working.
 */
import type { Probe } from '../../history/probes.js';
import type { SimulatedClient } from '../../history/simulated-client.js';
import { largestLimitOf, type Machine } from '../../machines/machine.js';
import type { Undo } from '../fault.js';
import { ask, spares } from './member-faults.js';
import type { Stage } from './stage.js';

const ballastKeys = Array.from({ length: 48 }, (_, index) => `ballast${index}`);

/** The time within which a newcomer must get its share of the partitions. */
const growthMsMax = 12_000;

/**
 * Sends more data to all nodes at once than fits, so that the last values reach only some of their owners.
 */
export async function fillMemory(stage: Stage): Promise<Undo> {
  await stage.probes.run(ballast('put'));
  if ((await putBallast(stage, { share: 1.6 })) === 0)
    stage.object('full', 'no put was refused above the limit');
  await stage.sleep(stage.between(0, 2_000));
  // Read through every owner, because one coordinator might ask only owners that agree, and need no
  // write-back.
  await withClientOfEach(stage, async (clients) => {
    for (const client of clients)
      await expectSuccess(stage, [...ballast('get'), { kind: 'scan', key: 'ballast' }], [client]);
  });
  const [newcomer] = spares(stage);
  const way = stage.pick(['delete', 'grow', 'ask doctor'] as const);
  if (way === 'grow' && newcomer !== undefined) {
    newcomer.join({ memoryBytesMax: largestLimitOf(stage.members) });
    if (!(await stage.until(() => hasShare(stage, newcomer), growthMsMax)))
      stage.object('full', `a full cluster has not given ${newcomer.id} its share in ${growthMsMax} ms`);
  } else if (way === 'ask doctor') {
    stage.operator.call({ hasMemory: stage.chance(0.5) });
    await stage.operator.finish();
  }
  return dropBallast(stage);
}

/** A newcomer's limit is below its share from the start, or the cluster fills up while the newcomer merges. */
export async function joinTooSmall(stage: Stage): Promise<Undo | undefined> {
  const [newcomer] = spares(stage);
  if (newcomer === undefined) return fillMemory(stage);
  const join = (): void => newcomer.join({ memoryBytesMax: Math.floor(newcomer.memoryBytesMax / 4) });
  let isTooSmall = true;
  if (stage.chance(0.5)) {
    await putBallast(stage, { share: 0.6 });
    join();
  } else {
    join();
    isTooSmall = await fillWhileMerging(stage, newcomer);
  }
  // This is longer than a change waits for new owners that make no progress.
  await stage.sleep(6_000);
  if (isTooSmall && stage.view.layout.members.includes(newcomer.member))
    stage.object('full', `${newcomer.id} cannot hold its share, and was made an owner`);
  // Doctor does not know of a newcomer that was refused at its start, but its log says what it needs.
  if (!stage.members.includes(newcomer))
    await newcomer.restartWith({ memoryBytesMax: largestLimitOf(stage.members) });
  stage.operator.call();
  await stage.operator.finish();
  await dropBallast(stage);
  return leaveAgain(stage, newcomer);
}

/** Resolves with whether the newcomer reached its limit before it had merged everything. */
async function fillWhileMerging(stage: Stage, newcomer: Machine): Promise<boolean> {
  await stage.until(() => stage.view.next !== undefined, 4_000);
  // Writes reach the newcomer at once, but its requests for pages are slow.
  for (const member of stage.members) stage.slow(newcomer, member, 200);
  await putBallast(stage, { share: 0.6 });
  const isFull = (): boolean => (newcomer.engine?.liveBytes ?? 0) >= newcomer.memoryBytesMax;
  const isMerging = (): boolean =>
    newcomer.node
      ?.members()
      .some(({ id, partitionsLeft = 0 }) => id === newcomer.id && partitionsLeft > 0) === true;
  const hasFilledUp = (await stage.until(isFull, 1_000)) && isMerging();
  await stage.end();
  return hasFilledUp;
}

function hasShare(stage: Stage, newcomer: Machine): boolean {
  return stage.view.layout.members.includes(newcomer.member) && newcomer.isServing && !newcomer.isDoubtful;
}

/** Fills this share of the cluster's memory, and returns how many puts were refused. */
async function putBallast(stage: Stage, { share }: { readonly share: number }): Promise<number> {
  const { members, copies } = stage.view.layout;
  const roomBytes = (largestLimitOf(stage.members) * members.length) / copies / usedPerStoredByte;
  const valueBytes = Math.floor((share * roomBytes) / ballastKeys.length);
  const puts = ballast('put').map((probe) => ({ ...probe, valueBytes }));
  return (await withClientOfEach(stage, (clients) => stage.probes.run(puts, clients))).length;
}

/** Runs `use` with one client per owner. Each client contacts only its owner. */
async function withClientOfEach<Result>(
  stage: Stage,
  use: (clients: readonly SimulatedClient[]) => Promise<Result>,
): Promise<Result> {
  const clients = stage.members
    .filter(({ isOwner }) => isOwner)
    .map(({ host }) => stage.createClient([host]));
  const result = await use(clients);
  for (const client of clients) await client.close();
  return result;
}

/** The engine's capacity check counts a record with the room that it takes between two cleanings. */
const usedPerStoredByte = 1.4;

/** Checks that deletes succeed, and that they make room for puts. */
async function dropBallast(stage: Stage): Promise<Undo> {
  await expectSuccess(stage, [...ballast('get'), ...ballast('delete')]);
  await stage.sleep(500);
  await expectSuccess(stage, ballast('put'));
  return stage.end;
}

/** Keeps the cluster small, and so cheap to fill. */
async function leaveAgain(stage: Stage, newcomer: Machine): Promise<Undo> {
  await ask(stage, { remove: [newcomer.id] });
  await stage.until(() => newcomer.isSpare, 3_000);
  return stage.end;
}

async function expectSuccess(
  stage: Stage,
  probes: readonly Probe[],
  clients?: readonly SimulatedClient[],
): Promise<void> {
  const failures = await stage.probes.run(probes, clients);
  if (failures.length === 0) return;
  const kinds = [...new Set(probes.map(({ kind }) => kind))].join(', ');
  stage.object(
    'full',
    `${failures.length} of ${probes.length} operations (${kinds}) fail: ${failures[0]!.message}`,
  );
}

function ballast(kind: Probe['kind']): Probe[] {
  return ballastKeys.map((key) => ({ kind, key }));
}
