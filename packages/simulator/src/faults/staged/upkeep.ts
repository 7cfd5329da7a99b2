/** Staged routine work of operators. In runs without other faults, no operation may fail. */
import { majorityOf, ownerLists } from '@kv/membership';

import type { Probe } from '../../history/probes.js';
import { firstPort, secondPort } from '../../machines/machine-flags.js';
import type { Undo } from '../fault.js';
import { ask, spares } from './member-faults.js';
import type { Stage } from './stage.js';

const changeMsMax = 25_000;

/** Rule *Transfer*: the factor rises again while the copies that were given up are still being dropped, which slow disks draw out. */
export async function lowerAndRaiseFactor(stage: Stage): Promise<Undo> {
  await growTo(stage, 3);
  for (const machine of stage.members) stage.slowDisk(machine, stage.between(100, 250));
  const hasCopies = (copies: number): boolean =>
    stage.view.next === undefined && stage.view.layout.copies === copies;
  const lowered = stage.pick([1, 1, 2])!;
  await insist(stage, { replicationFactor: lowered }, () => hasCopies(lowered));
  // Check the quorums directly. These few records are rebuilt before an operation times out, but clients of a
  // real cluster would wait in vain.
  const stalled = new Set<number>();
  await insist(stage, { replicationFactor: 3 }, () => {
    for (const partition of partitionsWithoutQuorum(stage)) stalled.add(partition);
    return hasCopies(3);
  });
  if (stalled.size > 0)
    stage.object('available', `raising the factor left ${stalled.size} partitions without a quorum`);
  return stage.end;
}

/** Returns the partitions that lack a quorum among their new owners in the current change. */
function partitionsWithoutQuorum({ view: { next }, members }: Stage): number[] {
  const lists = next === undefined ? [] : ownerLists(next);
  return [...lists.keys()].filter((partition) => {
    const owners = lists[partition]!;
    const counting = members.filter(
      (machine) => owners.includes(machine.member) && !machine.isDoubtfulIn(partition),
    );
    return counting.length < majorityOf(owners);
  });
}

/** A member is started with its directory at another address, at times while a newcomer enters. */
export async function moveMember(stage: Stage): Promise<Undo> {
  await growTo(stage, 3);
  const machine = stage.members[0]!;
  if (stage.chance(0.4)) {
    spares(stage)[0]?.join();
    await stage.until(() => stage.view.next !== undefined, 2_000);
  }
  const port = machine.port === firstPort ? secondPort : firstPort;
  // At its old address, the founders' list of peers would say that all members have moved back (rule *Addresses*).
  const others = stage.members
    .filter((other) => other !== machine)
    .map(({ id, host }) => ({ id, address: host }));
  const list = port === firstPort ? { peers: others } : {};
  await machine.restartWith({ port, advertise: `${machine.id}:${port}`, ...list });
  stage.operator.call({ mayRecover: () => false });
  return stage.end;
}

/**
 * The oldest member is removed, and is started with an empty directory as a first server is. It founds a cluster of its own at an
 * address that applications still list. They must not see an empty store, and doctor must tell.
 */
export async function restartRemovedFirst(stage: Stage): Promise<Undo | undefined> {
  if (stage.machines.length < 4) return undefined;
  await growTo(stage, 4);
  const first = stage.members.find(({ id }) => id === stage.view.members[0]!.id)!;
  const probes = Array.from({ length: 4 }, (_, index): Probe => ({ kind: 'put', key: `order${index}` }));
  await stage.probes.run(probes);
  if (!(await insist(stage, { remove: [first.id] }, () => first.isSpare))) return stage.end;
  first.startStray({ isListed: stage.chance(0.3) });
  await stage.until(() => first.isServing, 4_000);
  const endpoints = [first.host, stage.members[0]!.host];
  // The history's checkers judge what these clients read. Refusing to choose between two clusters is right,
  // too.
  for (const probe of probes) {
    const client = stage.createClient(endpoints);
    await stage.probes.run([{ ...probe, kind: 'get' }], [client]);
    await client.close();
  }
  const findings = await stage.operator.examine(endpoints);
  if (first.isServing && !findings.some(({ severity }) => severity === 'problem'))
    stage.object('way-out', `kv doctor finds no problem while ${first.id} serves a cluster of its own`);
  await first.stopStray();
  return stage.end;
}

async function growTo(stage: Stage, members: number): Promise<void> {
  const newcomers = spares(stage).slice(0, Math.max(0, members - stage.members.length));
  for (const machine of newcomers) machine.join();
  const isGrown = (): boolean =>
    stage.view.next === undefined &&
    stage.members.every(({ isOwner }) => isOwner) &&
    stage.view.layout.members.length >= members;
  await stage.until(isGrown, changeMsMax);
}

/** Repeats a request until the cluster accepts it. Resolves with whether the change was done in time. */
export async function insist(
  stage: Stage,
  request: Parameters<typeof ask>[1],
  isDone: () => boolean,
): Promise<boolean> {
  const endMs = stage.nowMs + changeMsMax;
  while (!(await ask(stage, request)) && stage.nowMs < endMs) await stage.sleep(50);
  if (await stage.until(isDone, endMs - stage.nowMs)) return true;
  stage.object('way-out', `${JSON.stringify(request)} is not done after ${changeMsMax} ms`);
  return false;
}
