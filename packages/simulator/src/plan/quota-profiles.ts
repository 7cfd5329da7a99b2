import type { Profile } from './profile.js';

/** In the profile `making-room`, one value fills the quota of this prefix. It lies under `ledgerPrefix`. */
export const roomQuotaPrefix = 'ledger:quota:';

/** Each quota holds about half of what the clients keep under its prefix, so it is reached and left many times in a run. */
const quotas = { k: 700, cold: 2_000, mixed: 150, alone: 100, counter: 100, lock: 100, serial: 200 };

const underQuotas = { faults: {}, quotas, coldShare: 0.2, deleteShare: 0.2, scanShare: 0.01 } as const;

/** Writes are refused at quotas, while all kinds of faults strike. */
export const quotaProfiles = {
  quotas: { ...underQuotas, hasUpdates: true },
  /** Commits span keys with and without room, and transfers fill newcomers beyond their quotas. */
  'quotas-members': {
    ...underQuotas,
    hasTransactions: true,
    nodes: [5],
    founders: 3,
    staged: ['staged-join', 'staged-leave', 'staged-replace'],
  },
  /** Commits free and store under a full quota or on full nodes. On five nodes they cross replica sets. */
  'making-room': {
    faults: {},
    operations: 40,
    scanShare: 0,
    isLocal: true,
    isAvailable: true,
    stagesLong: true,
    safetyMs: 18_000,
    nodes: [3, 5, 5],
    memoryBytesMax: 4 * 1024 * 1024,
    quotas: { [roomQuotaPrefix]: 100 },
    staged: ['staged-making-room'],
  },
} as const satisfies Record<string, Profile>;
