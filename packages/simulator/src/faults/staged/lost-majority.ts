/**
 * Staged faults that permanently lose more than the cluster tolerates. The operator is called, and must find
 * the way back to full service.
 */
import { ownerLists } from '@kv/membership';

import type { Machine } from '../../machines/machine.js';
import type { Undo } from '../fault.js';
import { ask, join, spares } from './member-faults.js';
import type { Stage } from './stage.js';

type Fate = 'gone' | 'emptied';

/**
 * Makes the owners of a partition lose their quorum. Often the members are changing meanwhile, and the
 * survivors have missed the latest writes.
 * @param fates What happens to the victims. They take these fates in turn.
 */
export async function loseMajority(stage: Stage, fates: readonly Fate[]): Promise<Undo | undefined> {
  if (stage.members.length < 3) return join(stage);
  if (stage.chance(0.5)) await beginChange(stage);
  const victims = drawVictims(stage);
  if (stage.members.length + spares(stage).length - victims.length < 3) return undefined;
  const survivors = stage.members.filter((machine) => !victims.includes(machine));
  const mend = stage.cut(stage.chance(0.7) ? survivors : [], victims);
  stage.burst(40);
  await stage.sleep(stage.pick([20, 80, 300])!);
  for (const [index, victim] of victims.entries()) {
    // A victim that was removed meanwhile has already stopped.
    if (victim.isSpare) continue;
    if (fates[index % fates.length] === 'gone') await victim.vanish();
    else await victim.loseDisk({ hasSameFlags: stage.view.epoch === 1 });
  }
  await mend();
  // In half of the cases, a supervisor restarts the victims before anybody runs doctor.
  if (stage.chance(0.5)) for (const victim of victims) victim.start();
  await stage.sleep(stage.between(3_000, 100));
  const unlucky = stage.chance(0.4) ? survivors.slice(0, 1) : [];
  stage.operator.call({
    onRecover: () => {
      stage.burst(300, { paceMs: 30 });
      for (const machine of unlucky.splice(0)) void strikeInRecovery(stage, machine);
    },
  });
  return stage.end;
}

/**
 * Rule *Transfer*: a member is down during a join, and comes back with its disk while another one is gone for good. Only one machine is
 * lost, so the way out must not need `kv recover`.
 */
export async function missJoin(stage: Stage): Promise<Undo | undefined> {
  const [newcomer] = spares(stage);
  const [absent, dying] = stage.members;
  if (stage.view.layout.copies < 3) return join(stage);
  if (newcomer === undefined) return undefined;
  absent!.holdDown();
  await absent!.kill();
  newcomer.join();
  const hasEntered = (): boolean => newcomer.isOwner && stage.view.layout.members.includes(newcomer.member);
  if (await stage.until(hasEntered, 12_000)) {
    stage.burst(40);
    await stage.sleep(stage.between(50, 1_500));
    await dying!.vanish();
  }
  absent!.start();
  // Rule *Absent owners*: if the others purged without this member, it needs both other owners to be rebuilt.
  stage.operator.call({ mayRecover: () => absent!.wasLeftOut });
  return stage.end;
}

/** A survivor restarts, or is gone too, before the recovery has ended. */
async function strikeInRecovery(stage: Stage, machine: Machine): Promise<void> {
  if (!(await stage.until(() => stage.view.isRecovery, 500))) return;
  await stage.sleep(stage.pick([0, 5, 40])!);
  const isLast = !stage.members.some((other) => other !== machine && !other.isGone && !other.everLostData);
  if (isLast || stage.chance(0.4)) await stage.restart(machine);
  else if (!machine.isSpare) await machine.vanish();
}

async function beginChange(stage: Stage): Promise<void> {
  const { members, copies } = stage.view.layout;
  const [newcomer] = spares(stage);
  const replicationFactor = stage.pick(stage.factors.filter((factor) => factor !== copies))!;
  if (stage.chance(0.3)) void ask(stage, { replicationFactor });
  else if (members.length > copies && stage.chance(0.5)) void ask(stage, { remove: [stage.members[0]!.id] });
  else newcomer?.join();
  await stage.until(() => stage.view.next !== undefined, 2_000);
  await stage.sleep(stage.pick([0, 10, 60, 150])!);
}

/**
 * Picks half of a partition's old or new owners or more, and sometimes all. It always spares one old member.
 */
function drawVictims(stage: Stage): Machine[] {
  const { layout, next = layout } = stage.view;
  const owners = stage.pick(ownerLists(stage.pick([layout, next])!))!;
  const count = stage.chance(0.2) ? owners.length : Math.ceil(owners.length / 2);
  const spared = stage.members.findLast(({ member }) => layout.members.includes(member));
  const candidates = stage.members.filter(({ member }) => owners.includes(member));
  return candidates.filter((machine) => machine !== spared).slice(0, count);
}
