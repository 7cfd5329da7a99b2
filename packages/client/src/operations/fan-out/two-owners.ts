/**
 * Operations without a coordinator (protocol rules *Two-owner reads*, *Two-owner writes* and *Two-owner tickets*; DeCandia
 * et al., "Dynamo", 2007, section 6.4). The same request goes to two owners of the key in parallel. Where a majority is two,
 * two matching answers are a quorum. In every other case a node coordinates, since it can repair, wait and ask other replicas.
 */
import type { KvError } from '@kv/errors';
import { compareVersions, isTimestamp, physicalMs, type Version } from '@kv/hlc';
import {
  type GetResponse,
  type MemberIncarnation,
  type OperationResult,
  PreviousState,
  type PutResponse,
  type ReplicaWriteResponse,
  type TicketResponse,
  type Version as VersionMessage,
} from '@kv/proto';

import { twoOwnersBytesMax, twoOwnersOperationsMax } from '../../limits/routing.js';
import { outcomeOf } from '../../nodes/health/failure.js';
import type { Contact } from '../../nodes/health/member.js';
import { isBesideClient } from '../../nodes/health/nearness.js';
import type { NodeChecks } from '../../nodes/pool/node-checks.js';
import type { Routed, Router } from '../../nodes/routing/router.js';
import { CircuitBreaker } from './circuit-breaker.js';
import { type Divided, Part, type PartMessage } from './part.js';

/** Decides when it pays to ask two owners directly. */
export class TwoOwners {
  readonly #isOn: boolean;
  readonly #router: Router;
  readonly #checks: NodeChecks;
  readonly #breaker = new CircuitBreaker();

  constructor(
    { isOn }: { readonly isOn: boolean },
    { router, checks }: { readonly router: Router; readonly checks: NodeChecks },
  ) {
    this.#isOn = isOn;
    this.#router = router;
    this.#checks = checks;
  }

  /** Returns the second owner to ask, or `undefined` if a node should coordinate. Times are by the monotonic clock. */
  secondFor(
    operation: Routed & { readonly bytes: number; maySkipChecks(first: Contact): boolean },
    first: Contact,
    nowMs: number,
  ): Contact | undefined {
    const router = this.#router;
    if (!this.#isOn || operation.slot < 0 || router.quorum !== 2) return undefined;
    // With many operations in flight, the nodes' messages to each other cost less than the client's second message.
    if (router.underWay > twoOwnersOperationsMax || operation.bytes > twoOwnersBytesMax) return undefined;
    if (router.isContended(operation) || !this.#breaker.allows(nowMs)) return undefined;
    const second = router.another(operation.key, first);
    // The hop to a node beside the client costs next to nothing, and that node fetches fewer bytes from afar.
    if (second === undefined || isBesideClient(first.member, second.member)) return undefined;
    const checks = this.#checks;
    if (operation.maySkipChecks(first)) {
      checks.skip(first, nowMs);
      checks.skip(second, nowMs);
      return second;
    }
    if (!checks.isDue(second, nowMs)) return second;
    void checks.check(second, { probe: false });
    return checks.wasHeard(second, nowMs) ? second : undefined;
  }

  /** Records that two owners did not settle an operation, so that a node has to coordinate after all. A hold is no fault of theirs. */
  unsettled(pair: Pick<Pair<unknown>, 'wasHeld'> | undefined, nowMs: number): void {
    if (pair?.wasHeld !== true) this.#breaker.failed(nowMs);
  }

  /** Records that two owners have not both answered in time. Nodes coordinate from now on, and the late one must not be chosen for that. */
  timedOut({ lateOwner }: Pick<Pair<unknown>, 'lateOwner'>, nowMs: number): void {
    this.#breaker.open(nowMs);
    if (lateOwner !== undefined) this.#checks.passOver(lateOwner);
  }
}

/** An operation whose request goes to two owners. @typeParam R What a coordinator would answer. */
export interface PairOwner<R> {
  readonly timeoutMs: number;
  readonly holdWaitMs?: number | undefined;
  readonly bytes: number;
  answeredByTwo(verdict: PairVerdict<R>, nowMs: number): void;
}

/** The operation has its response, or goes on with another round. It is undefined if the two owners disagree, or if one of them failed. */
export type PairVerdict<R> = R | 'next-round' | undefined;

/** What two owners are asked, and how their answers are compared. */
export interface Question<R> {
  readonly messages: readonly [PartMessage, PartMessage];
  /** Combines two results without errors. */
  readonly compare: (first: OperationResult, second: OperationResult, nowMs: number) => PairVerdict<R>;
}

/** The same request to two owners. */
export class Pair<R> implements Divided {
  readonly timeoutMs: number;
  readonly holdWaitMs: number | undefined;
  readonly bytes: number;
  readonly contacts: readonly Contact[];
  readonly #owner: PairOwner<R>;
  readonly #compare: Question<R>['compare'];
  readonly #first: Part;
  readonly #second: Part;

  constructor(
    owner: PairOwner<R>,
    contacts: readonly [Contact, Contact],
    { messages, compare }: Question<R>,
  ) {
    this.timeoutMs = owner.timeoutMs;
    this.holdWaitMs = owner.holdWaitMs;
    this.bytes = owner.bytes;
    this.contacts = contacts;
    this.#owner = owner;
    this.#compare = compare;
    this.#first = new Part(this, messages[0], contacts[0]);
    this.#second = new Part(this, messages[1], contacts[1]);
    // Both parts are sent together, as soon as the running code has finished.
    for (const part of [this.#first, this.#second]) part.contact.queue.add(part, true);
  }

  /** Whether either owner may have applied the request, or still may (rule *Outcomes*). */
  get mayHaveEffect(): boolean {
    return [this.#first, this.#second].some(({ batch, error, result }) =>
      error === undefined ? (batch ?? result) !== undefined : outcomeOf(error) === 'unknown',
    );
  }

  /**
   * The first owner's error, if that owner should not be asked again at once: its request was lost, or it refuses all requests.
   */
  get failure(): KvError | undefined {
    const { error, result } = this.#first;
    const isOfAll = result === undefined || error?.code === 'overloaded' || error?.code === 'closed';
    return isOfAll ? error : undefined;
  }

  /** The owner that coordinates the fallback. It is the first, unless only the second answered without an error. */
  get coordinator(): Contact {
    const isSecond = !isDone(this.#first) && isDone(this.#second);
    return (isSecond ? this.#second : this.#first).contact;
  }

  /** The first owner that has yet to answer. */
  get awaited(): Contact {
    return ((this.#first.result ?? this.#first.error) === undefined ? this.#first : this.#second).contact;
  }

  /** The size of the value that is read, once an owner has told it. */
  get valueBytes(): number | undefined {
    const head = this.#second.result?.replicaRead;
    return this.#first.result?.replicaRead?.value.length ?? (head && (head.valueBytes ?? 0));
  }

  /** Whether an owner has refused the write because its key is held (rule *Holds*). */
  get wasHeld(): boolean {
    return [this.#first, this.#second].some(({ error }) => error?.reason === 'key-held');
  }

  /** Whether either owner has answered without an error. */
  get hasAnswer(): boolean {
    return isDone(this.#first) || isDone(this.#second);
  }

  /** The owner that is still silent, although the other one has answered without an error. */
  get lateOwner(): Contact | undefined {
    const [answered, other] = isDone(this.#first) ? [this.#first, this.#second] : [this.#second, this.#first];
    return isDone(answered) && (other.result ?? other.error) === undefined ? other.contact : undefined;
  }

  partOver(_part: Part, nowMs: number): void {
    const { result: first, error: firstError } = this.#first;
    const { result: second, error: secondError } = this.#second;
    const areOver = (first ?? firstError) !== undefined && (second ?? secondError) !== undefined;
    if (!areOver) return;
    const areAnswered = firstError === undefined && secondError === undefined;
    this.#owner.answeredByTwo(areAnswered ? this.#compare(first!, second!, nowMs) : undefined, nowMs);
  }

  withdraw(): void {
    this.#first.withdraw();
    this.#second.withdraw();
  }
}

function isDone({ result, error }: Part): boolean {
  return result !== undefined && error === undefined;
}

/**
 * Compares the first owner's whole record with the identity of the second's (rule *Two-owner reads*).
 * Returns `undefined` unless they agree.
 */
export function compareReads(
  { replicaRead: whole }: OperationResult,
  { replicaRead: head }: OperationResult,
): GetResponse | undefined {
  if (whole === undefined || head === undefined || !areQuorum(whole, head)) return undefined;
  if (!whole.identity.equals(head.identity)) return undefined;
  const { expiresAtMs, identity, tombstone, value, version } = whole;
  // If another reader has found the value expired, at least one of any two owners knows a time past the expiry (rule *Expiry*).
  const latest = Math.max(whole.serverTime, head.serverTime);
  if (expiresAtMs !== 0 && !(isTimestamp(latest) && expiresAtMs > physicalMs(latest))) return undefined;
  // `serverTime` is 0, because owners report the latest time that they have heard of, which is no basis for timestamp bounds.
  return { found: identity.length > 0 && !tombstone, value, version, expiresAtMs, serverTime: 0 };
}

/** Works like `compareReads` for a read without the value, and adds the value's size. */
export function compareMetadata(first: OperationResult, second: OperationResult): GetResponse | undefined {
  const response = compareReads(first, second);
  if (response?.found !== true) return response;
  return { ...response, valueBytes: first.replicaRead!.valueBytes };
}

/** Returns a ticket that lies above all that a quorum holds (rule *Two-owner tickets*), or `undefined` if the two owners are no quorum. */
export function compareTickets(
  { ticket: one }: OperationResult,
  { ticket: other }: OperationResult,
): TicketResponse | undefined {
  if (!hasTicket(one) || !hasTicket(other)) return undefined;
  if (!one.replica || !other.replica || !areQuorum(one.replica, other.replica)) return undefined;
  if (one.contended === true) return one;
  if (other.contended === true) return other;
  return compareVersions(one.ticket, other.ticket) > 0 ? one : other;
}

function hasTicket(response: TicketResponse | undefined): response is TicketResponse & { ticket: Version } {
  return response?.ticket !== undefined && isTimestamp(response.ticket.timestamp);
}

/** Returns the response if both owners have stored the write (rule *Two-owner writes*), and `undefined` otherwise. */
export function compareWrites(
  version: VersionMessage,
  { replicaWrite: one }: OperationResult,
  { replicaWrite: other }: OperationResult,
): PutResponse | undefined {
  if (one?.stored !== true || other?.stored !== true || !areQuorum(one, other)) return undefined;
  const { previous, previousValue } = newerReplaced(one, other);
  return { version, previous, previousValue, serverTime: one.serverTime, reserved: undefined };
}

/**
 * Two answers are no quorum if they come from one member under two addresses, or if one owner may know that the other has lost
 * its data (rule *Incarnations*).
 */
function areQuorum(a: Answer, b: Answer): boolean {
  return (
    a.member !== b.member &&
    a.incarnations.length === b.incarnations.length &&
    a.incarnations.every(({ member, incarnation }) =>
      b.incarnations.some((other) => other.member === member && other.incarnation === incarnation),
    )
  );
}

interface Answer {
  readonly member: number;
  readonly incarnations: readonly MemberIncarnation[];
}

/**
 * Returns the answer with the newer previous value (rule *Previous value*).
 * If either owner does not know the previous value, it is unknown.
 */
function newerReplaced(one: ReplicaWriteResponse, other: ReplicaWriteResponse): ReplicaWriteResponse {
  if (one.previous === PreviousState.UNKNOWN) return one;
  if (other.previous === PreviousState.UNKNOWN) return other;
  if (other.previousVersion === undefined) return one;
  if (one.previousVersion === undefined) return other;
  const order = compareVersions(other.previousVersion as Version, one.previousVersion as Version);
  return order > 0 ? other : one;
}
