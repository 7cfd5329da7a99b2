/** Describes every metric. The help texts at `/metrics` are the reference that users read. */
import { physicalMs, type Timestamp } from '@kv/hlc';
import { majorityOf, ownerLists, type View } from '@kv/membership';
import type { VitalsResponse, StatusResponse } from '@kv/proto';
import type { AntiEntropyCounters, Coordinator, Images, Pause, RebuildCounters } from '@kv/replication';
import type { EngineStats } from '@kv/storage';

import type { PeerStates } from '../membership/liveness/peer-state.js';
import type { Member } from '../membership/views/members.js';
import type { Listener } from '../transport.js';
import type { Durations } from './call-meter.js';
import type { ProcessMonitor } from './process-monitor.adapter.js';
import type { UserTotals } from './user-meter.js';

/** The sources of the metrics, which are read once for each scrape. */
export interface Figures {
  readonly status: StatusResponse;
  readonly vitals: VitalsResponse;
  readonly engine: EngineStats;
  readonly syncs: Durations;
  readonly coordinator: ReturnType<Coordinator['counters']>;
  readonly antiEntropy: AntiEntropyCounters;
  readonly rebuild: RebuildCounters;
  readonly members: readonly Member[];
  readonly peerStates: PeerStates;
  readonly view: View;
  readonly inFlight: { readonly requests: number; readonly bytes: number };
  readonly connections: Listener['connections'];
  readonly frameSockets: number | undefined;
  readonly refusedCalls: number;
  readonly users: readonly UserTotals[];
  readonly watches: number;
  readonly pauses: Pause['totals'];
  readonly images: Pick<Images, 'size' | 'bytes'>;
  readonly process: ReturnType<ProcessMonitor['figures']>;
}

/** `read` returns undefined while the metric has no value. */
type Plain = readonly [help: string, read: (figures: Figures) => number | boolean | undefined];
type Labelled = readonly [
  help: string,
  read: (figures: Figures) => Record<string, number> | undefined,
  label: string,
];

export const callDurations = {
  name: 'kv_call_duration_seconds',
  type: 'histogram',
  labelNames: ['service', 'call'],
  help: 'The duration of each call, each operation of a session, and each page of a scan or an export.',
} as const;

export const callErrors = {
  name: 'kv_call_errors_total',
  type: 'counter',
  labelNames: ['service', 'call', 'code'],
  help: 'Counts the calls that failed.',
} as const;

export const userRefusals = {
  name: 'kv_user_refusals_total',
  type: 'counter',
  labelNames: ['user', 'code'],
  help: 'Counts the operations of each user that were rejected for overload, lack of space or a missing permission.',
} as const;

export const syncDurations = {
  name: 'kv_disk_sync_duration_seconds',
  type: 'histogram',
  labelNames: [],
  help: 'The duration of each sync of the log, and of the byte that the node syncs about once a second to test its disk.',
} as const;

/** All other metrics, by name. */
export const metricTable: Readonly<Record<string, Plain | Labelled>> = {
  kv_build_info: [
    'Always 1. The label holds the version of the software.',
    (f) => ({ [f.status.version]: 1 }),
    'version',
  ],
  kv_serving: ['1 while the node takes reads and writes, otherwise 0.', (f) => f.status.serving],
  kv_sick: [
    '1 while the node is unhealthy: it is cut off from its peers, or its disk is far slower than theirs. Otherwise 0.',
    (f) => f.status.sick,
  ],
  kv_uptime_seconds: ['The time since the node began to listen.', (f) => f.status.uptimeMs / 1_000],
  kv_member_up: [
    '1 for each node that answers the probes of this node, otherwise 0.',
    (f) => Object.fromEntries(f.members.map(({ id, state }) => [id, Number(state === 'up')])),
    'member',
  ],
  kv_failovers_total: [
    'Counts how often this node has failed over from a peer that was stopped, unreachable, frozen or unhealthy.',
    (f) => Object.fromEntries(f.members.map(({ id, number }) => [id, f.peerStates.of(number).failovers])),
    'member',
  ],
  kv_unreachable_partitions: [
    'The number of partitions for which this node reaches no majority of the replicas.',
    unreachablePartitions,
  ],

  kv_get_hits_total: ['Counts the gets that found a value.', (f) => f.vitals.getHits],
  kv_get_misses_total: ['Counts the gets that found no value.', (f) => f.vitals.getMisses],
  kv_overload_refusals_total: [
    'Counts the operations of clients that were rejected for overload.',
    (f) => Object.fromEntries(f.vitals.operations.map(({ name, refusals = 0 }) => [name, refusals])),
    'call',
  ],
  kv_user_operations_total: [
    'Counts the operations of each user, rejected ones included. An operation that two replicas serve counts half on each.',
    (f) => Object.fromEntries(f.users.map(({ name, operations }) => [name, operations])),
    'user',
  ],
  kv_queued_requests: ['The number of client requests in flight.', (f) => f.inFlight.requests],
  kv_queued_request_bytes: [
    'The size of the client requests in flight, as it counts against their limit.',
    (f) => f.inFlight.bytes,
  ],
  kv_queued_log_records: [
    'The number of records in the log that are not durable yet.',
    (f) => f.engine.appended - f.engine.durable,
  ],
  kv_connections: ['The number of open connections to the gRPC port.', (f) => f.connections?.size],
  kv_frame_sockets: [
    'The number of further connections, on which busy streams bypass HTTP/2.',
    (f) => f.frameSockets,
  ],
  kv_connection_bytes: [
    'The memory that connections hold for streams, unfinished requests and unread replies, as it counts towards its limit.',
    (f) => f.connections?.heldBytes,
  ],
  kv_connections_dropped_total: [
    'Counts the connections that were closed because of a limit.',
    (f) => f.connections?.dropped,
    'limit',
  ],

  kv_keys: ['The number of keys on this node, without tombstones.', (f) => f.status.keys],
  kv_tombstones: [
    'The number of deleted and expired records that wait to be purged.',
    (f) => f.status.tombstones,
  ],
  kv_promises: [
    'The number of promises, which atomic operations leave behind, that wait to be purged.',
    (f) => f.engine.promises,
  ],
  kv_memory_bytes: ['The memory that counts against the memory limit.', (f) => f.engine.memoryUsedBytes],
  kv_memory_limit_bytes: [
    'The memory limit, at which the node rejects puts.',
    (f) => f.engine.memoryBytesMax,
  ],
  kv_memory_reserve_bytes: [
    'Repairs may exceed the memory limit by this much.',
    (f) => f.engine.memoryReserveBytes,
  ],
  kv_quota_used_bytes: [
    'The memory that counts against each quota of --quota.',
    (f) => quotaBytes(f, 'usedBytes'),
    'prefix',
  ],
  kv_quota_limit_bytes: [
    'The quota, at which the node rejects puts under its prefix.',
    (f) => quotaBytes(f, 'bytesMax'),
    'prefix',
  ],
  kv_evicted_keys_total: [
    'Counts the keys that this node has evicted. It exists only with --evict-prefix.',
    (f) => f.status.eviction?.evictedKeys,
  ],
  kv_eviction_exhausted: [
    '1 while keys that may not be evicted leave the cache no room, otherwise 0. It exists only with --evict-prefix.',
    (f) => f.status.eviction?.isExhausted,
  ],
  kv_disk_full: [
    '1 while the node rejects puts because its disk is full, otherwise 0.',
    (f) => Number(f.engine.diskFull),
  ],
  kv_disk_slow: [
    '1 while the syncs of the disk take 100 ms or more, or one of them hangs, otherwise 0.',
    (f) => f.vitals.isDiskSlow,
  ],
  kv_repair_refused_records_total: [
    'Counts the repairs that were rejected because the reserve of memory or disk was used up.',
    (f) => f.engine.refusedRepairs,
  ],
  kv_log_bytes: ['The size of the log that no checkpoint covers yet.', (f) => f.engine.logBytes],
  kv_log_records_total: ['Counts the records that were appended to the log.', (f) => f.engine.appended],
  kv_log_batches_total: [
    'Counts the writes to the log. Each holds a batch of records.',
    (f) => f.engine.batches,
  ],
  kv_log_syncs_total: ['Counts the syncs of the log to disk.', (f) => f.engine.syncs],
  kv_checkpoint_bytes: ['The size of the latest checkpoint.', (f) => f.engine.snapshotBytes],

  kv_writes_by_path_total: [
    'Counts puts and deletes by their path. `fast` takes one round, and `ticket` two. `two-owners` went straight to two replicas, at quorum or with a ticket. `declined` and `recovered` left the fast path after a race or a lost answer.',
    ({ coordinator: c }) => ({
      fast: c.fastWrites,
      ticket: c.ticketWrites,
      'two-owners': c.twoOwnerWrites,
      declined: c.declinedWrites,
      recovered: c.recoveredWrites,
    }),
    'path',
  ],
  kv_write_conflicts_total: [
    'Counts the writes that needed a second timestamp.',
    (f) => f.coordinator.conflicts,
  ],
  kv_version_clashes_total: [
    'Counts how often copies had the same version but different bytes.',
    (f) => f.coordinator.versionClashes,
  ],
  kv_read_write_backs_total: [
    'Counts the reads that repaired a replica before they answered.',
    (f) => f.coordinator.writeBacks,
  ],
  kv_read_early_copies_total: [
    'Counts the reads that brought a replica a write of the last 100 ms. That is normal, and no repair.',
    (f) => f.coordinator.earlyCopies,
  ],
  kv_ballots_total: [
    'Counts the rounds of Paxos that this node began. Each decides the waiting atomic operations of one key.',
    (f) => f.coordinator.ballots,
  ],
  kv_ballots_failed_total: [
    'Counts the rounds of Paxos that were not accepted, mostly because of contention.',
    (f) => f.coordinator.failedBallots,
  ],
  kv_updates_forwarded_total: [
    'Counts the atomic operations that were forwarded to the primary of their key.',
    (f) => f.coordinator.forwardedUpdates,
  ],
  kv_queued_behind_updates_total: [
    'Counts the plain reads and writes that had to queue with the atomic operations of their key.',
    ({ coordinator: c }) => ({ read: c.queuedReads, write: c.queuedWrites }),
    'kind',
  ],
  kv_commits_refused_total: [
    'Counts the commits that were not applied, because a check failed or because another operation came in between.',
    ({ coordinator: c }) => ({ check: c.failedChecks, disturbed: c.disturbedCommits }),
    'reason',
  ],
  kv_commits_merged_total: [
    'Counts the commits that ended in a merged commit, which is the cheapest way. They all lay in one replica set.',
    ({ coordinator: c }) => c.mergedCommits,
  ],
  kv_fences_total: [
    'Counts how often a client asked for the outcome of an atomic operation whose reply was lost, by that outcome.',
    ({ coordinator: c }) => ({
      applied: c.appliedFences,
      'not-applied': c.notAppliedFences,
      unknown: c.unknownFences,
    }),
    'answer',
  ],
  kv_intent_waits_total: [
    'Counts how often a read or an atomic operation had to wait for a transaction on its key.',
    (f) => f.coordinator.intentWaits,
  ],
  kv_holds_total: [
    'Counts how often this node made writes of some keys wait, for an atomic read or for a client.',
    (f) => f.coordinator.holds,
  ],
  kv_transactions_closed_total: [
    'Counts the transactions that this node ended because others waited for them.',
    (f) => f.coordinator.closedTransactions,
  ],
  kv_unsettled_records: [
    'The number of intents and committed statuses that this node holds. It is 0 while no commit is in flight.',
    (f) => f.engine.unsettled,
  ],
  kv_watches: ['The number of watches that this node serves.', (f) => f.watches],
  kv_watch_reads_total: [
    'Counts the reads of changed keys. All watches of a key share one read.',
    (f) => f.coordinator.watchReads,
  ],
  kv_export_pauses_total: [
    'Counts the pauses of this node for exports and continuous backups.',
    (f) => f.pauses.count,
  ],
  kv_export_pause_seconds_total: [
    'The time for which this node has held back its answers in those pauses.',
    (f) => f.pauses.durationMs / 1_000,
  ],
  kv_export_images: ['The number of images that this node keeps for running exports.', (f) => f.images.size],
  kv_export_image_bytes: [
    'The memory of those images. It is not part of `kv_memory_bytes`.',
    (f) => f.images.bytes,
  ],
  kv_read_repairs_total: [
    'Counts the repairs that reads left to the background.',
    ({ coordinator: c }) => ({ done: c.repairsDone, failed: c.repairsFailed, dropped: c.repairsDropped }),
    'result',
  ],
  kv_repair_passes_total: [
    'Counts the rounds of anti-entropy, in which the node compares its copies with others.',
    (f) => f.antiEntropy.passes,
  ],
  kv_repair_records_total: [
    'Counts the records that anti-entropy received and sent.',
    (f) => ({ received: f.antiEntropy.kept, sent: f.antiEntropy.sent }),
    'direction',
  ],
  kv_rebuilding_partitions: [
    'The number of partitions that may lack records, and count in no quorum until they are rebuilt.',
    (f) => f.engine.suspectPartitions - refusedPartitions(f),
  ],
  kv_refused_partitions: [
    'The number of partitions that are refused until `kv recover`, because their copies were damaged or lost.',
    refusedPartitions,
  ],
  kv_partitions_in_doubt: [
    'The number of partitions that `--accept-data-loss` has let this node serve since its start, although writes may be lost.',
    (f) => f.rebuild.partitionsInDoubt,
  ],
  kv_rebuild_bytes_total: [
    'Counts the bytes that were fetched from other replicas to rebuild or take over partitions.',
    (f) => f.rebuild.bytesMerged,
  ],

  kv_purge_remainder_bytes: [
    'The memory that deleted and expired records and promises take until they are purged.',
    (f) => f.status.purging?.remainderBytes,
  ],
  kv_purged_records_total: [
    'Counts the deleted and expired records that were purged.',
    (f) => f.status.purging?.purgedRecords,
  ],
  kv_purge_blocked_seconds: [
    'How long purging has waited for a node.',
    (f) => blockerSeconds(f, { isLeftOut: false }),
    'member',
  ],
  kv_purge_left_out_seconds: [
    'How long a node has been away, if purging goes on without it.',
    (f) => blockerSeconds(f, { isLeftOut: true }),
    'member',
  ],

  kv_clock_ok: ['1 while the clock may issue timestamps, otherwise 0.', (f) => f.vitals.clock === 'ok'],
  kv_clock_time_seconds: [
    'The Unix time by the clock of the node.',
    (f) => physicalMs(f.status.serverTime as Timestamp) / 1_000,
  ],
  kv_clock_lead_seconds: [
    'How far the clock of the node is ahead of the wall clock of its machine.',
    (f) => f.status.leadMs / 1_000,
  ],
  kv_clock_refusals_total: [
    'Counts the timestamps that were rejected because clocks disagreed, or too few had confirmed the time.',
    (f) => f.coordinator.driftRefusals,
  ],

  kv_refused_calls_total: [
    'Counts the calls that were rejected at their start, as unauthenticated or not permitted.',
    (f) => f.refusedCalls,
  ],
  kv_unproven_calls: [
    'The number of open calls that are allowed only because of --transition.',
    (f) => f.vitals.security?.unprovenCalls,
  ],
  kv_stale_files: [
    'The number of changed certificate, secret or users files that cannot be used.',
    (f) => f.vitals.security?.staleFiles.length,
  ],
  kv_certificate_expiry_time_seconds: [
    'The Unix time at which the certificate of the node expires.',
    (f) => (f.vitals.security?.certificateExpiresAtMs ?? 0) / 1_000 || undefined,
  ],

  kv_event_loop_delay_seconds: [
    'The recent mean delay of the event loop.',
    (f) => f.vitals.eventLoopDelayMs / 1_000,
  ],
  kv_event_loop_delay_max_seconds: [
    'The longest delay of the event loop in the last 30 to 60 s, sampled every 0.1 s.',
    (f) => f.process.loopDelayMsMax / 1_000,
  ],
  process_cpu_seconds_total: [
    'The CPU time that the process has used, in user and system mode.',
    (f) => f.process.cpuSeconds,
  ],
  process_resident_memory_bytes: ['The resident memory of the process.', (f) => f.process.residentBytes],
};

/** Returns the type of a metric in `metricTable`. */
export function metricTypeOf(name: string): 'counter' | 'gauge' {
  return name.endsWith('_total') ? 'counter' : 'gauge';
}

function quotaBytes({ status }: Figures, field: 'usedBytes' | 'bytesMax'): Record<string, number> {
  return Object.fromEntries(status.quotas?.list.map((quota) => [quota.prefix, quota[field]]) ?? []);
}

function refusedPartitions({ status }: Figures): number {
  return status.refused?.partitions.length ?? 0;
}

function blockerSeconds(
  { status }: Figures,
  { isLeftOut }: { readonly isLeftOut: boolean },
): Record<string, number> {
  const blockers =
    status.purging?.blockers.filter(({ reason }) => (reason === 'left-out') === isLeftOut) ?? [];
  return Object.fromEntries(blockers.map(({ id, durationMs }) => [id, durationMs / 1_000]));
}

/** During a change of members, a partition needs a majority of both its old and its new owners (rule *Joint quorums*). */
function unreachablePartitions({ members, view: { layout, next = layout } }: Figures): number {
  const up = new Set(members.flatMap(({ number, state }) => (state === 'up' ? number : [])));
  const isShort = (owners: readonly number[]): boolean =>
    owners.filter((owner) => up.has(owner)).length < majorityOf(owners);
  const nextOwners = ownerLists(next);
  return ownerLists(layout).filter((owners, partition) => isShort(owners) || isShort(nextOwners[partition]!))
    .length;
}
