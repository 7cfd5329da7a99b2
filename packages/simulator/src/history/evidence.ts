import { isKvError } from '@kv/errors';
import { physicalMs, type Version as StoredVersion } from '@kv/hlc';
import type { DeleteRequest, PutRequest, PutResponse, ReplicaWriteRequest } from '@kv/proto';
import { ConsistencyLevel } from '@kv/proto';
import type { SendingEvent } from '@kv/replication';
import { hashKey, partitionOfHash } from '@kv/storage';
import type { HistoryRecorder, RecordedWrite, Version } from '@kv/testing/checkers';

import { hex, latin1, type FoundRecord } from '../disk/record-scan.js';
import type { Machine } from '../machines/machine.js';
import type { Answered } from '../network/serve.js';
import { keyUseOf } from '../plan/plan.js';
import type { RunCheckerName, RunViolation } from '../runner/run-violation.js';
import { epochMs } from '../world/simulated-clock.js';
import type { World } from '../world/world.js';
import { LossWatch } from './loss-watch.js';
import { MarkTimes } from './mark-times.js';
import { PurgeWatch } from './purge-watch.js';
import { markOnWire, standsForNothing, UpdateWatch } from './update-watch.js';
import { ViewWatch } from './view-watch.js';

export interface EvidenceOptions {
  readonly replicationFactor: number;
  readonly partitions: number;
  /** False where an acknowledgement does not promise stable storage. */
  readonly judgesDurability: boolean;
  /** No clock jumps, so the holder of a lock can rely on its lease. Default false. */
  readonly judgesLeases?: boolean;
}

/** A write, and the timestamps that coordinators made for it. */
interface TracedWrite {
  readonly write: RecordedWrite;
  readonly timestamps: Version[];
  /** When its first request left. */
  readonly sentMs: number;
}

/** A timestamp of an attempt of which its caller was told that it was not applied. */
interface DeniedStamp {
  readonly write: RecordedWrite;
  readonly key: string;
  readonly version: Version;
}

/** A coordinator has acknowledged this version of a write or an update. */
interface Acknowledged extends Pick<PutRequest, 'key' | 'consistency'> {
  readonly id: number;
  readonly sentMs: number;
  readonly version: Version;
}

/** The first timestamp, and one more. */
const roundsMax = 2;

/**
 * How far ahead of true time a stored version may be: an undetected error of the coordinator's own clock (below half of the
 * drift bound against each of its peers), and the drift bound on top of it, twice over.
 */
const aheadMsMax = 2_000;

/** What replicas accept: how far ahead of a wall clock a timestamp may be, and with it the clocks that merged it. */
const stampAheadMsMax = 500;

/** One is enough, and a run must not drown in them. */
const problemsMax = 20;

/**
 * What is known of a run from above. Operations are recognised by the id that travels with them, in requests and in
 * records; timestamps by the records that carry them.
 */
export class EvidenceCollector {
  readonly #options: EvidenceOptions;
  readonly #recorder: HistoryRecorder;
  readonly #world: World;
  readonly #problems: RunViolation[] = [];
  readonly #writes = new Map<string, TracedWrite>();
  readonly #appended = new Set<string>();
  readonly #denied: DeniedStamp[] = [];
  #aheadMsMax = aheadMsMax;
  /** All of them. */
  machines: readonly Machine[] = [];
  readonly losses: LossWatch;
  readonly purges: PurgeWatch;
  readonly views: ViewWatch;
  readonly marks: MarkTimes;
  readonly updates = new UpdateWatch((operationId, version) =>
    this.#writes.get(operationId)?.write.stamped(version, { isTry: true }),
  );

  constructor(
    options: EvidenceOptions,
    { recorder, world }: { readonly recorder: HistoryRecorder; readonly world: World },
  ) {
    this.#options = options;
    this.#recorder = recorder;
    this.#world = world;
    this.losses = new LossWatch(this, world);
    this.purges = new PurgeWatch(this, this.losses);
    this.views = new ViewWatch(this, this);
    this.marks = new MarkTimes(world);
  }

  /** What was seen that no history shows. */
  get problems(): readonly RunViolation[] {
    return this.#problems;
  }

  get judgesLeases(): boolean {
    return this.#options.judgesLeases === true;
  }

  /** The clocks of a majority were: time has been so far ahead, and may never go back (rule 38). */
  clocksSetAhead(byMs: number): void {
    this.#aheadMsMax += byMs;
  }

  /** By how much this time lay ahead of true time at that moment, if that is more than any clock may; otherwise undefined. */
  tooFarAheadMs(unixMs: number, trueMs: number): number | undefined {
    const aheadMs = unixMs - (epochMs + trueMs);
    return aheadMs > this.#aheadMsMax ? Math.round(aheadMs) : undefined;
  }

  /** A client sent a request of this operation. */
  requested(operationId: Uint8Array, write: RecordedWrite): void {
    const known = this.#writes.get(hex(operationId));
    if (known === undefined)
      this.#writes.set(hex(operationId), { write, timestamps: [], sentMs: this.#world.nowMs });
  }

  /** A coordinator made a timestamp for an operation. */
  sending({ key, operationId, version, round }: SendingEvent): void {
    const traced = operationId === undefined ? undefined : this.#writes.get(hex(operationId));
    traced?.write.stamped(version);
    traced?.timestamps.push(version);
    if (typeof round === 'string' || round <= roundsMax) return;
    this.object('rounds', latin1(key), `a write is stamped for round ${round}`);
  }

  /** Some replica wrote a record to its disk. */
  readonly appended = ({ key, stamp, version, operationId }: FoundRecord): void => {
    const name = nameOf(key, version);
    const aheadMs = this.tooFarAheadMs(physicalMs(stamp.timestamp), this.#world.nowMs);
    if (aheadMs !== undefined) {
      this.object('drift', key, `a replica stores a version ${aheadMs} ms ahead of true time`);
    }
    if (this.#appended.has(name) || !isOfHistory({ key, version })) return;
    this.#appended.add(name);
    this.#recorder.appended({ key, version });
    if (operationId !== undefined) this.#writes.get(operationId)?.write.stamped(version);
  };

  /** A coordinator answered a request. */
  readonly answered = ({ method, request, response, error }: Answered): void => {
    if (method === 'kv.ReplicaWrite') this.#answeredByOne(request as ReplicaWriteRequest, error);
    if (response !== undefined) this.#updated({ method, request, response });
    if (method !== 'kv.Put' && method !== 'kv.Delete' && method !== 'kv.Set') return;
    if (response === undefined) this.#failed(request as PutRequest | DeleteRequest | undefined, error);
    else this.#acknowledged(request as PutRequest | DeleteRequest, response as PutResponse);
  };

  /** A client was told by two owners that they stored the write as this version. */
  acknowledgedByTwo({ key, operationId, version }: ReplicaWriteRequest): void {
    this.#acknowledged({ key, operationId, consistency: ConsistencyLevel.QUORUM }, { version });
  }

  /**
   * Of attempts that were answered `not-applied`, the timestamps that no replica ever wrote are nobody's. One that was written
   * counts: a request whose answer was lost may come again, and be refused then.
   */
  settle(): void {
    for (const { write, key, version } of this.#denied) {
      if (!this.#appended.has(nameOf(key, version))) write.disown([version]);
    }
  }

  #answeredByOne({ key, operationId, version }: ReplicaWriteRequest, error: unknown): void {
    const write = this.#writes.get(hex(operationId))?.write;
    if (write === undefined || version === undefined || !isKvError(error) || error.outcome !== 'not-applied')
      return;
    this.#denied.push({ write, key: latin1(key), version });
  }

  #failed(request: PutRequest | DeleteRequest | undefined, error: unknown): void {
    // A ticket is the timestamp of other attempts, too.
    if (request === undefined || request.ticket !== undefined) return;
    if (!isKvError(error) || error.outcome !== 'not-applied') return;
    const { key, operationId, stampAbove, stampNotAfter } = request;
    const traced = this.#writes.get(hex(operationId));
    for (const version of traced?.timestamps ?? []) {
      const isOfAttempt =
        version.timestamp > stampAbove && (stampNotAfter === 0 || version.timestamp <= stampNotAfter);
      if (isOfAttempt) this.#denied.push({ write: traced!.write, key: latin1(key), version });
    }
  }

  #acknowledged(
    { key, operationId, consistency }: Pick<PutRequest, 'key' | 'operationId' | 'consistency'>,
    { version }: Pick<PutResponse, 'version'>,
  ): void {
    const traced = this.#writes.get(hex(operationId));
    if (traced === undefined || version === undefined) return;
    traced.write.stamped(version);
    this.#countHolders({ id: traced.write.id, sentMs: traced.sentMs, key, version, consistency });
  }

  #updated({ method, request, response }: Answered): void {
    const mark = markOnWire(method, request);
    if (mark === undefined) return;
    const { key } = request as PutRequest;
    const { version } = response as PutResponse;
    const traced = this.updates.find(latin1(key), mark);
    if (traced === undefined || version === undefined) return;
    const consistency = ConsistencyLevel.LINEARIZABLE;
    this.#countHolders({ id: traced.update.id, sentMs: traced.sentMs, key, version, consistency });
  }

  #countHolders({ id, sentMs, key, version, consistency }: Acknowledged): void {
    const name = latin1(key);
    if (!this.#options.judgesDurability || this.losses.covers(name, sentMs)) return;
    if (consistency !== ConsistencyLevel.ONE) this.views.acknowledged(name, version as StoredVersion);
    const partition = partitionOfHash(hashKey(key), this.#options.partitions);
    // An answer may be later than the purge after which disks have forgotten it.
    if (this.purges.isGone(name, version as StoredVersion)) return;
    const holders = this.machines.filter((machine) => {
      const isDoubtful = machine.isDoubtfulIn(partition);
      return machine.disk.durable.holds(name, version as StoredVersion, { isDoubtful });
    }).length;
    this.#recorder.acknowledged({ operation: id, holders, required: this.#required(consistency) });
  }

  /** How much too early or too late a record may expire, as wrong as clocks were: docs/GUARANTEES.md. */
  get expiryToleranceMs(): number {
    const errors = this.machines.map(({ clock }) => clock.errorsMs);
    const aheadMs = Math.max(...errors.map((error) => error.aheadMs));
    const behindMs = Math.max(...errors.map((error) => error.behindMs));
    return aheadMs + behindMs + stampAheadMsMax;
  }

  object(checker: RunCheckerName, key: string | undefined, message: string): void {
    const { nowMs } = this.#world;
    if (this.#problems.length >= problemsMax) return;
    this.#problems.push({ checker, key, message: `${message} (at ${nowMs.toFixed(1)} ms)`, operations: [] });
  }

  #required(level: ConsistencyLevel): number {
    const replicationFactor = Math.min(this.#options.replicationFactor, this.views.copiesLeast);
    if (level === ConsistencyLevel.ONE) return 1;
    return level === ConsistencyLevel.ALL ? replicationFactor : Math.floor(replicationFactor / 2) + 1;
  }
}

/** The history lacks the writes of locks, and the tombstones that stand for no record. */
export function isOfHistory({ key, version }: { readonly key: string; readonly version: Version }): boolean {
  return keyUseOf(key) !== 'lock' && !standsForNothing(version);
}

function nameOf(key: string, { timestamp, node }: Version): string {
  return `${timestamp}@${node}/${key}`;
}
