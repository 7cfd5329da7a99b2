/**
 * Staged faults that hit one node at a time while the others are healthy, so no operation may fail. The
 * remains of one fault must not matter in the next, which hits another node.
 */
import type { Machine } from '../../machines/machine.js';
import { nothingToUndo, type Undo } from '../fault.js';
import type { Stage } from './stage.js';

/** A node has reconnected to all others this long after its pause or its link's fault has ended. */
const recoveryMs = 2_000;
const startMsMax = 4_000;

/** Does a rolling restart, as for an upgrade: each node is stopped as soon as the previous one serves. */
export async function restartInTurn(stage: Stage): Promise<Undo> {
  for (const machine of stage.cast) {
    machine.holdDown();
    await machine.stop();
    await comeBack(stage, machine);
  }
  return nothingToUndo;
}

/** Delays the messages between two nodes, but not those of a third. Then one of the three goes down. */
export async function delayLink(stage: Stage): Promise<Undo> {
  const [first, second, third] = stage.cast;
  const delayMs = stage.between(150, 350);
  stage.slow(first!, second!, delayMs);
  stage.slow(second!, first!, delayMs);
  await stage.sleep(stage.between(6_500, 5_000));
  await beAway(stage, delayMs < 250 ? third! : second!, stage.between(500, 3_000));
  return stage.end;
}

/** Pauses a process, as on a starved machine. Shortly after it resumes, another node goes down. */
export async function stopAndGoOn(stage: Stage): Promise<Undo> {
  const [stopped, next] = stage.cast;
  const forMs = stage.between(500, 4_000);
  stopped!.pause(forMs);
  await stage.sleep(forMs + recoveryMs);
  // Sometimes the node is down for longer than an operation may last.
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
