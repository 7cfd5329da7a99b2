/**
 * One node at a time is in trouble, and the others are well: no operation may fail. What is left of one trouble must not
 * matter in the next, which hits another node.
 */
import type { Machine } from '../../machines/machine.js';
import { nothingToUndo, type Undo } from '../fault.js';
import type { Stage } from './stage.js';

/** A node that went on, or whose link is well again, is connected to all others after this. */
const recoveryMs = 2_000;
const startMsMax = 4_000;

/** As an operator upgrades a cluster: the next node is stopped as soon as the last one says that it serves. */
export async function restartInTurn(stage: Stage): Promise<Undo> {
  for (const machine of stage.cast) {
    machine.holdDown();
    await machine.stop();
    await comeBack(stage, machine);
  }
  return nothingToUndo;
}

/** News between two nodes are late, and those of a third are not. Then one of the three is away. */
export async function delayLink(stage: Stage): Promise<Undo> {
  const [first, second, third] = stage.cast;
  const delayMs = stage.between(150, 350);
  stage.slow(first!, second!, delayMs);
  stage.slow(second!, first!, delayMs);
  await stage.sleep(stage.between(6_500, 5_000));
  await beAway(stage, delayMs < 250 ? third! : second!, stage.between(500, 3_000));
  return stage.end;
}

/** A process is stopped and goes on, as on a machine that was starved; a moment later another one is away. */
export async function stopAndGoOn(stage: Stage): Promise<Undo> {
  const [stopped, next] = stage.cast;
  const forMs = stage.between(500, 4_000);
  stopped!.pause(forMs);
  await stage.sleep(forMs + recoveryMs);
  // Sometimes for longer than an operation may last.
  await beAway(stage, next!, stage.between(6_000, 500));
  return nothingToUndo;
}

async function beAway(stage: Stage, machine: Machine, forMs: number): Promise<void> {
  machine.holdDown();
  await machine.kill();
  await stage.sleep(forMs);
  await comeBack(stage, machine);
}

export async function comeBack(stage: Stage, machine: Machine): Promise<void> {
  machine.start();
  await stage.until(() => machine.isServing, startMsMax);
}
