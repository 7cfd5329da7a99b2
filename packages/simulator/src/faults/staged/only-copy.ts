/** Staged faults for a node that holds the only copy of its partitions (rule *Suspects*). */
import { keyOfEachPartition } from '../../history/partition-of.js';
import type { Machine } from '../../machines/machine.js';
import type { Undo } from '../fault.js';
import type { Stage } from './stage.js';

const comebackMs = 10_000;

/**
 * Bits flip in the files of a stopped node. No checker allows for a loss until the operator has agreed to it, so any wrong
 * answer before that is a violation. The refusal must outlast a crash, and must spare the other partitions.
 */
export async function damageOnlyCopy(stage: Stage): Promise<Undo | undefined> {
  const machine = stage.members[0]!;
  machine.holdDown();
  await machine.stop();
  machine.becomesDoubtful();
  for (let bits = 0; bits < stage.between(1, 3); bits += 1)
    machine.disk.rot((path) => /\/store\/(log|snapshot)-\d+\.kv$/.test(path));
  await comeBack(stage, machine);
  const damaged = damageOf(machine);
  stage.burst(300);
  await stage.sleep(400);
  if (stage.chance(0.5)) await crash(stage, machine);
  if (damageOf(machine) !== damaged)
    stage.object(
      'way-out',
      `a restart has changed the damaged partitions of ${machine.id}, which were ${damaged}`,
    );
  await probeOtherPartitions(stage, machine);
  stage.operator.call({ onRecover: () => stage.burst(300) });
  return stage.end;
}

/** A crash is no damage, so the node serves all its partitions again without an operator. */
export async function crashOnlyCopy(stage: Stage): Promise<Undo | undefined> {
  const machine = stage.members[0]!;
  stage.burst(200);
  await stage.sleep(stage.between(20, 200));
  await crash(stage, machine);
  if (machine.isDoubtful) stage.object('way-out', `${machine.id} refuses partitions after a crash`);
  return stage.end;
}

function damageOf({ engine }: Machine): string {
  return [...(engine?.damagedPartitions ?? [])].sort().join();
}

async function crash(stage: Stage, machine: Machine): Promise<void> {
  machine.holdDown();
  machine.knowsBootId = stage.chance(0.5);
  if (stage.chance(0.3)) await machine.kill();
  else {
    if (!machine.syncsFirst) machine.becomesDoubtful();
    await machine.powerLoss({ keptShare: stage.pick([0, 0.5, 0.9])! });
    if (!machine.syncsFirst) stage.allLostPower();
  }
  await comeBack(stage, machine);
}

async function comeBack(stage: Stage, machine: Machine): Promise<void> {
  machine.start();
  const isBack = (): boolean => {
    const { engine, isServing } = machine;
    if (!isServing) return false;
    return engine!.suspectPartitions.size === engine!.damagedPartitions.size;
  };
  if (!(await stage.until(isBack, comebackMs)))
    stage.object('way-out', `${machine.id} does not come back by itself`);
}

async function probeOtherPartitions(stage: Stage, { engine }: Machine): Promise<void> {
  if (engine === undefined) return;
  const keys = [...keyOfEachPartition(engine.partitions)].filter(
    ([each]) => !engine.damagedPartitions.has(each),
  );
  const [failure] = await stage.probes.run(keys.map(([, key]) => ({ kind: 'get', key })));
  if (failure !== undefined) stage.object('way-out', `a partition without damage fails: ${failure.message}`);
}
