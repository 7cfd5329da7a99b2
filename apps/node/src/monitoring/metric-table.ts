/** All metrics except those of calls. A name that ends in `_total` is a counter, and every other one is a gauge. */
import { physicalMs, type Timestamp } from '@kv/hlc';
import type { VitalsResponse, StatusResponse } from '@kv/proto';
import type { AntiEntropyCounters, Coordinator, RebuildCounters } from '@kv/replication';
import type { EngineStats } from '@kv/storage';

import type { Member } from '../membership/views/members.js';
import type { Listener } from '../transport.js';
import type { ProcessWatch } from './process-watch.adapter.js';

/** The sources of the metrics, which are read once for each scrape. */
export interface Figures {
  readonly status: StatusResponse;
  readonly vitals: VitalsResponse;
  readonly engine: EngineStats;
  readonly coordinator: ReturnType<Coordinator['counters']>;
  readonly antiEntropy: AntiEntropyCounters;
  readonly rebuild: RebuildCounters;
  readonly members: readonly Member[];
  readonly inFlight: { readonly requests: number; readonly bytes: number };
  readonly connections: Listener['connections'];
  readonly refusedCalls: number;
  readonly watches: number;
  readonly process: ReturnType<ProcessWatch['figures']>;
}

/** `read` returns undefined while the metric has no value. */
type Plain = readonly [help: string, read: (figures: Figures) => number | boolean | undefined];
type Labelled = readonly [
  help: string,
  read: (figures: Figures) => Record<string, number> | undefined,
  label: string,
];

export const metricTable: Readonly<Record<string, Plain | Labelled>> = {
  kv_build_info: ['Version of the software.', (f) => ({ [f.status.version]: 1 }), 'version'],
  kv_serving: ['1 while the node takes reads and writes.', (f) => f.status.serving],
  kv_uptime_seconds: ['Since the node began to listen.', (f) => f.status.uptimeMs / 1_000],
  kv_member_up: [
    '1 for each member that answers this one.',
    (f) => Object.fromEntries(f.members.map(({ id, state }) => [id, Number(state === 'up')])),
    'member',
  ],

  kv_queued_requests: ['Requests of clients that are not answered yet.', (f) => f.inFlight.requests],
  kv_queued_request_bytes: ['What these requests count against the limit.', (f) => f.inFlight.bytes],
  kv_queued_log_records: ['Records that are not durable yet.', (f) => f.engine.appended - f.engine.durable],
  kv_connections: ['Open connections to the gRPC port.', (f) => f.connections?.size],
  kv_connection_bytes: ['Streams, unfinished requests and unread answers.', (f) => f.connections?.heldBytes],
  kv_connections_dropped_total: ['Connections that a limit closed.', (f) => f.connections?.dropped, 'limit'],

  kv_keys: ['Keys held, without tombstones.', (f) => f.status.keys],
  kv_tombstones: ['Deleted and expired records that wait to be purged.', (f) => f.status.tombstones],
  kv_promises: ['Promises to updates that wait to be purged.', (f) => f.engine.promises],
  kv_memory_bytes: ['Memory that counts against the limit.', (f) => f.engine.memoryUsedBytes],
  kv_memory_limit_bytes: ['At this limit puts are refused.', (f) => f.engine.memoryBytesMax],
  kv_memory_reserve_bytes: ['Repairs may exceed the limit by this.', (f) => f.engine.memoryReserveBytes],
  kv_disk_full: ['1 while puts are refused because the disk is full.', (f) => Number(f.engine.diskFull)],
  kv_repair_refused_records_total: ['Repairs that no reserve had room for.', (f) => f.engine.refusedRepairs],
  kv_log_bytes: ['Log that no checkpoint covers.', (f) => f.engine.logBytes],
  kv_log_records_total: ['Records appended to the log.', (f) => f.engine.appended],
  kv_log_batches_total: ['Writes to the log.', (f) => f.engine.batches],
  kv_log_syncs_total: ['Syncs of the log.', (f) => f.engine.syncs],
  kv_checkpoint_bytes: ['Size of the latest checkpoint.', (f) => f.engine.snapshotBytes],

  kv_write_conflicts_total: ['Writes that needed a second timestamp.', (f) => f.coordinator.conflicts],
  kv_version_clashes_total: ['Equal versions with different bytes.', (f) => f.coordinator.versionClashes],
  kv_read_write_backs_total: ['Reads that repaired before they answered.', (f) => f.coordinator.writeBacks],
  kv_ballots_total: ['Ballots begun, each for the waiting updates of one key.', (f) => f.coordinator.ballots],
  kv_ballots_failed_total: ['Ballots that were not accepted.', (f) => f.coordinator.failedBallots],
  kv_updates_forwarded_total: [
    'Updates sent on to the first owner of their key.',
    (f) => f.coordinator.forwardedUpdates,
  ],
  kv_queued_behind_updates_total: [
    'Plain operations that met an update and queued with it.',
    ({ coordinator: c }) => ({ read: c.queuedReads, write: c.queuedWrites }),
    'kind',
  ],
  kv_watches: ['Watches that this node serves.', (f) => f.watches],
  kv_watch_reads_total: [
    'Reads of changed keys, each shared by all their watches.',
    (f) => f.coordinator.watchReads,
  ],
  kv_read_repairs_total: [
    'Repairs that reads left to the background.',
    ({ coordinator: c }) => ({ done: c.repairsDone, failed: c.repairsFailed, dropped: c.repairsDropped }),
    'result',
  ],
  kv_repair_passes_total: ['Rounds of comparing copies.', (f) => f.antiEntropy.passes],
  kv_repair_records_total: [
    'Records that these rounds exchanged.',
    (f) => ({ received: f.antiEntropy.kept, sent: f.antiEntropy.sent }),
    'direction',
  ],
  kv_rebuilding_partitions: ['Partitions that may have lost records.', (f) => f.engine.suspectPartitions],
  kv_rebuild_bytes_total: ['Fetched from other owners to rebuild them.', (f) => f.rebuild.bytesMerged],

  kv_purge_remainder_bytes: [
    'Memory of deleted and expired records, and of promises.',
    (f) => f.status.purging?.remainderBytes,
  ],
  kv_purged_records_total: [
    'Deleted and expired records that were freed.',
    (f) => f.status.purging?.purgedRecords,
  ],
  kv_purge_blocked_seconds: [
    'For how long purging has waited for a member.',
    (f) => blockerSeconds(f, { isLeftOut: false }),
    'member',
  ],
  kv_purge_left_out_seconds: [
    'For how long a member is away that purging goes on without.',
    (f) => blockerSeconds(f, { isLeftOut: true }),
    'member',
  ],

  kv_clock_ok: ['1 while the clock may issue versions.', (f) => f.vitals.clock === 'ok'],
  kv_clock_time_seconds: [
    'Unix time of the node.',
    (f) => physicalMs(f.status.serverTime as Timestamp) / 1_000,
  ],
  kv_clock_lead_seconds: ['How far that is ahead of its wall clock.', (f) => f.status.leadMs / 1_000],
  kv_clock_refusals_total: ['Timestamps that were refused for drift.', (f) => f.coordinator.driftRefusals],

  kv_refused_calls_total: ['Calls that were not let in.', (f) => f.refusedCalls],
  kv_unproven_calls: ['Open calls that only --transition lets in.', (f) => f.vitals.security?.unprovenCalls],
  kv_stale_files: ['Changed files that cannot be used.', (f) => f.vitals.security?.staleFiles.length],
  kv_certificate_expiry_time_seconds: [
    'Unix time at which the certificate expires.',
    (f) => (f.vitals.security?.certificateExpiresAtMs ?? 0) / 1_000 || undefined,
  ],

  kv_event_loop_delay_seconds: ['Mean delay of late.', (f) => f.vitals.eventLoopDelayMs / 1_000],
  kv_event_loop_delay_max_seconds: [
    'Longest delay of the last 30 to 60 s, sampled every 0.1 s.',
    (f) => f.process.loopDelayMsMax / 1_000,
  ],
  process_cpu_seconds_total: ['Processor time, user and system.', (f) => f.process.cpuSeconds],
  process_resident_memory_bytes: ['Resident memory.', (f) => f.process.residentBytes],
};

function blockerSeconds(
  { status }: Figures,
  { isLeftOut }: { readonly isLeftOut: boolean },
): Record<string, number> {
  const blockers =
    status.purging?.blockers.filter(({ reason }) => (reason === 'left-out') === isLeftOut) ?? [];
  return Object.fromEntries(blockers.map(({ id, durationMs }) => [id, durationMs / 1_000]));
}
