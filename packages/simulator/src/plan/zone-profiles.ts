import type { Profile } from './profile.js';

/** The nodes stand 2+1+1, 3+1+1, 2+2+1, 1+1+1 or 3+1+1+1. In three of these layouts one zone holds half of them or more. */
const zoned = {
  faults: {},
  zones: ['xyzx', 'xyzx', 'xyzxx', 'xyzxx', 'xyzxy', 'xyz', 'xyzwxx'],
  ttlShare: 0.4,
  stagesLong: true,
} as const;

/** Clocks run at a wrong rate, while clients use locks and entries that would expire by them. */
export const drifting = {
  faults: {},
  isScripted: true,
  hasUpdates: true,
  lockTtlMs: 5_000,
  ttlShare: 0.6,
  ttlMsMax: 10_000,
  staged: ['staged-drift'],
} as const satisfies Profile;

/** Taking a lock far from its home uses up more than half of the shortest time to live, and the client rightly refuses it. */
export const farLockTtlMs = 5_000;

/** Three zones lie far apart, and each has clients. Whole regions are cut off for a while, amid all other kinds of faults. */
export const regions = {
  faults: { staged: 0 },
  zones: ['xyz', 'xyz', 'xyzx', 'xyzxyz'],
  hasRegions: true,
  // A commit takes up to seven round trips, for which the shorter time-outs of nodes leave no room.
  waitsLong: true,
  isLocal: true,
  safetyMs: 32_000,
  operations: 400,
  ttlShare: 0.2,
  scanShare: 0.015,
  lockTtlMs: farLockTtlMs,
  workloads: [{ hasUpdates: true }, { hasTransactions: true, hasExports: true }],
  stagesLong: true,
  staged: ['staged-region-loss'],
} as const satisfies Profile;

/** One zone's clocks are off by as much as is allowed. Further faults of clocks would exceed that. */
const clockGap = {
  faults: { clock: 0, 'machine-sleep': 0, staged: 0 },
  zones: ['xyz', 'xyz', 'xyzx', 'xyzxyz'],
  clockGapMsMax: 450,
  isLocal: true,
  safetyMs: 32_000,
  operations: 600,
  ttlShare: 0.2,
  lockTtlMs: 5_000,
  workloads: [{ hasUpdates: true }, { hasTransactions: true, hasExports: true }],
} as const satisfies Profile;

/** Most timeouts end within the window of a timestamp, so the bounds of retries pass their deadlines (rule *Bounds*). */
export const shortTimeouts = {
  timeoutsMs: [40, 100, 200, 300, 400, 5_000],
  safetyMs: 32_000,
  operations: 800,
  keysMax: 4,
  ttlShare: 0.2,
  workloads: [{}, { hasUpdates: true }, { hasTransactions: true }],
} as const satisfies Partial<Profile>;

/** The profiles whose nodes have zones, and fail by zones (rules *Clocks*, *Clock lead* and *Voters*). */
export const zoneProfiles = {
  /** Nothing is purged, because the simulator purges within two seconds, and an update whose answer is lost may then end `unknown`. */
  zones: {
    ...zoned,
    isAvailable: true,
    isLocal: true,
    hasUpdates: true,
    lockTtlMs: 5_000,
    purging: 'never',
    waitsLong: true,
    staged: ['staged-zone-outage', 'staged-zone-time'],
  },
  'zones-two-faults': {
    ...zoned,
    isScripted: true,
    hasUpdates: true,
    operations: 600,
    staged: ['staged-zone-outage-and-restart', 'staged-zone-time-and-outage'],
  },
  /** Faults of single clocks are off, because they would make it impossible to judge when a key should expire. */
  'zones-mixed': {
    ...zoned,
    faults: { clock: 0, 'machine-sleep': 0 },
    zones: ['xyzx', 'xyzxx', 'xyzxy', 'xyzxxw'],
    spares: 1,
    hasUpdates: true,
    stagesLong: false,
    staged: ['staged-zone-outage', 'staged-zone-time', 'staged-join'],
  },
  'zones-half': {
    ...zoned,
    zones: ['xyzx'],
    isScripted: true,
    operations: 600,
    staged: ['staged-half-restarts', 'staged-half-restarts', 'staged-drift'],
  },
  'zones-drift': { ...zoned, ...drifting },
  'zones-clock-gap': clockGap,
  'zones-short-timeouts': {
    ...clockGap,
    ...shortTimeouts,
    faults: { ...clockGap.faults, network: 2, 'process-pause': 12 },
  },
} as const satisfies Record<string, Profile>;

const purgingZones = {
  ...zoned,
  zones: ['xyzxyz', 'xyzxyz', 'xyzxyzx', 'xyzxyzxyz', 'xyzxyzxyz', 'xyzxx'],
  purging: 'without-several',
  safetyMs: 48_000,
  operations: 500,
  deleteShare: 0.3,
  coldShare: 0.2,
} as const;

/** The profiles in which several members stay away while the others purge (rule *Absent owners*). */
export const zonePurgingProfiles = {
  'zones-purging': {
    ...purgingZones,
    faults: { disk: 2, clock: 0, 'machine-sleep': 0, staged: 0 },
    scanShare: 0.02,
    workloads: [{}, { hasUpdates: true }, { hasTransactions: true }],
    staged: ['staged-zone-absence'],
  },
  'zones-purging-conditions': {
    ...purgingZones,
    // The last letter is the spare. The second layout can lose most voters, yet no partition's quorum.
    zones: ['xyzxyzx', 'xyzzzxxyyx'],
    spares: 1,
    operations: 200,
    isLocal: true,
    isScripted: true,
    staged: ['staged-zone-not-spared'],
  },
} as const satisfies Record<string, Profile>;
