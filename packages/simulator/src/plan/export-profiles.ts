import { cacheProfiles } from './cache-profiles.js';
import type { Profile } from './profile.js';
import { transactionProfiles } from './transaction-profiles.js';

/** The profiles whose clients take exports (rules *Pause* and *Images*). */
export const exportProfiles = {
  exports: {
    ...transactionProfiles['transactions-crashes'],
    faults: {},
    hasExports: true,
    ttlShare: 0.2,
  },
  'exports-members': { ...transactionProfiles['transactions-members'], hasExports: true },
  /** Evictions change the keys of images, and writes need their memory. */
  'exports-cache': {
    ...cacheProfiles.cache,
    nodes: [3, 3, 4],
    hasUpdates: false,
    hasMistypedPrefix: false,
    hasExports: true,
  },
  /** Only scripted writes and exports run. */
  'exports-races': {
    ...transactionProfiles['transactions-rivals'],
    purging: 'without-absent',
    staged: ['staged-export-races'],
  },
} as const satisfies Record<string, Profile>;
