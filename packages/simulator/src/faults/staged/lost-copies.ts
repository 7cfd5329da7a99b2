/** Staged faults that take several copies of a partition at once, while all members come back (rule *Lost copies*). */
import { majorityOf, ownerLists } from '@kv/membership';

import { keyOfEachPartition } from '../../history/partition-of.js';
import type { Machine } from '../../machines/machine.js';
import type { Undo } from '../fault.js';
import type { Stage } from './stage.js';

type Fate = 'emptied' | 'damaged';

/** A key, with the owners of its partition. */
export interface Target {
  readonly key: string;
  readonly owners: readonly Machine[];
}

const verdictWithinMs = 15_000;
const lookEveryMs = 100;

/**
 * A write quorum loses its disks, or every copy is damaged or lost. No checker allows for a loss until the operator has agreed to it,
 * so any wrong answer before that is a violation. The refusal must outlast a restart.
 */
export async function loseTooManyCopies(stage: Stage): Promise<Undo | undefined> {
  const target = await writtenTarget(stage);
  if (target === undefined) return undefined;
  const { owners } = target;
  const fates = stage.pick<Fate[]>([
    owners.slice(0, majorityOf(owners)).map(() => 'emptied'),
    owners.map(() => 'damaged'),
    owners.map((_, index) => (index === 0 ? 'emptied' : 'damaged')),
  ])!;
  const mend = stage.cut(owners.slice(fates.length), owners.slice(0, fates.length));
  stage.burst(40);
  await stage.sleep(stage.pick([20, 80, 300])!);
  await strike(stage, target, fates);
  await mend();
  await expectRefusal(stage, target);
  if (stage.chance(0.5)) {
    await stage.restart(stage.pick(owners)!);
    await expectRefusal(stage, target);
  }
  stage.operator.call({ onRecover: () => stage.burst(300, { paceMs: 30 }) });
  return stage.end;
}

/** One copy stays whole, and less than a write quorum loses its disk. So no member may refuse anything. */
export async function loseFewCopies(stage: Stage): Promise<Undo | undefined> {
  const target = await writtenTarget(stage);
  if (target === undefined) return undefined;
  const fates = stage.pick<Fate[]>([['damaged'], ['damaged', 'damaged'], ['emptied']])!;
  await strike(stage, target, fates);
  await expectHealing(stage);
  return stage.end;
}

/** Each owner gets an empty disk as soon as the one before it is rebuilt. */
export async function replaceDisksInTurn(stage: Stage): Promise<Undo | undefined> {
  const target = await writtenTarget(stage);
  if (target === undefined) return undefined;
  for (const owner of target.owners) {
    await strike(stage, { ...target, owners: [owner] }, ['emptied']);
    await expectRebuild(stage, owner);
  }
  await expectHealing(stage);
  return stage.end;
}

/** All machines lose their power. That is no reason to refuse, even if they answer before they sync. */
export async function crashAllCopies(stage: Stage): Promise<Undo | undefined> {
  const { members } = stage;
  stage.burst(200);
  await stage.sleep(stage.between(20, 200));
  for (const machine of members) {
    machine.holdDown();
    if (!machine.syncsFirst) machine.becomesDoubtful();
  }
  await Promise.all(members.map((machine) => machine.powerLoss({ keptShare: 0 })));
  if (!members[0]!.syncsFirst) stage.allLostPower();
  for (const machine of members) machine.start();
  await expectHealing(stage);
  return stage.end;
}

/** Writes a key twice on all its owners, so that the loss of the second record shows the first. Returns undefined if that fails. */
export async function writtenTarget(stage: Stage): Promise<Target | undefined> {
  const lists = ownerLists(stage.view.layout);
  const [partition, key] = stage.pick([...keyOfEachPartition(lists.length)])!;
  for (let count = 0; count < 2; count += 1)
    if ((await stage.probes.run([{ kind: 'put', key, level: 'all' }])).length > 0) return undefined;
  return { key, owners: stage.members.filter(({ member }) => lists[partition]!.includes(member)) };
}

/** The first owners meet these fates while they are down together, and then start one after the other. */
async function strike(stage: Stage, { key, owners }: Target, fates: readonly Fate[]): Promise<void> {
  const victims = owners.slice(0, fates.length);
  await Promise.all(
    victims.map(async (machine, index) => {
      if (fates[index] === 'emptied') return machine.loseDisk({ hasSameFlags: stage.view.epoch === 1 });
      machine.holdDown();
      await machine.stop();
      machine.becomesDoubtful();
      machine.disk.rotValueOf(key);
    }),
  );
  for (const machine of victims) {
    machine.start();
    await stage.sleep(stage.pick([0, 0, 50, 1_200])!);
  }
}

export async function expectRefusal(stage: Stage, { key, owners }: Target): Promise<void> {
  const isSettled = async (): Promise<boolean> =>
    owners.every(({ isServing }) => isServing) && (await refusingAmong(stage, owners)).length > 0;
  if (!(await within(stage, isSettled)))
    stage.object('refusal', `no owner of ${key} refuses it, although too many of its copies are lost`);
  stage.burst(300);
  await stage.probes.run([{ kind: 'get', key }]);
}

export async function expectRebuild(stage: Stage, owner: Machine): Promise<void> {
  if (!(await stage.until(() => owner.isServing && !owner.isDoubtful, verdictWithinMs)))
    stage.object('refusal', `${owner.id} is not rebuilt after its disk was replaced`);
}

export async function expectHealing(stage: Stage): Promise<void> {
  const { members } = stage;
  const isHealed = async (): Promise<boolean> => {
    const [refusing] = await refusingAmong(stage, members);
    if (refusing !== undefined) stage.object('refusal', `${refusing.id} refuses partitions without a reason`);
    return refusing !== undefined || members.every(({ isServing, isDoubtful }) => isServing && !isDoubtful);
  };
  if (!(await within(stage, isHealed))) stage.object('refusal', 'the copies are not rebuilt by themselves');
}

async function refusingAmong(stage: Stage, machines: readonly Machine[]): Promise<Machine[]> {
  const statuses = await Promise.all(machines.map((machine) => stage.statusOf(machine)));
  return machines.filter((_, index) => statuses[index]?.refused !== undefined);
}

async function within(stage: Stage, isSo: () => Promise<boolean>): Promise<boolean> {
  const endMs = stage.nowMs + verdictWithinMs;
  while (stage.nowMs < endMs) {
    if (await isSo()) return true;
    await stage.sleep(lookEveryMs);
  }
  return false;
}
