import type { SeededRandom } from '@kv/testing';

import { keyUseOf, type PlannedOperation, type UpdateKind } from './plan.js';

/** The keys that only updates change. A repeated key is drawn more often. `keyUseOf` explains the names. */
const ownKeys = [
  'alone0',
  'alone0',
  'alone0',
  'alone1',
  'alone1',
  'counter0',
  'counter0',
  'counter0',
  'lock0',
];

const ownKeysShare = 0.45;

/** The share of writes that become updates, on keys that get both updates and plain writes. */
const updateShare = 0.55;

const putsInstead: readonly UpdateKind[] = ['put-if-absent', 'put-if-version', 'increment', 'touch'];

/** Adapts an operation that was drawn as a plain one to a run with updates. */
export function withUpdates(random: SeededRandom, operation: PlannedOperation): PlannedOperation {
  if (!operation.key.startsWith('k')) return operation;
  if (random.float() >= ownKeysShare) {
    const mixed = { ...operation, key: `mixed${operation.key.slice(1)}` };
    return random.float() < updateShare ? asUpdate(random, mixed) : mixed;
  }
  // A scan is refused at LINEARIZABLE, and a read at ONE would prove nothing.
  return asUpdate(random, { ...operation, key: random.pick(ownKeys), level: 'quorum' });
}

function asUpdate(random: SeededRandom, operation: PlannedOperation): PlannedOperation {
  const { kind, key } = operation;
  const use = keyUseOf(key);
  if (use === 'lock') return { ...operation, kind: 'lock' };
  if (kind === 'get' || kind === 'scan') return operation;
  if (use === 'counter') return { ...operation, kind: 'increment', ttlMs: 0 };
  return { ...operation, kind: kind === 'delete' ? 'delete-if-version' : random.pick(putsInstead) };
}
