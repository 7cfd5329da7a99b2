import type { Profile } from './profile.js';

const contending = {
  operations: 40,
  scanShare: 0,
  safetyMs: 16_000,
  isLocal: true,
  hasWideSkews: true,
  hasContenders: true,
} as const;

/** Processes take turns at a lock, while some of them die or freeze (rule *Locks*). */
export const lockProfiles = {
  /** No clock jumps, so holders can rely on their leases. */
  locks: {
    ...contending,
    faults: { network: 2, clock: 0, 'machine-sleep': 0, staged: 0 },
    nodes: [4],
    spares: 1,
    workloads: [{}, {}, { staged: ['staged-join', 'staged-replace'] }],
  },
  /** Leases may end early. Tokens must still rise, and `requireIn` must still hold. */
  'locks-clocks': { ...contending, faults: { clock: 3, 'machine-sleep': 3, staged: 0 }, nodes: [3] },
} as const satisfies Record<string, Profile>;
