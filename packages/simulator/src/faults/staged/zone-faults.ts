/**
 * Rules *Clocks*, *Clock lead* and *Voters*: all nodes of one zone fail together, as those of one machine do.
 * The other zones must serve, and must neither follow that zone's clock nor be fenced by it.
 */
import type { Probe } from '../../history/probes.js';
import type { Machine } from '../../machines/machine.js';
import type { Undo } from '../fault.js';
import { ask } from './member-faults.js';
import type { Stage } from './stage.js';

const startMsMax = 6_000;
/** By this time all nodes have compared their clocks again, and trust each other. */
const calmMs = 3_000;

interface Split {
  readonly zone: readonly Machine[];
  readonly others: readonly Machine[];
}

export async function loseZone(stage: Stage): Promise<Undo> {
  const { zone } = await splitByZone(stage);
  const end = await strike(stage, zone);
  await stage.sleep(stage.between(500, 6_000));
  await end();
  return calmDown(stage);
}

/** While one zone is away, a member of another one restarts. It must serve, and the voters must still decide. */
export async function restartWithoutZone(stage: Stage): Promise<Undo> {
  const { zone, others } = await splitByZone(stage);
  const restarted = stage.pick(others)!;
  const end = await strike(stage, zone);
  await stage.restart(restarted);
  const without = `without zone ${zone[0]!.zone}`;
  if (!(await soon(stage, () => allServe(stage, [restarted]))))
    stage.object('available', `${restarted.id} does not serve after a restart ${without}`);
  else if (!(await changesView(stage, others))) stage.object('available', `no view is decided ${without}`);
  await end();
  return calmDown(stage);
}

/** In the zones x, x, y, z, the voters of x and of one other zone remain and restart. Their clocks have half of the weight, which is enough. */
export async function restartHalf(stage: Stage): Promise<Undo> {
  await splitByZone(stage);
  const { members } = stage;
  const voters = members.filter(({ member }) => stage.view.layout.voters.includes(member));
  const remaining = [voters.find(({ zone }) => zone === 'x')!, voters.find(({ zone }) => zone !== 'x')!];
  const start = await holdDown(
    members.filter((machine) => !remaining.includes(machine)),
    (machine) => machine.kill(),
  );
  for (const machine of remaining) {
    await stage.restart(machine);
    await stage.sleep(calmMs);
  }
  const puts = Array.from({ length: 24 }, (_, index): Probe => ({
    kind: 'put',
    key: `half${index}`,
    timeoutMs: 1_000,
  }));
  const failures = await stage.probes.run(puts);
  if (failures.length === puts.length)
    stage.object('available', `two zones that agree take no write: ${failures[0]!.message}`);
  await start();
  return calmDown(stage);
}

export async function misleadZone(stage: Stage): Promise<Undo> {
  await withWrongTime(stage, (await splitByZone(stage)).zone, () => stage.sleep(stage.between(5_000, 2_000)));
  return calmDown(stage);
}

/**
 * One zone has a wrong time while another one is away, or all others are. A member that remains may have restarted since, and then has never
 * heard the absent ones.
 */
export async function misleadZoneAlone(stage: Stage): Promise<Undo> {
  const { zone, others } = await splitByZone(stage);
  const absentZone = stage.chance(0.7) ? stage.pick(others)!.zone : undefined;
  const remaining = others.filter((machine) => (absentZone ?? machine.zone) !== machine.zone);
  const end = await strike(
    stage,
    others.filter((machine) => !remaining.includes(machine)),
  );
  const restarted = stage.chance(0.5) ? stage.pick(remaining) : undefined;
  if (restarted !== undefined) await stage.restart(restarted);
  await soon(stage, () => allServe(stage, remaining));
  await withWrongTime(stage, zone, async () => {
    if (await soon(stage, async () => !(await allServe(stage, remaining)), 3_500))
      stage.object('available', `zone ${zone[0]!.zone} has fenced a member whose clock is right`);
  });
  await end();
  return calmDown(stage);
}

/**
 * Chooses the zone of a random member, so a large zone is chosen more often. A member without a zone is chosen alone. Owners are spread over
 * the zones only by the first change.
 */
export async function splitByZone(stage: Stage): Promise<Split> {
  const [first, ...others] = stage.members;
  if (!first!.zone) return { zone: [first!], others };
  await stage.until(() => stage.view.epoch > 1 && stage.view.next === undefined, startMsMax);
  const { members } = stage;
  const isInZone = (machine: Machine): boolean => machine.zone === members[0]!.zone;
  return { zone: members.filter(isInZone), others: members.filter((machine) => !isInZone(machine)) };
}

/** Takes the machines away from the cluster, all in the same way, until the returned function is called. */
export async function strike(stage: Stage, machines: readonly Machine[]): Promise<Undo> {
  const peers = stage.machines.filter((machine) => !machines.includes(machine));
  const outages: (() => Undo | Promise<Undo>)[] = [
    () => holdDown(machines, (machine) => machine.kill()),
    () => holdDown(machines, (machine) => machine.powerLoss({ keptShare: 0 })),
    () => freeze(stage, machines),
    () => stage.cut(machines, peers),
    () => stage.cut(machines, [...peers, ...stage.clients]),
    () => (stage.chance(0.5) ? stage.cutOneWay(machines, peers) : stage.cutOneWay(peers, machines)),
  ];
  return stage.pick(outages)!();
}

export async function holdDown(
  machines: readonly Machine[],
  end: (machine: Machine) => Promise<void>,
): Promise<Undo> {
  for (const machine of machines) machine.holdDown();
  await Promise.all(machines.map(end));
  return () => {
    for (const machine of machines) machine.start();
  };
}

/** A pause cannot be cut short, so it is renewed in small steps. */
function freeze(stage: Stage, machines: readonly Machine[]): Undo {
  let isFrozen = true as boolean;
  const frozen = (async () => {
    while (isFrozen) {
      for (const machine of machines) machine.pause(500);
      await stage.sleep(400);
    }
  })();
  return () => {
    isFrozen = false;
    return frozen;
  };
}

/** Sessions are stored first. They outlive the fault, unless the cluster follows the wrong time. */
async function withWrongTime(
  stage: Stage,
  zone: readonly Machine[],
  meanwhile: () => Promise<void>,
): Promise<void> {
  // The error is between 1.5 seconds and an hour.
  const byMs = 1_500 * 2_400 ** stage.between(0, 1) * stage.pick([1, 1, -1])!;
  const setClocks = async (ms: number): Promise<void> => {
    const start = stage.chance(0.4) ? await holdDown(zone, (machine) => machine.kill()) : undefined;
    for (const { clock } of zone) clock.mislead(ms);
    await start?.();
  };
  await stage.probes.run(sessions('put'));
  await setClocks(byMs);
  await meanwhile();
  await stage.probes.run(sessions('get'));
  await setClocks(-byMs);
  await stage.sleep(calmMs);
  await stage.probes.run(sessions('get'));
}

export function sessions(kind: 'put' | 'get', ttlMs = 20_000): Probe[] {
  return Array.from({ length: 4 }, (_, index) => ({ kind, key: `session${index}`, ttlMs, timeoutMs: 1_000 }));
}

/** Setting the present replication factor takes a vote, and moves no data. */
function changesView(stage: Stage, among: readonly Machine[]): Promise<boolean> {
  const { epoch, layout } = stage.view;
  return soon(stage, async () => {
    await ask(stage, { replicationFactor: layout.replicationFactor }, among);
    return stage.view.epoch > epoch;
  });
}

/** Unlike `Machine.isServing`, a node's status also tells whether its clock is fenced. */
export async function allServe(stage: Stage, machines: readonly Machine[]): Promise<boolean> {
  const statuses = await Promise.all(machines.map((machine) => stage.statusOf(machine)));
  return statuses.every((status) => status?.serving === true);
}

export async function soon(
  stage: Stage,
  isSo: () => Promise<boolean>,
  withinMs = startMsMax,
): Promise<boolean> {
  for (const endMs = stage.nowMs + withinMs; stage.nowMs < endMs;) {
    if (await isSo()) return true;
    await stage.sleep(200);
  }
  return false;
}

export async function calmDown(stage: Stage): Promise<Undo> {
  await stage.until(() => stage.members.every(({ isServing }) => isServing), startMsMax);
  await stage.sleep(calmMs);
  return stage.end;
}
