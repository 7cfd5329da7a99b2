import type { Profile } from './profile.js';

const cache = {
  faults: {},
  hasCache: true,
  memoryBytesMax: 128 * 1024,
  coldShare: 0.1,
  scanShare: 0.01,
} as const;

/** Clients put several times as much into a cache as fits, while all kinds of faults strike. */
export const cacheProfiles = {
  /** Locks and counters lie beside the cache. */
  'cache-updates': { ...cache, hasUpdates: true },
  /** One node has a prefix that also matches the cold keys. */
  cache: { ...cache, faults: { network: 3 }, nodes: [3], hasMistypedPrefix: true },
  'cache-absence': { ...cache, purging: 'without-absent', stagesLong: true, staged: ['staged-long-absence'] },
  'cache-members': {
    ...cache,
    nodes: [5, 6],
    founders: 3,
    staged: ['staged-join', 'staged-leave', 'staged-replace', 'staged-factor'],
  },
} as const satisfies Record<string, Profile>;
