import type { Profile } from './profile.js';

/** Only the racers write. Long partitions would leave them few writes, so wrong clocks and duplicates are drawn more often. */
const racing = {
  faults: { staged: 0, network: 0.1, 'network-duplicates': 4, clock: 3 },
  operations: 0,
  safetyMs: 20_000,
  isLocal: true,
  hasWideSkews: true,
  replicationFactor: 3,
  merging: ['commits'],
} as const;

/** The profiles of the rules *Fast path* and *Write recovery*. */
export const fastPathProfiles = {
  'fast-path': { ...racing, nodes: [3, 3, 4], staged: ['staged-racing-writes'] },
  /** Nine nodes are members at first, and one joins, leaves or is replaced during each race. */
  'fast-path-members': { ...racing, nodes: [10], spares: 1, staged: ['staged-racing-writes-in-change'] },
  'fast-path-races': {
    faults: {},
    nodes: [3],
    operations: 0,
    safetyMs: 12_000,
    delayMs: 0.3,
    isLocal: true,
    isScripted: true,
    waitsLong: true,
    staged: ['staged-proposal-races'],
  },
} as const satisfies Record<string, Profile>;
