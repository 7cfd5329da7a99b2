/**
 * Rules *Transfer*, *Headroom* and *Eviction*:
 * a zone is away while the others evict and purge, and a smaller machine needs the cache.
 */
import type { Machine } from '../../machines/machine.js';
import type { Undo } from '../fault.js';
import { ask, spares } from './member-faults.js';
import { deleteAndRest } from './purge-faults.js';
import type { Stage } from './stage.js';
import { calmDown, splitByZone, strike } from './zone-faults.js';

/** A smaller machine has this share of the usual memory, which the keys outside the cache do not fill. */
const smallShare = 0.5;

/** By this time the others have left the zone out of purging. */
const absenceMs = 4_000;

const changeMsMax = 8_000;

/** A zone returns with less memory. For a while it misses one source, so the others evict during its rebuild. */
export async function returnSmaller(stage: Stage): Promise<Undo> {
  const { zone, others } = await splitByZone(stage);
  const { memoryBytesMax } = others[0]!;
  const comeBack = await strike(stage, zone);
  await deleteAndRest(stage, absenceMs);
  const mend = stage.cut(zone, [stage.pick(others)!]);
  await comeBack();
  await resize(zone, smallShare * memoryBytesMax);
  stage.burst(2_000, { only: 'put', paceMs: 100 });
  await stage.sleep(3_000);
  await mend();
  await calmDown(stage);
  await resize(zone, memoryBytesMax);
  return calmDown(stage);
}

/** One member of an absent zone is replaced by a smaller machine. The rest of the zone misses the change, and returns. */
export async function replaceInAbsentZone(stage: Stage): Promise<Undo | undefined> {
  const { zone, others } = await splitByZone(stage);
  const [spare] = spares(stage);
  if (spare === undefined) return undefined;
  const { memoryBytesMax } = spare;
  const comeBack = await strike(stage, zone);
  await deleteAndRest(stage, stage.between(0, absenceMs));
  const add = { id: spare.id, address: spare.host, zone: spare.zone ?? '', weight: 0 };
  void ask(stage, { add, remove: [zone[0]!.id] }, others);
  await stage.sleep(500);
  spare.join({ memoryBytesMax: smallShare * memoryBytesMax });
  stage.burst(3_000, { paceMs: 200 });
  await stage.until(() => stage.view.layout.members.includes(spare.member), changeMsMax);
  await deleteAndRest(stage, stage.between(3_000, 0));
  await comeBack();
  await calmDown(stage);
  await resize([spare], memoryBytesMax);
  return calmDown(stage);
}

/**
 * The smallest of three machines is away while the cache keeps filling, and the others may restart meanwhile. They own the same
 * partitions, so what they keep must fit into the absent one.
 */
export async function keepSmallestAway(stage: Stage): Promise<Undo> {
  const [small, ...others] = stage.members as [Machine, ...Machine[]];
  const { memoryBytesMax } = others[0]!;
  await resize([small], smallShare * memoryBytesMax);
  await calmDown(stage);
  await stage.sleep(small.rememberedAfterMs);
  const comeBack = await strike(stage, [small]);
  if (stage.chance(0.5)) for (const machine of others) await stage.restart(machine);
  await stage.sleep(absenceMs);
  stage.burst(3_000, { only: 'put', paceMs: 40 });
  await stage.sleep(3_000);
  const fits = ({ engine }: Machine): boolean =>
    engine !== undefined && engine.keptBytes <= small.memoryBytesMax;
  if (!(await stage.until(() => others.every(fits), absenceMs)))
    stage.object('eviction', `the cache has outgrown ${small.id} while it was away`);
  await comeBack();
  await calmDown(stage);
  await resize([small], memoryBytesMax);
  return calmDown(stage);
}

async function resize(machines: readonly Machine[], memoryBytesMax: number): Promise<void> {
  for (const machine of machines) await machine.restartWith({ memoryBytesMax });
}
