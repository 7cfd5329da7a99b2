/**
 * Staged losses of a node's data while it copies partitions (rules *Suspects*, *Incarnations* and *Transfer*).
 * Only one node is doubtful at a time.
 */
import type { Machine } from '../../machines/machine.js';
import type { Undo } from '../fault.js';
import { changeFactor, join, leave, replace } from './member-faults.js';
import { deleteAndRest } from './purge-faults.js';
import type { Stage } from './stage.js';

/** A node loses its disk, and loses data again before it is rebuilt. */
export async function loseInRebuild(stage: Stage): Promise<Undo | undefined> {
  backUpSome(stage);
  const [loser, witness, ...others] = stage.members;
  if (witness === undefined || !stage.mayLoseData(loser!)) return undefined;
  // The loser needs two other peers to be admitted without the witness.
  const reveal =
    others.length >= 2 && stage.chance(0.4) ? await hideIncarnation(stage, loser!, witness) : undefined;
  if (!stage.mayLoseData(loser!)) return stage.end;
  stage.slowDisk(loser!, stage.pick([1, 1, 10, 50])!);
  stage.burst(1_000, { paceMs: 80 });
  await stage.lose(loser!);
  const suspects = (): number => loser!.engine?.suspectPartitions.size ?? 0;
  await stage.until(() => suspects() > 0, 3_000);
  if (stage.chance(0.8)) await stage.until(() => suspects() < (loser!.engine?.partitions ?? 0), 3_000);
  await stage.sleep(stage.between(0, 250));
  await (reveal === undefined ? takeData(stage, loser!) : reveal());
  stage.burst(400, { paceMs: 40 });
  return stage.end;
}

/** An old or a new owner loses data during a change of members, while slow links draw its transfer out. */
export async function loseInTransfer(stage: Stage): Promise<Undo | undefined> {
  backUpSome(stage);
  const changing = stage.pick([join, leave, replace, changeFactor])!(stage);
  if (changing === undefined) return undefined;
  if (await stage.until(() => stage.view.next !== undefined, 3_000)) {
    const { members, view } = stage;
    const loser = stage.pick(members)!;
    for (const other of members) if (other !== loser) stage.slow(other, loser, stage.between(10, 60));
    await stage.until(() => loser.view?.epoch === view.epoch, 1_000);
    await stage.sleep(stage.pick([0, 20, 100, 300])!);
    await takeData(stage, loser);
  }
  return changing;
}

/** A later play can restore these backups, once they are old enough. */
function backUpSome(stage: Stage): void {
  for (const machine of stage.members) if (machine.isServing && stage.chance(0.3)) machine.backUp();
}

/**
 * Lets the loser begin an incarnation that only the witness hears of. After its next loss the loser takes the same number
 * again. The returned function brings the witness back, which then objects to the running process.
 */
async function hideIncarnation(stage: Stage, loser: Machine, witness: Machine): Promise<Undo> {
  const others = stage.machines.filter((machine) => machine !== loser && machine !== witness);
  const mends = [stage.cut([witness], others)];
  const mendLoser = stage.cut([loser], others);
  await stage.lose(loser);
  await stage.sleep(500);
  mends.push(stage.cut([witness], [loser]));
  await loser.kill();
  await mendLoser();
  loser.start();
  return async () => {
    for (const mend of mends) await mend();
    stage.reset(loser, [witness]);
  };
}

/** Takes data from a node, either with a restart or while its process runs. */
async function takeData(stage: Stage, loser: Machine): Promise<void> {
  if (!stage.mayLoseData(loser)) return;
  const way = stage.pick([
    'disk-wiped',
    'disk-rot',
    'disk-restored',
    'left-out',
    'noticed',
    'noticed',
  ] as const)!;
  if (way === 'left-out') await leaveOut(stage, loser);
  else if (way === 'noticed') noticeLoss(loser);
  else await stage.strike(way, loser);
}

/** Rule *Absent owners*: the others purge without the node, which learns on its return that its copies no longer count. */
async function leaveOut(stage: Stage, loser: Machine): Promise<void> {
  const comeBack = stage.cut(
    [loser],
    stage.machines.filter((machine) => machine !== loser),
  );
  await deleteAndRest(stage, stage.between(4_000, 6_000));
  await comeBack();
}

/** The storage of a running node begins a new incarnation by itself, and lacks the records since its last purge. */
export function noticeLoss(loser: Machine): void {
  const { engine } = loser;
  if (engine === undefined) return;
  loser.becomesDoubtful();
  const discard = (): void => {
    for (let partition = 0; partition < engine.partitions; partition += 1) {
      const floor = engine.purging.purgedBelow(partition);
      for (const { record } of [...engine.scanPartition(partition)])
        if (record.stamp.timestamp >= floor) engine.purging.discard(record.key);
    }
  };
  // This is not awaited, because the write of a process that is then killed never settles.
  engine.beginIncarnation(engine.incarnation + 2).then(discard, () => undefined);
}
