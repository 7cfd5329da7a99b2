/**
 * Rule *Clock lead*: the clocks of most machines are ahead, like those of virtual machines on one host, and are then
 * corrected. The cluster must continue from the time that it had reached. If only one machine's clock is
 * wrong, the others must not follow it.
 */
import type { Machine } from '../../machines/machine.js';
import { nothingToUndo, type Undo } from '../fault.js';
import type { Stage } from './stage.js';

/** Clocks stay ahead for this long. With less, the cluster might not notice. */
const aheadForMs = 6_000;
const burstMs = 150;
const startMsMax = 8_000;
/** This is longer than members take to start. */
const expiryMs = 4_000;

/** Corrects all clocks at once, as a time server does that is reachable again. */
export async function putRightTogether(stage: Stage): Promise<Undo> {
  const { machines, byMs } = await setAhead(stage);
  for (const { clock } of machines) clock.jump(-byMs);
  return nothingToUndo;
}

/** Corrects the clocks one by one, as an operator does who goes from machine to machine. */
export async function putRightInTurn(stage: Stage): Promise<Undo> {
  const pauseMs = stage.between(500, 2_500);
  const { machines, byMs } = await setAhead(stage);
  for (const { clock } of machines) {
    clock.jump(-byMs);
    await stage.sleep(pauseMs);
  }
  return nothingToUndo;
}

/**
 * Corrects the clocks while all nodes are down, so that only the disks remember the time that was reached.
 */
export async function putRightWhileDown(stage: Stage): Promise<Undo> {
  const { machines, byMs } = await setAhead(stage);
  // Records expire and reads find them expired, while no write records the current time on disk.
  stage.burst(burstMs, { only: 'put' });
  await stage.sleep(burstMs);
  stage.burst(expiryMs, { only: 'get', paceMs: 150 });
  await stage.sleep(expiryMs);
  for (const machine of stage.machines) {
    machine.holdDown();
    await machine.kill();
  }
  for (const { clock } of machines) clock.jump(-byMs);
  await stage.sleep(stage.between(100, 1_000));
  for (const machine of stage.machines) machine.start();
  await stage.until(() => stage.machines.every(({ isServing }) => isServing), startMsMax);
  stage.burst(2 * burstMs, { only: 'get' });
  return nothingToUndo;
}

/** Starts a node with a wrong clock, corrects the clock while the node runs, and then sends it requests. */
export async function startWithWrongClock(stage: Stage): Promise<Undo> {
  const machine = stage.cast[0]!;
  const byMs = farMs(stage.between(0, 1));
  machine.holdDown();
  await machine.kill();
  machine.clock.jump(byMs);
  machine.start();
  await stage.sleep(stage.between(1_500, 5_000));
  machine.clock.jump(-byMs);
  await stage.sleep(2_500);
  stage.burst(burstMs, { at: machine });
  return nothingToUndo;
}

async function setAhead(
  stage: Stage,
): Promise<{ readonly machines: readonly Machine[]; readonly byMs: number }> {
  const { cast } = stage;
  // In half of the cases all clocks are set ahead, and otherwise those of a bare majority.
  const machines = stage.between(0, 1) < 0.5 ? cast : cast.slice(0, Math.floor(cast.length / 2) + 1);
  const byMs = farMs(stage.between(0, 1));
  stage.setAhead(machines, byMs);
  await stage.sleep(aheadForMs);
  stage.burst(burstMs);
  await stage.sleep(burstMs);
  return { machines, byMs };
}

/** Maps a severity to a jump of eight seconds to one hour. */
function farMs(amount: number): number {
  return 8_000 * 450 ** amount;
}
