/**
 * Selects the profile of a run for which `simulate` or `drawPlan` was given only a seed. Users' tests depend on this choice, so it
 * never changes, and new profiles have no place in it.
 */
import type { SeededRandom } from '@kv/testing';

import type { ProfileName } from './profiles.js';

const drawn = [
  ...(['mixed', 'network', 'crashes', 'clocks', 'disks', 'expiry', 'deletes', 'durability'] as const),
  ...(['lost-disks', 'late-answers', 'hot-key', 'tickets', 'partial', 'relaxed', 'impatient'] as const),
];
const updates = ['rivals', 'races', 'crashes', 'purging', 'members', 'calm', 'full'] as const;
const transactions = ['races', 'crashes', 'members', 'calm', 'sick', 'full', 'races', 'races'] as const;

const byRemainder: Readonly<Partial<Record<number, ProfileName>>> = {
  0: 'majority-clocks',
  4: 'purging',
  8: 'available',
  9: 'members',
  13: 'late-for-purge',
  15: 'growth',
  16: 'majority-clocks',
  17: 'full',
  19: 'members',
  20: 'purging',
  21: 'lost-majority',
  22: 'newcomers',
  24: 'available',
  26: 'sick-node',
  28: 'lost-majority',
  29: 'late-for-purge',
  30: 'upkeep',
};

export function drawDefaultProfile(random: SeededRandom, seed: number): ProfileName {
  const otherwise = random.pick(drawn);
  if (seed >= 331 && (seed - 331) % 64 < 6) return seed % 2 === 0 ? 'cache' : 'cache-members';
  if (seed % 32 === 31) return seed % 64 === 31 ? 'rebalance' : 'large';
  if (seed >= 111 && seed % 40 === 26) return 'watch-races';
  const ofTransactions = seed >= 64 ? inTurn(seed, [6, 11, 25], transactions) : undefined;
  if (ofTransactions !== undefined) return `transactions-${ofTransactions}`;
  const ofUpdates = inTurn(seed, [5, 7, 14], updates);
  return ofUpdates === undefined ? (byRemainder[seed % 32] ?? otherwise) : `updates-${ofUpdates}`;
}

function inTurn<Name>(seed: number, remainders: readonly number[], names: readonly Name[]): Name | undefined {
  const place = remainders.indexOf(seed % 32);
  return place < 0 ? undefined : names[(Math.floor(seed / 32) * remainders.length + place) % names.length];
}
