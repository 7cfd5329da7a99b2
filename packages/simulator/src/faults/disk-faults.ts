import type { FileOperationKind } from '@kv/testing';

import type { Machine } from '../machines/machine.js';
import type { PlannedFault } from '../plan/plan.js';
import { type FaultSurroundings, type Inflict, targetOf } from './fault.js';

type DiskFault =
  | 'disk-slow'
  | 'disk-stall'
  | 'disk-full'
  | 'disk-sync-error'
  | 'disk-write-error'
  | 'disk-no-descriptors'
  | 'disk-files-held'
  | 'disk-rot'
  | 'disk-wiped'
  | 'disk-restored';

export const diskFaults: Record<DiskFault, Inflict> = {
  'disk-slow': (fault, surroundings) => {
    const { trouble } = targetOf(fault, surroundings).disk;
    const factor = 10 + fault.amount * 200;
    trouble.slowFactor *= factor;
    return () => {
      trouble.slowFactor = Math.max(1, trouble.slowFactor / factor);
    };
  },
  'disk-stall': (fault, surroundings) => {
    const { disk } = targetOf(fault, surroundings);
    disk.hang(fault.durationMs);
    return () => disk.hang(0);
  },
  'disk-full': (fault, surroundings) => {
    const { disk } = targetOf(fault, surroundings);
    disk.limit(Math.floor(fault.amount * 2_000));
    return () => disk.limit(Infinity);
  },
  'disk-sync-error': failing('EIO', ['sync']),
  'disk-write-error': failing('EIO', ['write']),
  'disk-no-descriptors': failing('EMFILE', ['list', 'openForRead', 'create', 'syncDirectory', 'lock']),
  'disk-files-held': failing('EPERM', ['rename', 'remove']),
  /** The node finds the damage when it next reads the file, which is at the start that follows. */
  'disk-rot': (fault, surroundings) =>
    lose(fault, surroundings, (machine) => {
      const bits = 1 + Math.floor(fault.amount * 4);
      for (let count = 0; count < bits; count += 1) machine.disk.rot((path) => path.includes('/store/'));
    }),
  'disk-wiped': (fault, surroundings) => lose(fault, surroundings, (machine) => machine.disk.wipe()),
  /** Restores an older backup of the disk. The writes that the node acknowledged since then are gone. */
  'disk-restored': (fault, surroundings) => {
    const machine = targetOf(fault, surroundings);
    const { backup, rememberedAfterMs } = machine;
    const { nowMs } = surroundings.world;
    if (backup === undefined || nowMs - backup.madeAtMs < rememberedAfterMs) return undefined;
    return lose(fault, surroundings, () => machine.disk.restore(backup.files));
  },
};

function failing(code: string, kinds: readonly FileOperationKind[]): Inflict {
  return (fault, surroundings) => {
    const { trouble } = targetOf(fault, surroundings).disk;
    for (const kind of kinds) trouble.failing.set(kind, code);
    return () => {
      for (const kind of kinds) trouble.failing.delete(kind);
    };
  };
}

async function lose(
  fault: PlannedFault,
  surroundings: FaultSurroundings,
  damage: (machine: Machine) => void,
) {
  const machine = targetOf(fault, surroundings);
  if (!surroundings.mayLoseData(machine)) return undefined;
  machine.becomesDoubtful();
  machine.holdDown();
  await machine.kill();
  damage(machine);
  return () => machine.start();
}
