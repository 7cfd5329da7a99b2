import type { SeededRandom } from '@kv/testing';

import { isOfTransactions, type PlannedOperation } from './plan.js';

export const serialKeys = ['serial0', 'serial1', 'serial2'];
export const accounts = ['account0', 'account1', 'account2', 'account3'];

/** Returns the second key that a `check-absent` of this key checks. */
export function twinOf(key: string): string {
  return `${key}-twin`;
}

const plainShare = 0.1;
const accountsShare = 0.25;

const writesInstead = [
  'commit',
  'commit',
  'commit',
  'commit',
  'deposit',
  'put-if-version',
  undefined,
  undefined,
] as const;

/** Adapts an operation that was drawn as a plain one to a run with transactions. */
export function withTransactions(random: SeededRandom, operation: PlannedOperation): PlannedOperation {
  const { kind, level } = operation;
  const draw = random.float();
  if (kind === 'scan' || draw < plainShare) return operation;
  if (draw < plainShare + accountsShare) {
    const instead = kind === 'get' ? random.pick(['get', 'audit'] as const) : 'transfer';
    return { ...operation, key: random.pick(accounts), kind: instead };
  }
  const key = random.pick(serialKeys);
  if (kind === 'get') return { ...operation, key };
  // A write at ONE has no place in any order.
  return {
    ...operation,
    key,
    kind: random.pick(writesInstead) ?? kind,
    level: level === 'one' ? 'quorum' : level,
  };
}

const atomicReadShare = 0.65;
const holdShare = 0.03;

/** Turns most gets of the keys of transactions into atomic reads, and a few into holds. */
export function withAtomicReads(random: SeededRandom, operation: PlannedOperation): PlannedOperation {
  const draw = random.float();
  if (operation.kind !== 'get' || !isOfTransactions(operation.key) || draw > atomicReadShare)
    return operation;
  return { ...operation, kind: draw < holdShare ? 'hold' : 'atomic-read' };
}
