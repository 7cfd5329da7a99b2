/** These are the names that earlier releases exported and that have a counterpart today. The README lists the others. */
/* eslint-disable @typescript-eslint/no-deprecated -- The old names refer to each other. */
import type { Timestamp } from '@kv/hlc';

import type * as context from './coordinator/context.js';
import * as coordinator from './coordinator/coordinator.js';
import {
  createTimestampIssuer,
  type TimestampBounds,
  type TimestampIssuerPorts,
  type TimestampResult,
} from './coordinator/writes/timestamp-issuer.js';
import type { ReplicaChannel } from './messages/channel.js';
import { createDirectChannel } from './messages/direct-channel.js';
import type { Replica } from './messages/replica.js';
import type { ReadReply } from './messages/replies.js';
import type { CoordinatorOptions } from './options.js';
import type { Core } from './quorum/core.js';
import { type Decisions, soundDecisions } from './quorum/decisions.js';
import type { TimestampRefusal } from './quorum/failure.js';
import type { createReadCore } from './quorum/read-core.js';
import * as scan from './quorum/scan-core.js';
import type { createWriteCore } from './quorum/write-core.js';
import { Rebuilder } from './rebuild/rebuilder.js';
import { AntiEntropy } from './repair/anti-entropy.js';
import type { Background } from './repair/background.js';
import { createDigestBatcher, type DigestBatcher } from './repair/digest-batcher.js';

/**
 * Creates a coordinator (`coordinator/coordinator.ts`). Only its port `stamps` is deprecated, in favour of `timestamps`.
 *
 * @throws KvError `invalid-argument` for options out of range
 */
export function createCoordinator(
  options: CoordinatorOptions,
  ports: context.CoordinatorPorts | CoordinatorPorts,
): coordinator.Coordinator {
  if ('timestamps' in ports) return coordinator.createCoordinator(options, ports);
  const issue = (bounds?: TimestampBounds) => mapResult(ports.stamps.issue(bounds), toTimestampResult);
  return coordinator.createCoordinator(options, { ...ports, timestamps: { issue } });
}

/** @deprecated Use `createTimestampIssuer`. */
export function createStampIssuer(ports: TimestampIssuerPorts): StampIssuer {
  const issuer = createTimestampIssuer(ports);
  return { issue: (bounds) => mapResult(issuer.issue(bounds), toStampResult) };
}

/** @deprecated Use `createDirectChannel`. */
export const channelTo = createDirectChannel;

/** @deprecated Use `new Rebuilder`. */
export function createRebuilder(
  options: RebuilderOptions,
  background: OldBackground,
  digests: DigestBatcher,
) {
  const counters = {
    partitionsRebuilt: 0,
    partitionsInDoubt: 0,
    recordsMerged: 0,
    bytesMerged: 0,
    pauses: 0,
  };
  const added = { counters, hasLostDisk: () => false, isIntact: () => false };
  const rebuilder = new Rebuilder({ ...options, ...added }, toBackground(background), digests);
  return Object.assign(rebuilder, { counters: () => ({ ...counters }) });
}

/** @deprecated Use `new AntiEntropy`. */
export function createAntiEntropy(
  options: AntiEntropyOptions,
  background: OldBackground,
  digests: DigestBatcher,
) {
  const counters = { passes: 0, compared: 0, differed: 0, kept: 0, sent: 0, abandoned: 0 };
  const antiEntropy = new AntiEntropy({ ...options, counters }, toBackground(background), digests);
  return Object.assign(antiEntropy, { counters: () => ({ ...counters }) });
}

/** @deprecated Use `createDigestBatcher`. */
export function createDigestGatherer(background: OldBackground): DigestBatcher {
  return createDigestBatcher(toBackground(background));
}

/** @deprecated Use a coordinator's `scan`. */
export function createScanCore(options: scan.ScanCoreOptions): ScanCore {
  const core = scan.createScanCore(options);
  return { step: (input) => core.step(input.kind === 'impatient' ? { kind: 'soft-timeout' } : input) };
}

/** @deprecated Use `{ ...soundDecisions, ...replaced }`. */
export function decisionsWith(replaced: Partial<Decisions> | undefined): Decisions {
  return replaced === undefined ? soundDecisions : { ...soundDecisions, ...replaced };
}

export {
  /** @deprecated */ operationIdBytes,
  /** @deprecated */ ttlMsMax,
  /** @deprecated */ valueBytesMax,
} from './limits.js';
export { /** @deprecated */ mayHaveBeenSent } from './messages/replica.js';
export { /** @deprecated */ replicasRequired } from './quorum/consistency-level.js';
export { /** @deprecated */ comparePages } from './repair/compare-pages.js';

export type { /** @deprecated */ AdmissionOptions } from './admission/admission-core.js';
export type { /** @deprecated */ DirectoryVerdict } from './admission/directory.js';
export type { /** @deprecated */ CoordinatorCounters } from './coordinator/counters.js';
export type { /** @deprecated */ SendingEvent as StampedEvent } from './coordinator/observer.js';
export type {
  /** @deprecated */ ReplicaTicketResult as ReplicaReservationResult,
  /** @deprecated */ TicketRequest as ReservationRequest,
  /** @deprecated */ TicketResult as ReservationResult,
} from './coordinator/requests.js';
export type {
  /** @deprecated */ TimestampBounds as StampBounds,
  /** @deprecated */ TimestampIssuerPorts as StampIssuerPorts,
} from './coordinator/writes/timestamp-issuer.js';
export type { /** @deprecated */ Answers } from './messages/answers.js';
export type {
  /** @deprecated */ ReadRequest as ManyReads,
  /** @deprecated */ WriteRequest as ManyWrites,
} from './messages/channel.js';
export type {
  /** @deprecated */ ReadBatch,
  /** @deprecated */ RepairBatch,
  /** @deprecated */ Replica as BatchReplica,
  /** @deprecated */ Replica as ComparableReplica,
  /** @deprecated */ WriteBatch,
} from './messages/replica.js';
export type {
  /** @deprecated */ Clock,
  /** @deprecated */ Random,
  /** @deprecated */ Timers,
} from './ports.js';
export type {
  /** @deprecated */ RebuildTally,
  /** @deprecated */ WriteTally,
  /** @deprecated */ WriteVerdict,
} from './quorum/decisions.js';
export type {
  /** @deprecated */ Failure as ReadFailure,
  /** @deprecated */ Failure as WriteFailure,
} from './quorum/failure.js';
export type { /** @deprecated */ PreviousRecord } from './quorum/previous-record.js';
export type {
  /** @deprecated */ ReadCoreOptions,
  /** @deprecated */ ReadEffect,
  /** @deprecated */ ReadInput,
  /** @deprecated */ ReadResult,
} from './quorum/read-core.js';
export type {
  /** @deprecated */ ScanAnswer,
  /** @deprecated */ ScanCoreOptions,
  /** @deprecated */ ScanEffect,
} from './quorum/scan-core.js';
export type {
  /** @deprecated */ WriteCoreOptions,
  /** @deprecated */ WriteEffect,
  /** @deprecated */ WriteInput,
  /** @deprecated */ WriteRound,
} from './quorum/write-core.js';
export type {
  /** @deprecated */ CopyPage,
  /** @deprecated */ PageDifference,
} from './repair/compare-pages.js';
export type { /** @deprecated */ DigestBatcher as DigestGatherer } from './repair/digest-batcher.js';
export type { /** @deprecated */ Pacer, /** @deprecated */ PacerOptions } from './repair/pacer.js';
export type { /** @deprecated */ LocalView } from './replica/local-ports.js';

/** @deprecated */
export type CoordinatorPorts = Omit<context.CoordinatorPorts, 'timestamps'> & {
  readonly stamps: StampIssuer;
};
/** @deprecated */
export type StampIssuer = { issue(bounds?: TimestampBounds): StampResult | Promise<StampResult> };
/** @deprecated */
export type StampResult =
  | { readonly kind: 'stamped'; readonly timestamp: Timestamp }
  | { readonly kind: 'refused'; readonly reason: StampRefusal };
/** @deprecated */
export type StampRefusal = Exclude<TimestampRefusal, 'upper-bound' | 'disk-full'> | 'ceiling';
/** @deprecated */
export type RebuilderOptions = { readonly pauseMs: number };
/** @deprecated */
export type AntiEntropyOptions = { readonly intervalMs: number; readonly secondLookMs: number };
/** @deprecated */
export type ScanInput = scan.ScanInput | { readonly kind: 'impatient' };
/** @deprecated */
export type ScanCore = Core<ScanInput, scan.ScanEffect>;
/** @deprecated */
export type ReadCore = ReturnType<typeof createReadCore>;
/** @deprecated */
export type WriteCore = ReturnType<typeof createWriteCore>;
/** @deprecated */
export type HeadReply = Extract<ReadReply, { kind: 'head' }>;
/** @deprecated */
export type HeadAnswer = HeadReply;

/** A result that is ready stays synchronous, as both kinds of issuer promise. */
function mapResult<From, To>(result: From | Promise<From>, map: (result: From) => To): To | Promise<To> {
  return result instanceof Promise ? result.then(map) : map(result);
}

function toTimestampResult(result: StampResult): TimestampResult {
  if (result.kind === 'stamped') return { ...result, kind: 'issued' };
  return { ...result, reason: result.reason === 'ceiling' ? 'upper-bound' : result.reason };
}

function toStampResult(result: TimestampResult): StampResult {
  if (result.kind === 'issued') return { ...result, kind: 'stamped' };
  if (result.reason === 'disk-full') return { ...result, reason: 'storage' };
  return { ...result, reason: result.reason === 'upper-bound' ? 'ceiling' : result.reason };
}

/** In release 0.1, background work knew no changes of members, and asked replicas without a channel. */
interface OldBackground extends Omit<Background, 'membership' | 'isStandby' | 'replica'> {
  replica(member: number): Replica | ReplicaChannel | undefined;
}

function toBackground(old: OldBackground): Background {
  return {
    membership: { isAdmitted: () => true, areRulesShared: () => false, incarnations: () => [] },
    isStandby: false,
    ...old,
    replica: (member) => {
      const replica = old.replica(member);
      return replica && 'repairBatch' in replica ? createDirectChannel(member, replica, old.clock) : replica;
    },
  };
}
