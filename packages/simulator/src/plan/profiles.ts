import type { FaultKind } from '../faults/fault-kinds.js';
import { cacheAbsence, cacheProfiles, cacheZones } from './cache-profiles.js';
import { exportProfiles } from './export-profiles.js';
import { fastPathProfiles } from './fast-path-profiles.js';
import { largeValueProfiles } from './large-value-profiles.js';
import { lockProfiles } from './lock-profiles.js';
import { harmedCopies, hiddenOldCopies, lossProfiles, oldCopies, volumeSnapshots } from './loss-profiles.js';
import { overloadProfiles } from './overload-profiles.js';
import type { Profile } from './profile.js';
import { groupProfiles, queueProfiles } from './queue-profiles.js';
import { quotaProfiles } from './quota-profiles.js';
import { heldUpdates, transactionProfiles } from './transaction-profiles.js';
import { updateProfiles } from './update-profiles.js';
import { drifting, regions, shortTimeouts, zoneProfiles, zonePurgingProfiles } from './zone-profiles.js';

const changes = [
  'staged-join',
  'staged-leave',
  'staged-replace',
  'staged-factor',
  'staged-two-operators',
] as const;

const sick = {
  faults: {},
  nodes: [3, 3, 3, 5],
  isLocal: true,
  isAvailable: true,
  waitsLong: true,
  stagesLong: true,
} as const;

const outcomes = {
  ...sick,
  nodes: [3, 3, 5],
  operations: 0,
  staged: ['staged-lost-touch-answer', 'staged-sick-amid-updates', 'staged-sick-amid-updates'],
} as const;

const paged = {
  faults: { disk: 2 },
  partitions: 4,
  deleteShare: 0.3,
  coldShare: 0.4,
  stagesLong: true,
} as const;

const available = {
  faults: {},
  isAvailable: true,
  waitsLong: true,
  purging: 'with-all',
  stagesLong: true,
  staged: ['staged-rolling-restart', 'staged-slow-link', 'staged-stopped-process', 'staged-given-up-writes'],
  abandonShare: 0.08,
  keysMax: 4,
} as const;

/** Nothing fails, and only the operations of the script run. */
const keyRaces = {
  faults: {},
  nodes: [3, 3, 3, 4, 5],
  operations: 0,
  safetyMs: 24_000,
  isLocal: true,
  isAvailable: true,
  waitsLong: true,
  staged: ['staged-key-races'],
} as const;

export const profiles = {
  mixed: { faults: {} },
  network: { faults: { network: 6 } },
  crashes: { faults: { process: 4, power: 6, 'power-failing': 12, machine: 2 }, getShare: 0.55 },
  clocks: { faults: { clock: 6, machine: 4 }, hasWideSkews: true },
  disks: { faults: { disk: 3, 'disk-rot': 6, 'disk-wiped': 6, 'disk-restored': 6, power: 2 } },
  expiry: {
    // Large clock jumps would make it impossible to judge when a key should expire.
    faults: { clock: 0, 'clock-step': 6, 'machine-sleep': 0, network: 2 },
    ttlShare: 0.7,
    ttlMsMax: 250,
    getShare: 0.6,
    keysMax: 6,
    isBound: true,
    hasWideSkews: true,
    staged: ['staged-expiry'],
  },
  deletes: {
    lacksDiskReserve: true,
    faults: { network: 3, process: 2 },
    deleteShare: 0.4,
    coldShare: 0.15,
    scanShare: 0.02,
    staged: ['staged-missed-writes'],
  },
  /** Unsynced data is lost, and clients read data that too few replicas have synced. */
  durability: {
    lacksDiskReserve: true,
    faults: { power: 4, process: 2 },
    getShare: 0.6,
    keysMax: 5,
    isBound: true,
    staged: ['staged-unsynced-reads', 'staged-full-majority'],
  },
  /** Disks are lost while other replicas are behind. */
  'lost-disks': {
    lacksDiskReserve: true,
    faults: { disk: 2 },
    getShare: 0.5,
    keysMax: 12,
    scanShare: 0.015,
    isBound: true,
    linearizableShare: 0.1,
    staged: ['staged-suspect', 'staged-rebuild', 'staged-rebuild'],
  },
  'late-answers': {
    faults: { disk: 2, network: 2 },
    nodes: [4],
    isBound: true,
    sequencesLeast: 3,
    linearizableShare: 0.05,
    staged: ['staged-late-answer'],
  },
  'hot-key': {
    faults: { network: 3 },
    keysMax: 2,
    thinkFactor: 0.3,
    hasWideSkews: true,
    linearizableShare: 0,
  },
  tickets: {
    faults: { network: 4, 'network-duplicates': 12 },
    linearizableShare: 0.8,
    keysMax: 3,
    abandonShare: 0.05,
    hasWideSkews: true,
  },
  /** Writes reach only some replicas, and repairs are slow. */
  partial: {
    faults: {
      network: 2,
      'network-loss': 12,
      'network-slow-link': 10,
      'network-one-way': 8,
      'network-cut-link': 6,
    },
    getShare: 0.65,
    keysMax: 3,
    thinkFactor: 0.5,
  },
  /**
   * Answers do not wait for a sync. A killed process loses nothing, but a power loss makes a node suspect.
   */
  relaxed: {
    lacksDiskReserve: true,
    faults: { process: 4, 'power-loss': 12, network: 2 },
    durabilities: ['interval', 'os'],
    getShare: 0.55,
    isBound: true,
    staged: ['staged-suspect', 'staged-rebuild'],
  },
  impatient: {
    faults: { network: 3, 'network-duplicates': 15, 'client-pause': 8, 'process-pause': 4 },
    abandonShare: 0.12,
    linearizableShare: 0.2,
    getShare: 0.4,
    keysMax: 3,
    hasWideSkews: true,
  },
  'majority-clocks': {
    faults: {
      'clock-jump-forward': 5,
      'clock-jump-back': 5,
      'disk-rot': 0,
      'disk-wiped': 0,
      'disk-restored': 0,
    },
    stagesLong: true,
    staged: [
      'staged-clocks-together',
      'staged-clocks-in-turn',
      'staged-clocks-while-down',
      'staged-clocks-while-down',
      'staged-clock-at-start',
    ],
    ttlShare: 0.6,
    ttlMsMax: 4_000,
    keysMax: 6,
  },
  drift: drifting,
  /** A replica is away while the others purge without it. */
  purging: {
    faults: { disk: 2 },
    purging: 'without-absent',
    deleteShare: 0.3,
    coldShare: 0.2,
    scanShare: 0.02,
    stagesLong: true,
    staged: ['staged-long-absence'],
  },
  /** Operations begin before a purge and end after it. */
  'late-for-purge': {
    lacksDiskReserve: true,
    faults: {},
    purging: 'with-all',
    nodes: [4],
    isBound: true,
    waitsLong: true,
    sequencesLeast: 3,
    linearizableShare: 0.4,
    scanShare: 0.03,
    stagesLong: true,
    staged: ['staged-late-requests', 'staged-late-write-back'],
  },
  members: {
    faults: { disk: 2 },
    nodes: [5, 6],
    founders: 3,
    coldShare: 0.25,
    scanShare: 0.02,
    staged: changes,
  },
  /** Rebuilds and repairs take many pages, also for a replica that the others have purged without. */
  pages: {
    ...paged,
    pageModes: ['small'],
    purging: 'without-absent',
    staged: ['staged-long-absence', 'staged-rebuild'],
  },
  /** Transfers take many pages, and every third node serves them only in key order. */
  'pages-members': {
    ...paged,
    pageModes: ['small', 'small', 'key-order'],
    partitions: 8,
    nodes: [5],
    founders: 3,
    staged: changes,
  },
  /** The cluster grows from one node, and at times has fewer than three copies. */
  growth: { faults: {}, nodes: [4, 5], founders: 1, coldShare: 0.25, scanShare: 0.02, staged: changes },
  /** Owners form groups, and every change moves whole partitions between them. All kinds of faults strike. */
  large: {
    faults: {},
    nodes: [14],
    founders: 12,
    partitions: 64,
    coldShare: 0.4,
    scanShare: 0.01,
    stagesLong: true,
    staged: changes,
  },
  /** A cluster of release 0.1 rebalances into groups, while all kinds of faults strike. */
  rebalance: {
    faults: {},
    // With five copies, six founders have few replica sets from the start.
    nodes: [8, 8, 10],
    spares: 1,
    isScattered: true,
    partitions: 32,
    coldShare: 0.4,
    scanShare: 0.01,
    stagesLong: true,
    staged: ['staged-rebalance'],
  },
  newcomers: {
    faults: {},
    nodes: [5],
    founders: 1,
    isAvailable: true,
    waitsLong: true,
    purging: 'with-all',
    stagesLong: true,
    staged: ['staged-lost-newcomers'],
  },
  available,
  'sick-node': { ...sick, staged: ['staged-sick-node'] },
  'short-faults': { ...sick, staged: ['staged-short-fault'] },
  outcomes,
  'outcomes-without-receipts': { ...outcomes, pageModes: ['small', 'key-order', 'small'] },
  'lost-majority': {
    faults: {},
    nodes: [6, 6, 7, 8],
    spares: 3,
    losesMajorities: true,
    coldShare: 0.25,
    scanShare: 0.02,
    stagesLong: true,
    staged: [
      'staged-machines-gone',
      'staged-machines-gone',
      'staged-gone-and-lost',
      'staged-disks-lost',
      'staged-missed-join',
      'staged-move',
    ],
  },
  /** A single node finds its files damaged, is killed, and loses its power. */
  'only-copy': {
    ...harmedCopies,
    nodes: [1],
    safetyMs: 32_000,
    workloads: [{}, { hasUpdates: true }],
    staged: ['staged-only-copy-damaged', 'staged-only-copy-crashed'],
  },
  full: {
    faults: {},
    nodes: [5],
    founders: 3,
    memoryBytesMax: 512 * 1024,
    isAvailable: true,
    waitsLong: true,
    scanShare: 0.002,
    stagesLong: true,
    staged: ['staged-full-memory', 'staged-full-memory', 'staged-small-newcomer'],
  },
  upkeep: {
    faults: {},
    nodes: [5, 7],
    spares: 4,
    isAvailable: true,
    waitsLong: true,
    coldShare: 0.25,
    stagesLong: true,
    staged: ['staged-factor-down-and-up', 'staged-move', 'staged-removed-first'],
  },
  ...updateProfiles,
  ...transactionProfiles,
  ...cacheProfiles,
  /** Most other faults would spoil the staged races, so they mostly hit clients. */
  'watch-races': {
    faults: { clock: 0, 'machine-sleep': 0, 'client-pause': 100, 'network-client-cut-off': 100 },
    nodes: [4],
    deleteShare: 0.25,
    ttlShare: 0.3,
    coldShare: 0.2,
    staged: ['staged-watch-race'],
  },
  ...overloadProfiles,
  ...exportProfiles,
  ...lossProfiles,
  ...quotaProfiles,
  /** The run is short, and has only the writes of its script. */
  'tickets-races': {
    faults: {},
    nodes: [5],
    operations: 0,
    safetyMs: 12_000,
    isLocal: true,
    isAvailable: true,
    waitsLong: true,
    staged: ['staged-ticket-races'],
  },
  'key-races': keyRaces,
  'key-races-faults': {
    faults: { network: 3, staged: 0 },
    nodes: [3, 3, 4],
    operations: 0,
    safetyMs: 16_000,
    isLocal: true,
    staged: ['staged-key-races-amid-faults'],
  },
  ...zoneProfiles,
  'drift-pair': { ...drifting, nodes: [5], operations: 0, safetyMs: 40_000, staged: ['staged-slow-pair'] },
  ...largeValueProfiles,
  'drift-outage': {
    ...drifting,
    nodes: [3],
    operations: 400,
    safetyMs: 40_000,
    isLocal: true,
    staged: ['staged-fast-clock-and-outage'],
  },
  regions,
  'short-timeouts': {
    ...shortTimeouts,
    faults: { network: 3, 'network-duplicates': 8, 'process-pause': 8, 'client-pause': 4 },
    isLocal: true,
    hasWideSkews: true,
  },
  unreachable: { ...sick, nodes: [3, 3, 5, 6], operations: 0, staged: ['staged-unreachable-node'] },
  'avoided-alive': {
    faults: { staged: 0 },
    nodes: [3, 3, 5],
    safetyMs: 30_000,
    isLocal: true,
    isBound: true,
    sequencesLeast: 2,
    workloads: [{ hasUpdates: true }, { hasTransactions: true }],
    staged: ['staged-avoided-alive'],
  },
  imports: {
    faults: { network: 3, 'process-pause': 4, 'client-pause': 4, clock: 0, staged: 0 },
    nodes: [5, 6],
    spares: 2,
    operations: 300,
    scanShare: 0,
    safetyMs: 24_000,
    isLocal: true,
    hasWideSkews: true,
    hasImports: true,
    workloads: [{}, { staged: changes }, { hasCpus: true }, { staged: changes }],
  },
  ...zonePurgingProfiles,
  /** Ranges ask each owner for its share of their limit, among tombstones and while the members change. */
  ranges: {
    faults: {},
    nodes: [7, 8],
    spares: 2,
    partitions: 64,
    safetyMs: 32_000,
    operations: 600,
    coldShare: 0.4,
    scanShare: 0.08,
    rangeLimit: 30,
    stagesLong: true,
    staged: changes,
  },
  /** Clients take gets and puts in flight away from a node whose link is slow (rule *Slow lines*). */
  'slow-link': { ...largeValueProfiles['slow-line'], hasSlowLink: true },
  'cache-zones': cacheZones,
  quorum: { faults: {}, linearizableShare: 0 },
  'quorum-available': { ...available, linearizableShare: 0 },
  'quorum-sick-node': { ...sick, staged: ['staged-sick-node'], linearizableShare: 0 },
  /** Traces end at updates whose receipts are lost, which must not pass for plain writes (rule *Expired tickets*). */
  'key-races-without-receipts': {
    ...keyRaces,
    isAvailable: false,
    isScripted: true,
    pageModes: ['small', 'key-order', 'small'],
    staged: ['staged-key-races-amid-faults'],
  },
  /** Several copies of a partition are damaged, lost or crashed at once, and all members come back (rule *Lost copies*). */
  'lost-copies': {
    ...harmedCopies,
    nodes: [3, 3, 5],
    stagesLong: true,
    staged: [
      'staged-too-many-copies-lost',
      'staged-too-many-copies-lost',
      'staged-few-copies-lost',
      'staged-disks-in-turn',
      'staged-all-copies-crashed',
    ],
  },
  /** The watches of continuous backups get whole marks, amid faults and while the members change (rule *Whole marks*). */
  'whole-marks': {
    faults: { network: 2, staged: 0 },
    nodes: [5, 6],
    spares: 2,
    operations: 200,
    scanShare: 0,
    safetyMs: 24_000,
    hasFollowers: true,
    workloads: [{ staged: ['staged-death-in-change'] }, { staged: changes }, {}],
  },
  /** Writes at ALL meet nodes that are down, beside other calls of their client on the same keys (rule *Blocked writes*). */
  'blocked-writes': {
    faults: { process: 6, power: 4, machine: 4 },
    nodes: [3],
    levels: ['all', 'quorum', 'linearizable'],
    keysMax: 2,
    sequencesLeast: 4,
  },
  ...lockProfiles,
  ...queueProfiles,
  'old-copies': { ...harmedCopies, ...oldCopies },
  'cache-absence': cacheAbsence,
  ...fastPathProfiles,
  ...groupProfiles,
  'hidden-old-copies': { ...harmedCopies, ...hiddenOldCopies },
  'volume-snapshots': { ...harmedCopies, ...volumeSnapshots },
  'held-updates': heldUpdates,
} as const satisfies Record<string, Profile>;

export type ProfileName = keyof typeof profiles;

export const profileNames = Object.keys(profiles) as readonly ProfileName[];

export function faultWeightOf(profile: Profile, kind: FaultKind): number {
  const firstWord = kind.slice(0, kind.indexOf('-'));
  return profile.faults[kind] ?? profile.faults[firstWord] ?? 1;
}
