/**
 * Staged changes of the members (rules *Joint quorums*, *Transfer*, *Epochs* and *Voters*).
 * An operator's request may be refused or lost, and the result is judged all the same.
 */
import { ChangeRequest } from '@kv/proto';

import type { Machine } from '../../machines/machine.js';
import type { Undo } from '../fault.js';
import type { Stage } from './stage.js';

export function join(stage: Stage): Promise<Undo> | undefined {
  const newcomers = spares(stage).slice(0, stage.view.members.length === 1 ? 2 : stage.pick([1, 1, 2]));
  if (newcomers.length === 0) return undefined;
  for (const machine of newcomers) machine.join();
  return underWrites(stage);
}

export function leave(stage: Stage): Promise<Undo> | undefined {
  const { members, copies } = stage.view.layout;
  return members.length > copies ? underWrites(stage, () => askToRemove(stage)) : join(stage);
}

export function replace(stage: Stage): Promise<Undo> | undefined {
  const [spare] = spares(stage);
  if (spare === undefined) return leave(stage);
  const add = { id: spare.id, address: spare.host, zone: '', weight: 0 };
  return underWrites(stage, async () => {
    await ask(stage, { add, remove: [stage.pick(stage.view.members)!.id] });
    if (spare.isSpare) spare.join();
  });
}

export function changeFactor(stage: Stage): Promise<Undo> | undefined {
  const { members, copies } = stage.view.layout;
  const replicationFactor = stage.pick(
    stage.factors.filter((factor) => factor !== copies && factor <= members.length),
  );
  return replicationFactor === undefined
    ? join(stage)
    : underWrites(stage, () => ask(stage, { replicationFactor }));
}

/** Several operators ask different members at about the same time. */
export function compete(stage: Stage): Promise<Undo> | undefined {
  const { members, copies } = stage.view.layout;
  if (members.length <= copies) return join(stage);
  const operator = async (delayMs: number): Promise<void> => {
    await stage.sleep(delayMs);
    await askToRemove(stage);
  };
  return underWrites(stage, () =>
    Promise.all([0, 1, 2, 4, 8, 30].map((step) => operator(step * stage.between(2, 6)))),
  );
}

/** Two newcomers join a single owner, and die as soon as the change depends on them. */
export async function loseNewcomers(stage: Stage): Promise<Undo | undefined> {
  if (stage.view.members.length > 1) {
    spares(stage)[0]?.join();
    return stage.end;
  }
  const newcomers = spares(stage).slice(0, 2);
  for (const machine of newcomers) machine.join();
  await stage.until(() => stage.view.next !== undefined, 5_000);
  for (const machine of newcomers) await machine.kill();
  await stage.sleep(7_000);
  for (const machine of newcomers) machine.start();
  return stage.end;
}

/** A member dies once it has adopted a joint view. The others wait for its merge, so they go on with joint quorums for seconds. */
export async function dieInChange(stage: Stage): Promise<Undo | undefined> {
  const begin = stage.pick([join, join, leave, replace, changeFactor])!;
  const begun = begin(stage);
  if (!(await stage.until(() => stage.view.next !== undefined, 3_000))) return begun;
  const { epoch, next } = stage.view;
  const victim = stage.pick(stage.members.filter(({ member }) => next!.members.includes(member)));
  if (victim === undefined || !(await stage.until(() => victim.view?.epoch === epoch, 200))) return begun;
  victim.holdDown();
  await victim.kill();
  await begun;
  await stage.sleep(stage.between(2_000, 6_000));
  victim.start();
  return stage.end;
}

/**
 * Runs a change under load. One owner misses the writes before it, other writes are in flight throughout, and
 * sometimes a member restarts in the middle.
 */
export async function underWrites(stage: Stage, begin?: () => Promise<unknown>): Promise<Undo> {
  const [behind, ...others] = stage.cast.filter(({ isOwner, isSpare }) => isOwner && !isSpare);
  if (behind !== undefined && stage.view.layout.copies > 2) {
    const mend = stage.cut([behind], others);
    stage.burst(30);
    await stage.sleep(60);
    await stage.restart(behind);
    await mend();
    await stage.until(() => behind.isServing, 500);
  }
  // This is not awaited, because a request to a node that is then killed never settles.
  void begin?.();
  await stage.until(() => stage.view.next !== undefined, 2_000);
  stage.burst(400, { paceMs: 80 });
  await stage.sleep(40);
  if (others[0] !== undefined && stage.between(0, 1) > 0.7) await stage.restart(others[0]);
  return stage.end;
}

function askToRemove(stage: Stage): Promise<boolean> {
  return ask(stage, { remove: [stage.pick(stage.view.members)!.id] });
}

/** Resolves with whether some member took the request. */
export async function ask(
  stage: Stage,
  request: Partial<ChangeRequest>,
  among = stage.machines,
): Promise<boolean> {
  const node = stage.pick(among.filter(({ isServing }) => isServing))?.node;
  return (await node?.change(ChangeRequest.create(request)).catch(() => undefined)) !== undefined;
}

export function spares({ cast }: Stage): Machine[] {
  return cast.filter(({ isSpare }) => isSpare);
}
