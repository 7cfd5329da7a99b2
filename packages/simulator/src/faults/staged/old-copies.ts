/** Staged faults that start nodes on old copies of their disks, as a restore of volume snapshots does (rule *Lost copies*). */
import { majorityOf } from '@kv/membership';
import type { MemoryFileSystem } from '@kv/testing';

import type { Machine } from '../../machines/machine.js';
import type { Undo } from '../fault.js';
import { expectHealing, expectRebuild, expectRefusal, type Target, writtenTarget } from './lost-copies.js';
import type { Stage } from './stage.js';

type Snapshots = ReadonlyMap<Machine, MemoryFileSystem>;

/** A node that runs alone has shown its log to a peer by this time. */
const shownAfterMs = 1_500;
const lookEveryMs = 20;

/**
 * A write quorum is restored from snapshots, or one of its disks is emptied instead. The owner that remembers them runs, but its
 * verdicts come late. So the old copies meet each other first, and one may be judged long before the other.
 *
 * @param replacesMachines whether the copies start on new machines, where they look like a power cut unless the node syncs first
 */
export async function restoreTooManyCopies(
  stage: Stage,
  { replacesMachines = false } = {},
): Promise<Undo | undefined> {
  const target = await writtenTarget(stage);
  if (target === undefined) return undefined;
  const victims = target.owners.slice(0, majorityOf(target.owners));
  const others = target.owners.slice(victims.length);
  const snapshots = await agedSnapshots(stage, target, victims);
  if (snapshots === undefined) return undefined;
  const mend = stage.cut(others, victims);
  stage.burst(40);
  await stage.sleep(stage.pick([20, 80, 300])!);
  await restore(snapshots, { replacesMachines });
  if (stage.chance(0.25)) await victims[0]!.loseDisk({ hasSameFlags: stage.view.epoch === 1 });
  await mend();
  if (stage.chance(0.5)) await stage.restart(others[0]!);
  await stage.sleep(shownAfterMs);
  for (const victim of victims) stage.slow(others[0]!, victim, stage.pick([0, 30, 300])!);
  stage.burst(1_500, { paceMs: 30 });
  const watched = Promise.all(victims.map((victim) => expectAbstention(stage, victim)));
  for (const victim of victims) {
    victim.start();
    await stage.sleep(stage.pick([0, 0, 50, 1_200])!);
  }
  await watched;
  await expectRefusal(stage, target);
  await stage.end();
  if (stage.chance(0.5)) {
    await stage.restart(stage.pick(target.owners)!);
    await expectRefusal(stage, target);
  }
  stage.operator.call({ onRecover: () => stage.burst(300, { paceMs: 30 }) });
  return stage.end;
}

/**
 * One owner is emptied and others are restored, while the only member that remembers them is down. So the old copies are admitted, and
 * the emptied owner merges from them. The clients are cut off, because old copies serve until that member has objected.
 */
export async function restoreBehindWitness(stage: Stage): Promise<Undo | undefined> {
  const target = await writtenTarget(stage);
  if (target === undefined) return undefined;
  const victims = target.owners.slice(0, majorityOf(target.owners));
  const witnesses = target.owners.slice(victims.length);
  const bystanders = stage.members.filter((machine) => !target.owners.includes(machine));
  const meet = stage.cut(bystanders, target.owners);
  const snapshots = await agedSnapshots(stage, target, victims.slice(1));
  if (snapshots === undefined) return stage.end;
  const reconnect = stage.cut(stage.clients, stage.members);
  for (const witness of witnesses) witness.holdDown();
  await Promise.all(witnesses.map((witness) => witness.kill()));
  await restore(snapshots);
  await victims[0]!.loseDisk({ hasSameFlags: stage.view.epoch === 1 });
  await meet();
  for (const victim of victims) victim.start();
  await stage.sleep(3 * shownAfterMs);
  for (const witness of witnesses) witness.start();
  await expectRefusal(stage, target);
  await reconnect();
  stage.operator.call({ onRecover: () => stage.burst(300, { paceMs: 30 }) });
  return stage.end;
}

/** One owner is restored, or each owner as soon as the one before it is rebuilt. No member may refuse anything. */
export async function restoreCopiesInTurn(stage: Stage): Promise<Undo | undefined> {
  const target = await writtenTarget(stage);
  if (target === undefined) return undefined;
  const snapshots = await agedSnapshots(stage, target, target.owners.slice(stage.pick([0, -1])));
  for (const [owner, files] of snapshots ?? []) {
    await restore(new Map([[owner, files]]));
    owner.start();
    await expectRebuild(stage, owner);
  }
  await expectHealing(stage);
  return stage.end;
}

/** All directories are copied while all nodes are stopped, and are later restored together. No member may refuse anything. */
export async function restoreStoppedCopies(stage: Stage): Promise<Undo | undefined> {
  const { members } = stage;
  for (const machine of members) {
    machine.holdDown();
    await machine.stop();
  }
  const snapshots = snapshotsOf(members);
  // The checkers would miss the writes that the restore takes back. The logs grow without them, because each start is recorded.
  const mend = stage.cut(stage.clients, members);
  for (const machine of members) machine.start();
  await stage.sleep(shownAfterMs);
  await restore(snapshots);
  for (const machine of members) {
    machine.start();
    await stage.sleep(stage.pick([0, 0, 50, 1_200])!);
  }
  await mend();
  await expectHealing(stage);
  return stage.end;
}

/**
 * A write quorum loses its power, and each of these owners loses it again before it is rebuilt. Unless they sync first, their logs
 * are then shorter than the third owner remembers, and still they are no old copies.
 */
export async function cutPowerTwice(stage: Stage): Promise<Undo | undefined> {
  const target = await writtenTarget(stage);
  if (target === undefined) return undefined;
  const victims = target.owners.slice(0, majorityOf(target.owners));
  const cutPower = async (machines: readonly Machine[]): Promise<void> => {
    for (const machine of machines) {
      machine.holdDown();
      if (!machine.syncsFirst) machine.becomesDoubtful();
    }
    await Promise.all(machines.map((machine) => machine.powerLoss({ keptShare: 0 })));
    if (!machines[0]!.syncsFirst) stage.allLostPower();
  };
  await cutPower(victims);
  for (const victim of victims) {
    victim.start();
    stage.burst(shownAfterMs, { only: 'put', paceMs: 30 });
    await stage.sleep(shownAfterMs);
    await cutPower([victim]);
  }
  for (const victim of victims) victim.start();
  await expectHealing(stage);
  return stage.end;
}

/**
 * A write quorum is restarted with each durability in turn, and loses its power amid writes each time. No log loses a synced batch,
 * so none is an old copy (rule *Synced length*).
 */
export async function cutPowerAtEachDurability(stage: Stage): Promise<Undo | undefined> {
  const target = await writtenTarget(stage);
  if (target === undefined) return undefined;
  const victims = target.owners.slice(0, majorityOf(target.owners));
  const durabilities = ['always', 'interval', 'os'] as const;
  const first = stage.pick([0, 1, 2])!;
  for (const durability of [...durabilities.slice(first), ...durabilities.slice(0, first)]) {
    for (const victim of victims) {
      if (stage.chance(0.5)) await victim.kill();
      await victim.restartWith({ durability });
    }
    const writesForMs = stage.pick([20, 300, shownAfterMs, 2 * shownAfterMs])!;
    stage.burst(writesForMs, { only: 'put', paceMs: 30 });
    await stage.sleep(writesForMs);
    for (const victim of victims) {
      victim.holdDown();
      victim.becomesDoubtful();
    }
    const keptShare = stage.pick([0, 0.5])!;
    await Promise.all(victims.map((victim) => victim.powerLoss({ keptShare })));
    stage.allLostPower();
  }
  for (const victim of victims) victim.start();
  await expectHealing(stage);
  return stage.end;
}

/** An old copy must not count in quorums even for a moment, because a peer that remembers it can be reached. */
async function expectAbstention(stage: Stage, machine: Machine): Promise<void> {
  const endMs = stage.nowMs + shownAfterMs;
  while (stage.nowMs < endMs) {
    const status = await stage.statusOf(machine);
    if (status?.standing?.isAdmitted === true && status.standing.isIntact) {
      stage.object('refusal', `${machine.id} counts in quorums, although it has lost its disk`);
      return;
    }
    await stage.sleep(lookEveryMs);
  }
}

/** Copies the disks of running nodes, and waits until their peers durably remember longer logs. Returns undefined if a write fails. */
async function agedSnapshots(
  stage: Stage,
  { key }: Target,
  machines: readonly Machine[],
): Promise<Snapshots | undefined> {
  const snapshots = snapshotsOf(machines);
  if ((await stage.probes.run([{ kind: 'put', key, level: 'all' }])).length > 0) return undefined;
  await stage.sleep(machines[0]!.rememberedAfterMs + 500);
  return snapshots;
}

function snapshotsOf(machines: readonly Machine[]): Snapshots {
  return new Map(machines.map((machine) => [machine, machine.disk.copy()]));
}

/** The machines stay down until they are started. */
async function restore(snapshots: Snapshots, { replacesMachines = false } = {}): Promise<void> {
  await Promise.all(
    [...snapshots].map(async ([machine, files]) => {
      machine.becomesDoubtful();
      machine.holdDown();
      await (replacesMachines ? machine.powerLoss({ keptShare: 1 }) : machine.kill());
      machine.disk.restore(files);
    }),
  );
}
