/** Rule *Absent owners*: several members stay away while keys are deleted, as those of a lost zone do. */
import { majorityOf, ownerLists } from '@kv/membership';

import type { Machine } from '../../machines/machine.js';
import type { Undo } from '../fault.js';
import { ask, spares } from './member-faults.js';
import { deleteAndRest } from './purge-faults.js';
import type { Stage } from './stage.js';
import { calmDown, splitByZone, strike } from './zone-faults.js';

/** By this time the others have found the members to be away, and have run several rounds. */
const absenceMs = 6_000;
const settleMsMax = 10_000;

/** A zone misses deletes, and comes back when they are purged. Other faults may strike meanwhile. */
export async function keepZoneAway(stage: Stage): Promise<Undo> {
  const { zone, others } = await splitByZone(stage);
  const parts = stage.chance(0.3) ? [zone.slice(0, 1), zone.slice(1)] : [zone];
  const returns: Undo[] = [];
  for (const part of parts) returns.push(await strike(stage, part));
  // This is about the time at which the others leave the zone out.
  await deleteAndRest(stage, stage.between(1_500, 4_000));
  if (stage.chance(0.3)) await stage.restart(stage.pick(others)!);
  if (returns.length > 1) await returns.shift()!();
  await deleteAndRest(stage, absenceMs / 2);
  if (stage.chance(0.2)) await stage.lose(stage.pick(others)!);
  for (const comeBack of returns) await comeBack();
  if (stage.chance(0.3)) cutOff(stage, inZoneOf(stage.pick(others)!, others));
  stage.burst(2_000, { only: 'get', paceMs: 1_000 });
  await stage.sleep(2_000);
  await stage.end();
  return calmDown(stage);
}

/** Several members stay away while one condition of the rule fails. None of them may be left out. */
export async function breakCondition(stage: Stage): Promise<Undo | undefined> {
  const { zone, others } = await splitByZone(stage);
  if (!(await settle(stage))) return undefined;
  const play = stage.pick([splitTwoZones, loseDisk, loseCoOwner, loseVoters, joinMeanwhile, keepFiveCopies])!;
  await play(stage, zone, others);
  await stage.end();
  return calmDown(stage);
}

type Machines = readonly Machine[];

async function splitTwoZones(stage: Stage, zone: Machines, others: Machines): Promise<void> {
  stage.cut(zone, inZoneOf(others[0]!, others));
  await expectNoneLeftOut(stage, 'a third zone reaches it');
}

async function loseDisk(stage: Stage, zone: Machines, others: Machines): Promise<void> {
  cutOff(stage, zone);
  await stage.lose(others[0]!);
  await expectNoneLeftOut(stage, `${others[0]!.id} has lost its disk`);
}

/** Each partition has an owner in each zone, so the further member shares some with the lost zone. */
async function loseCoOwner(stage: Stage, zone: Machines, others: Machines): Promise<void> {
  const { voters } = stage.view.layout;
  cutOff(stage, [...zone, others.find(({ member }) => !voters.includes(member)) ?? others[0]!]);
  await expectNoneLeftOut(stage, 'a partition has no quorum');
}

/** Takes a majority of the voters away, if that many share no partition. */
async function loseVoters(stage: Stage): Promise<void> {
  const { layout } = stage.view;
  const lost: Machine[] = [];
  for (const voter of stage.members.filter(({ member }) => layout.voters.includes(member))) {
    const coOwners = ownerLists(layout).flatMap((owners) => (owners.includes(voter.member) ? owners : []));
    if (!lost.some(({ member }) => coOwners.includes(member))) lost.push(voter);
  }
  if (lost.length < majorityOf(layout.voters)) return;
  cutOff(stage, lost);
  await expectNoneLeftOut(stage, 'the voters have no quorum');
}

/** The change waits for the new owners in the lost zone. */
async function joinMeanwhile(stage: Stage, zone: Machines): Promise<void> {
  const [spare] = spares(stage);
  if (spare === undefined || zone.length < 2) return;
  spare.join();
  const isChanging = (): boolean => stage.members.some(({ view }) => view?.next !== undefined);
  if (!(await stage.until(isChanging, settleMsMax))) return;
  const { epoch } = stage.view;
  cutOff(stage, zone);
  await expectNoneLeftOut(stage, 'the members are changing', () => stage.view.epoch === epoch);
}

async function keepFiveCopies(stage: Stage, zone: Machines): Promise<void> {
  await ask(stage, { replicationFactor: 5 });
  if (!(await stage.until(() => stage.view.layout.copies === 5, settleMsMax))) return;
  await settle(stage);
  const mend = cutOff(stage, zone);
  await expectNoneLeftOut(stage, 'there are five copies');
  await mend();
  await calmDown(stage);
  await ask(stage, { replicationFactor: 3 });
}

/** The members are asked before the fault ends, because the condition may hold for a moment while it ends. */
async function expectNoneLeftOut(stage: Stage, although: string, isStillSo = () => true): Promise<void> {
  await deleteAndRest(stage, absenceMs);
  const statuses = await Promise.all(stage.members.map((machine) => stage.statusOf(machine)));
  const blockers = statuses.flatMap((status) => status?.purging?.blockers ?? []);
  const leftOut = blockers.find(({ reason }) => reason === 'left-out');
  if (leftOut !== undefined && isStillSo())
    stage.object('available', `the copies of ${leftOut.id} count no more, although ${although}`);
}

/** Resolves with whether all members serve whole copies in the newest view. */
function settle(stage: Stage): Promise<boolean> {
  const isWell = ({ isServing, isDoubtful, view }: Machine): boolean =>
    isServing && !isDoubtful && view?.epoch === stage.view.epoch;
  return stage.until(() => stage.view.next === undefined && stage.members.every(isWell), settleMsMax);
}

function cutOff(stage: Stage, machines: Machines): Undo {
  const rest = stage.machines.filter((machine) => !machines.includes(machine));
  return stage.cut(machines, rest);
}

function inZoneOf({ zone }: Machine, machines: Machines): Machines {
  return machines.filter((machine) => machine.zone === zone);
}
