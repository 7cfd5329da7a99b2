import type { Profile } from './profile.js';

/** These runs are short, because copying partitions again and again is costly. */
const losing = {
  faults: {},
  safetyMs: 32_000,
  operations: 500,
  purging: 'without-absent',
  deleteShare: 0.3,
  coldShare: 0.4,
} as const;

/** The profiles in which a disk is lost while partitions are being copied. */
export const lossProfiles = {
  /** There are more partitions than a node rebuilds at a time, so a rebuild has several waves. */
  'loss-in-rebuild': {
    ...losing,
    nodes: [3, 3, 4, 5],
    partitions: 1_024,
    staged: ['staged-loss-in-rebuild'],
  },
  'loss-in-transfer': {
    ...losing,
    nodes: [5, 6],
    founders: 3,
    partitions: 8,
    pageModes: ['small'],
    staged: ['staged-loss-in-transfer', 'staged-loss-in-transfer', 'staged-loss-in-rebuild'],
  },
} as const satisfies Record<string, Profile>;

/** These runs damage or crash the copies of a partition, at each durability. */
export const harmedCopies = {
  faults: {},
  operations: 600,
  isScripted: true,
  durabilities: ['always', 'interval', 'os'],
  deleteShare: 0.2,
  coldShare: 0.15,
  scanShare: 0.02,
} as const;

/** Nodes are started on old copies of their disks, or lose their power, which leaves a shorter log too (rule *Lost copies*). */
export const oldCopies = {
  faults: {},
  nodes: [3, 3, 3, 5],
  safetyMs: 48_000,
  stagesLong: true,
  workloads: [
    { staged: ['staged-too-many-old-copies'] },
    { staged: ['staged-old-copies-in-turn', 'staged-stopped-copies', 'staged-power-cuts-in-rebuild'] },
  ],
} as const satisfies Profile;

/** Snapshots of running nodes start on new machines, or the power is cut. Only the synced length differs (rule *Synced length*). */
export const volumeSnapshots = {
  ...oldCopies,
  durabilities: ['interval'],
  workloads: [
    { staged: ['staged-snapshots-on-new-machines'] },
    { staged: ['staged-power-cuts-at-each-durability'] },
  ],
} as const satisfies Profile;

/** Old copies are admitted and merged from while the only member that remembers them is down (rule *Lost copies*). */
export const hiddenOldCopies = {
  ...oldCopies,
  // These sizes have separate replica sets. In a set without that member, the old copies would serve for good.
  nodes: [6, 9],
  workloads: [{ staged: ['staged-old-copies-behind-witness'] }],
} as const satisfies Profile;
