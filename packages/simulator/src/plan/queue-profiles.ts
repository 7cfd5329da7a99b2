import type { Profile } from './profile.js';

const working = {
  operations: 40,
  scanShare: 0,
  safetyMs: 16_000,
  isLocal: true,
  hasWideSkews: true,
} as const;

const calm = { ...working, safetyMs: 12_000, faults: {}, isAvailable: true, nodes: [3] } as const;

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
  'queue-stalls': { ...calm, safetyMs: 8_000, queue: { hasSteadyClocks: true, hasStalls: true } },
} as const satisfies Record<string, Profile>;

export const queueQuotaBytes = 60_000;

const grouped = { hasGroups: true, hasSteadyClocks: true } as const;

/** The same for jobs with groups, priorities, a rate, pauses, cancels and results. */
export const groupProfiles = {
  'queue-groups': { ...queueProfiles.queue, queue: grouped },
  'queue-groups-clocks': { ...queueProfiles['queue-clocks'], queue: { ...grouped, hasSteadyClocks: false } },
  /** Only the workers are harmed. */
  'queue-calm': { ...calm, queue: { ...grouped, isCalm: true } },
  'queue-full': {
    ...calm,
    queue: { ...grouped, fillsQuota: true },
    quotas: { 'ledger:queue:': queueQuotaBytes },
  },
} as const satisfies Record<string, Profile>;
