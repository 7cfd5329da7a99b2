import type { Profile } from './profile.js';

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
} as const satisfies Record<string, Profile>;
