import { KvError } from '@kv/errors';

export function throwUnlessPartition(partition: number, partitions: number): void {
  if (Number.isInteger(partition) && partition >= 0 && partition < partitions) return;
  throw new KvError('invalid-argument', `partition ${partition} is not in the range 0 to ${partitions - 1}`);
}

export function throwIfRefused(partition: number, refused: ReadonlySet<number>): void {
  if (refused.has(partition)) throw refusedError(partition);
}

/** This is a function of its own, because V8 would otherwise turn the number into text on every check, also on one that passes. */
function refusedError(partition: number): KvError {
  return new KvError('corrupt', `partition ${partition} may have lost records: it is not served`);
}
