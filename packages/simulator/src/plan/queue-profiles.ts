import type { Profile } from './profile.js';

const working = {
  operations: 40,
  scanShare: 0,
  safetyMs: 16_000,
  isLocal: true,
  hasWideSkews: true,
} as const;

/** Processes add jobs and work on them, while workers die or freeze, and their wall clocks jump. */
export const queueProfiles = {
  /** No node's clock jumps, so workers can rely on their leases. */
  queue: {
    ...working,
    queue: { hasSteadyClocks: true },
    faults: { network: 2, clock: 0, 'machine-sleep': 0, staged: 0 },
    nodes: [4],
    spares: 1,
    workloads: [{}, {}, { staged: ['staged-join', 'staged-replace'] }],
  },
  /** Leases may end early. Still, no job may be lost, or take effect twice. */
  'queue-clocks': {
    ...working,
    queue: { hasSteadyClocks: false },
    faults: { clock: 3, 'machine-sleep': 3, staged: 0 },
    nodes: [3],
  },
} as const satisfies Record<string, Profile>;
