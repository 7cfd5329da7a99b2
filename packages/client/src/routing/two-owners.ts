/**
 * Operations without a coordinator (protocol rules 24 and 25; DeCandia et al., "Dynamo", 2007, section 6.4). The same request goes
 * to two owners of the key side by side. Where a majority is two, that is a quorum if both say the same. Whatever else they say, a
 * node coordinates, which knows how to repair, to wait and to ask others.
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
  type Version as VersionMessage,
} from '@kv/proto';

import { type Divided, Part, type PartMessage } from '../batching/part.js';
import type { Contact } from '../discovery/member.js';
import type { NodeChecks } from '../discovery/node-checks.js';
import { twoOwnersBytesMax, twoOwnersOperationsMax } from '../limits.js';
import { outcomeOf } from '../retries/failure.js';
import { CircuitBreaker } from './circuit-breaker.js';
import type { Routed, Router } from './router.js';

/** Says when it is worth asking two owners. */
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

  /** The other owner; undefined: a node shall coordinate. @param nowMs by the monotonic clock, here and below */
  secondFor(
    operation: Routed & { readonly bytes: number },
    first: Contact,
    nowMs: number,
  ): Contact | undefined {
    const router = this.#router;
    if (!this.#isOn || operation.slot < 0 || router.quorum !== 2) return undefined;
    // With many under way the nodes' messages to each other cost less than the client's second one.
    if (router.underWay > twoOwnersOperationsMax || operation.bytes > twoOwnersBytesMax) return undefined;
    if (router.isContended(operation) || !this.#breaker.allows(nowMs)) return undefined;
    const second = router.another(operation.key, first);
    if (second === undefined || !this.#checks.isDue(second, nowMs)) return second;
    void this.#checks.check(second, { probe: false });
    return undefined;
  }

  /** A node has to coordinate after all. */
  disagreed({ isTimedOut }: { readonly isTimedOut: boolean }, nowMs: number): void {
    if (isTimedOut) this.#breaker.open(nowMs);
    else this.#breaker.failed(nowMs);
  }
}

/** Whose request goes to two owners. @typeParam R what a coordinator would answer */
export interface PairOwner<R> {
  readonly timeoutMs: number;
  readonly bytes: number;
  /** Undefined: they do not say the same, or not both say anything. */
  answeredByTwo(response: R | undefined, nowMs: number): void;
}

/** What two owners are asked, and how their answers are compared. */
export interface Question<R> {
  readonly messages: readonly [PartMessage, PartMessage];
  /** Of results without an error. Undefined: they do not say the same. */
  readonly compare: (first: OperationResult, second: OperationResult) => R | undefined;
}

/** The same request to two owners. */
export class Pair<R> implements Divided {
  readonly timeoutMs: number;
  readonly bytes: number;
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
    this.bytes = owner.bytes;
    this.#owner = owner;
    this.#compare = compare;
    this.#first = new Part(this, messages[0], contacts[0]);
    this.#second = new Part(this, messages[1], contacts[1]);
    // They leave together, as soon as what runs now has ended.
    for (const part of [this.#first, this.#second]) part.contact.queue.add(part, true);
  }

  /** Rule 12: not both have certainly refused it. */
  get mayHaveEffect(): boolean {
    return [this.#first, this.#second].some(({ batch, error, result }) =>
      error === undefined ? (batch ?? result) !== undefined : outcomeOf(error) === 'unknown',
    );
  }

  /** Why the first shall not be asked again at once: it was lost, or refuses whatever it is asked. */
  get failure(): KvError | undefined {
    const { error, result } = this.#first;
    const isOfAll = result === undefined || error?.code === 'overloaded' || error?.code === 'closed';
    return isOfAll ? error : undefined;
  }

  /** Who shall coordinate: the first, unless only the second did what it was asked. */
  get coordinator(): Contact {
    const isSecond = !isDone(this.#first) && isDone(this.#second);
    return (isSecond ? this.#second : this.#first).contact;
  }

  partOver(_part: Part, nowMs: number): void {
    const { result: first, error: firstError } = this.#first;
    const { result: second, error: secondError } = this.#second;
    const areOver = (first ?? firstError) !== undefined && (second ?? secondError) !== undefined;
    if (!areOver) return;
    const areAnswered = firstError === undefined && secondError === undefined;
    this.#owner.answeredByTwo(areAnswered ? this.#compare(first!, second!) : undefined, nowMs);
  }

  withdraw(): void {
    this.#first.withdraw();
    this.#second.withdraw();
  }
}

function isDone({ result, error }: Part): boolean {
  return result !== undefined && error === undefined;
}

/** Rule 24: the first showed its record whole, the second its identity. */
export function compareReads(
  { replicaRead: whole }: OperationResult,
  { replicaRead: head }: OperationResult,
): GetResponse | undefined {
  if (whole === undefined || head === undefined || !areQuorum(whole, head)) return undefined;
  if (!whole.identity.equals(head.identity)) return undefined;
  const { expiresAtMs, identity, tombstone, value, version } = whole;
  // Rule 16: what another reader found expired, one of any two owners knows to be.
  const latest = Math.max(whole.serverTime, head.serverTime);
  if (expiresAtMs !== 0 && !(isTimestamp(latest) && expiresAtMs > physicalMs(latest))) return undefined;
  // Owners tell the latest time that they heard of, which is no clock to make bounds from.
  return { found: identity.length > 0 && !tombstone, value, version, expiresAtMs, serverTime: 0 };
}

/** Rule 25: both have stored it. */
export function compareWrites(
  version: VersionMessage,
  { replicaWrite: one }: OperationResult,
  { replicaWrite: other }: OperationResult,
): PutResponse | undefined {
  if (one?.stored !== true || other?.stored !== true || !areQuorum(one, other)) return undefined;
  const { previous, previousValue } = newerReplaced(one, other);
  return { version, previous, previousValue, serverTime: other.serverTime, reserved: undefined };
}

/** One member that was reached by two names is no quorum; nor are two of which one may know that the other lost data (rule 15). */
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

/** Rule 13: the newest that one of the two replaced; unknown if it is of one of them. */
function newerReplaced(one: ReplicaWriteResponse, other: ReplicaWriteResponse): ReplicaWriteResponse {
  if (one.previous === PreviousState.UNKNOWN) return one;
  if (other.previous === PreviousState.UNKNOWN) return other;
  if (other.previousVersion === undefined) return one;
  if (one.previousVersion === undefined) return other;
  const order = compareVersions(other.previousVersion as Version, one.previousVersion as Version);
  return order > 0 ? other : one;
}
