import type { SeededRandom } from '@kv/testing';

import type { PlannedOperation } from './plan.js';

/** The prefixes that the nodes of a run with a cache may evict. The keys of `mixed` get updates too. */
export const evictPrefixes = ['cache', 'mixed'];

/** The first prefix also matches the cold keys. */
export const mistypedPrefixes = ['c', 'mixed'];

/** About half of these keys fit into memory. */
const cacheKeys = 50;
const valueBytesMax = 5_000;

const cacheShare = 0.6;

/** Moves some of the plain operations to the keys of a cache. */
export function withCache(random: SeededRandom, operation: PlannedOperation): PlannedOperation {
  if (!operation.key.startsWith('k') || random.float() >= cacheShare) return operation;
  const { kind } = operation;
  return {
    ...operation,
    key: `cache${random.below(cacheKeys)}`,
    kind: kind === 'delete' && random.float() < 0.8 ? 'put' : kind,
    valueBytes: random.below(valueBytesMax),
  };
}
