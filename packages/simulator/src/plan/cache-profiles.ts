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
  'cache-members': {
    ...cache,
    nodes: [5, 6],
    founders: 3,
    staged: ['staged-join', 'staged-leave', 'staged-replace', 'staged-factor'],
  },
  /** Locks and counters lie beside the cache, one node names too wide a prefix, and nodes stay away for long. */
  cache: {
    ...cache,
    nodes: [3],
    hasUpdates: true,
    hasMistypedPrefix: true,
    purging: 'without-absent',
    stagesLong: true,
    staged: ['staged-long-absence'],
  },
} as const satisfies Record<string, Profile>;

/** A zone stays away from a cache, and returns with less memory or loses a member to a smaller machine. */
export const cacheZones = {
  ...cache,
  faults: { disk: 0, clock: 0, 'machine-sleep': 0, staged: 0 },
  // The last letter is the spare.
  zones: ['xyzxyzx', 'xyzxyzw', 'xyzxyz'],
  spares: 1,
  purging: 'without-several',
  safetyMs: 48_000,
  operations: 700,
  stagesLong: true,
  workloads: [{ staged: ['staged-zone-returns-smaller'] }, { staged: ['staged-replace-in-absent-zone'] }],
} as const satisfies Profile;

/** The node with the lowest memory limit stays away from a cache, which must not outgrow it. */
export const cacheAbsence = {
  ...cache,
  nodes: [3],
  isScripted: true,
  purging: 'without-absent',
  safetyMs: 24_000,
  operations: 400,
  stagesLong: true,
  staged: ['staged-smallest-away'],
} as const satisfies Profile;
