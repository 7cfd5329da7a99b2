import type { SeededRandom } from '@kv/testing';

import type { Plan, PlannedWatcher } from './plan.js';

/** Watchers change the whole course of a run. The lower seeds have none, because most deliberate bugs rely on one of those. */
const firstSeed = 111;

/** It shares no factor with the numbers by which profiles and kinds of purging take turns, so all of them meet watchers. */
const watchersEvery = 5;

/** No seed with this remainder has another profile of its own. */
const [racesEvery, racesRemainder] = [40, 26];

export function hasWatchers(seed: number): boolean {
  return seed >= firstSeed && (seed - firstSeed) % watchersEvery === 0;
}

export function hasWatchRaces(seed: number): boolean {
  return hasWatchers(seed) && seed % racesEvery === racesRemainder;
}

/** One keeps up with all keys, one with a hot key, one reads slowly, and one is away for longer than it takes to purge a delete. */
export function drawWatchers(
  random: SeededRandom,
  { profile, clients, operations }: Pick<Plan, 'profile' | 'clients' | 'operations'>,
): PlannedWatcher[] {
  const drawKey = (): string => random.pick(operations).key;
  // A node shares its subscriptions. One for all keys would bring the notices that a staged race is about.
  const shortest = profile === 'watch-races' ? 1 : 0;
  const drawPrefix = (): string => drawKey().slice(0, shortest + random.below(3));
  const habits: (Partial<PlannedWatcher> & Pick<PlannedWatcher, 'keys'>)[] = [
    { keys: { prefix: shortest === 0 ? '' : 'k' } },
    { keys: { key: drawKey() } },
    { keys: { prefix: drawPrefix() }, readMs: 50 + random.below(500) },
    {
      keys: { prefix: drawPrefix() },
      marksPerVisit: 1 + random.below(4),
      awayMs: 3_000 + random.below(6_000),
    },
  ];
  return habits.map((habit) => ({
    ...{ client: random.below(clients.length), atMs: random.float() * 5_000 },
    ...{ readMs: 0, marksPerVisit: 0, awayMs: 0 },
    ...habit,
  }));
}
