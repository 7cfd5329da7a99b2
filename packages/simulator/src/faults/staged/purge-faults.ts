import type { Undo } from '../fault.js';
import type { Stage } from './stage.js';

/** Rule *Absent owners*: a replica misses deletes, and comes back when they are purged. In some plays another loses its disk just then. */
export async function stayAway(stage: Stage): Promise<Undo> {
  const [away, ...others] = stage.cast;
  const comeBack = stage.cut([away!], others);
  await deleteAndRest(stage, stage.between(5_000, 7_000));
  if (stage.between(0, 1) > 0.7 && stage.mayLoseData(others[0]!)) await stage.lose(others[0]!);
  await comeBack();
  stage.burst(2_000, { only: 'get', paceMs: 1_000 });
  return stage.end;
}

/** Rules *Evidence* and *Purge rounds*: a coordinator's reads and writes reach one owner before a purge, and the others after it. */
export async function delayRequests(stage: Stage): Promise<Undo> {
  const [coordinator, , ...late] = stage.cast;
  const lateMs = stage.between(2_500, 4_000);
  stage.burst(60, { at: coordinator! });
  // Some of the requests have their version after this pause.
  await stage.sleep(10);
  for (const machine of late) stage.slow(coordinator!, machine, lateMs);
  await stage.sleep(50);
  await stage.end();
  await (stage.pick([deleteAndRest, rest]) ?? rest)(stage, lateMs);
  return stage.end;
}

/** Rule *Evidence*: a replica misses puts, and their write-backs arrive after the keys were deleted and purged. */
export async function delayWriteBack(stage: Stage): Promise<Undo> {
  const [coordinator, behind] = stage.cast;
  const lateMs = stage.between(2_500, 4_000);
  const empty = stage.fill(behind!);
  stage.burst(30, { only: 'put' });
  await stage.sleep(50);
  stage.slow(behind!, coordinator!, 60);
  stage.burst(30, { only: 'get', at: coordinator! });
  await stage.sleep(50);
  stage.slow(coordinator!, behind!, lateMs);
  await empty();
  await stage.sleep(200);
  await deleteAndRest(stage, lateMs);
  return stage.end;
}

/** Nothing is written after the deletes, so that they grow old enough to be purged. */
export async function deleteAndRest(stage: Stage, restMs: number): Promise<void> {
  stage.burst(20, { only: 'delete' });
  await stage.sleep(20);
  await rest(stage, restMs);
}

async function rest(stage: Stage, restMs: number): Promise<void> {
  stage.burst(restMs, { only: 'get', paceMs: restMs });
  await stage.sleep(restMs);
}
