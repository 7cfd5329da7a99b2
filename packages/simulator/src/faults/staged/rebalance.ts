/**
 * `kv node rebalance`:
 * a cluster of release 0.1 moves its scattered partitions into groups (rules *Joint quorums*, *Transfer* and *Epochs*).
 */
import { spreadOf, type View } from '@kv/membership';

import type { Machine } from '../../machines/machine.js';
import type { Undo } from '../fault.js';
import { ask, join, leave, replace, underWrites } from './member-faults.js';
import type { Stage } from './stage.js';

/** How long the operator repeats a request that the cluster refuses or loses. */
const insistMsMax = 5_000;

/**
 * Slow disks prolong the transfer, and one fault strikes during it. Once there are groups, the members change
 * instead.
 */
export async function rebalance(stage: Stage): Promise<Undo | undefined> {
  if (!isScattered(stage.view)) return stage.pick([join, leave, replace])!(stage);
  for (const machine of stage.members) stage.slowDisk(machine, stage.between(10, 40));
  await underWrites(stage, () => insist(stage));
  if (!(await stage.until(() => stage.view.next !== undefined, insistMsMax))) return stage.end;
  await stage.pick(troubles)!(stage, stage.members);
  await stage.until(() => stage.view.next === undefined, 3_000);
  return stage.end;
}

export function isScattered({ layout }: View): boolean {
  return spreadOf(layout).replicaSets > layout.members.length;
}

async function insist(stage: Stage): Promise<void> {
  const endMs = stage.nowMs + insistMsMax;
  while (!(await ask(stage, { rebalance: true })) && stage.nowMs < endMs) await stage.sleep(200);
}

type Trouble = (stage: Stage, members: readonly Machine[]) => Promise<void>;

const troubles: readonly Trouble[] = [loseDisk, losePower, split, fillDisk];

async function loseDisk(stage: Stage, members: readonly Machine[]): Promise<void> {
  // Members that receive partitions are doubtful, and no disk may be lost beside them.
  const machine = members.find((each) => stage.mayLoseData(each));
  await (machine === undefined ? stage.restart(members[0]!) : stage.lose(machine));
}

async function losePower(stage: Stage, members: readonly Machine[]): Promise<void> {
  const struck = stage.chance(0.5) ? members : members.slice(0, 2);
  for (const machine of struck) machine.holdDown();
  await Promise.all(struck.map((machine) => machine.powerLoss({ keptShare: stage.between(0, 1) })));
  await stage.sleep(stage.between(100, 3_000));
  for (const machine of struck) machine.start();
}

/** Splits the network, sometimes for so long that the change is given up. */
async function split(stage: Stage, members: readonly Machine[]): Promise<void> {
  const mend = stage.cut(members.slice(0, 2), members.slice(2));
  await stage.sleep(stage.between(500, 6_000));
  await mend();
}

async function fillDisk(stage: Stage, members: readonly Machine[]): Promise<void> {
  const makeRoom = stage.fill(members[0]!);
  await stage.sleep(stage.between(500, 6_000));
  await makeRoom();
}
