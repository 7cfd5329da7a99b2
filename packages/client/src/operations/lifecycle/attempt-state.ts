import type { KvError } from '@kv/errors';

import { attemptLatencies, fewAttempts } from '../../limits/retries.js';
import type { Place } from '../../nodes/batching/waiting-queue.js';
import type { Window } from '../../nodes/batching/window.js';
import type { Contact } from '../../nodes/health/member.js';
import { Pair, type PairOwner, type PairVerdict, type Question } from '../fan-out/two-owners.js';
import type { AttemptPorts } from './attempt-ports.js';
import { overdueAtMs } from './hold-wait.js';
import type { Latency } from './latencies.js';
import { type Bounds, OperationTraits } from './operation-traits.js';
import { atNode, type State, type Transition, transitions } from './transitions.js';

/**
 * The check of a quiet node is `skipped` for one attempt. It is `required` once the operation has waited for
 * one, or has skipped one in vain.
 */
type NodeCheck = 'optional' | 'skipped' | 'required';

/** How an attempt ended: answered, failed with this error, or given up. */
export type AttemptEnd = 'answered' | 'given-up' | KvError;

/**
 * Holds the state of an operation's attempts, which only the transitions write. A transition that returns
 * `false` was not taken, and its caller has to stop. All times are by the monotonic clock.
 *
 * @typeParam R What a node answers.
 */
export abstract class AttemptState<R = unknown> extends OperationTraits implements PairOwner<R> {
  #state: State = 'new';

  // `begin` sets these fields, and only a slow line moves the deadline.
  #ports: AttemptPorts | undefined = undefined;
  #latency: Latency | undefined = undefined;
  #beganAtMs = 0;
  #endsAtMs = 0;
  #loopDelayBeforeMs = 0;

  // These fields describe the current attempt.
  #contact: Contact | undefined = undefined;
  #window: Window | undefined = undefined;
  #hasWaited = false;
  #sentAtMs = 0;
  #pair: Pair<R> | undefined = undefined;

  // These fields sum up the attempts so far.
  #endpoint: string | undefined = undefined;
  #failures = 0;
  #failure: KvError | undefined = undefined;
  #hasAskedTwo = false;
  #nodeCheck: NodeCheck = 'optional';

  // The schedule, the window, the router and `BackPressure` keep their records here, which saves an object
  // for each.
  // The fields are only declared for the same reason as those of `QueuedRequest`.
  declare dueAtMs: number;
  declare before: this | undefined;
  declare after: this | undefined;
  declare place: Place | undefined;
  declare countedCost: number;
  declare countedBytes: number;
  declare slot: number;
  declare heldCost: number;
  abstract readonly answerBytes: number;

  constructor(key: Buffer, valueBytes: number, bounds: Bounds) {
    super(key, valueBytes, bounds);
    this.dueAtMs = this.countedCost = this.countedBytes = this.heldCost = 0;
    this.before = this.after = this.place = undefined;
    this.slot = -1;
  }

  /** The client has accepted the operation, and its time begins to run. */
  protected begin(ports: AttemptPorts, nowMs: number): boolean {
    if (!this.#move(transitions.begin)) return false;
    this.#ports = ports;
    this.#latency = ports.latencies.of(this);
    this.#beganAtMs = nowMs;
    this.#endsAtMs = nowMs + this.bounds.timeoutMs;
    this.#loopDelayBeforeMs = ports.schedule.delayedMs(nowMs);
    ports.schedule.add(this, nowMs);
    return true;
  }

  /** Earlier writes of its key have not ended. It avoids no node afterwards, since a wave must go to one. */
  protected awaitTurn(nowMs: number): boolean {
    if (!this.#move(transitions.awaitTurn)) return false;
    this.#contact = undefined;
    this.#hasWaited = true;
    this.#holdUntilDeadline(nowMs);
    this.ports.schedule.set(this, overdueAtMs(this), nowMs);
    return true;
  }

  /** The write that was sent for its run has succeeded. */
  protected succeedInRun(): boolean {
    return this.#endAttempt(transitions.succeedInRun, 'given-up');
  }

  /** The router knows no node that answers. */
  protected seek(nowMs: number): boolean {
    if (!this.#move(transitions.seek)) return false;
    this.#contact = undefined;
    this.#holdUntilDeadline(nowMs);
    return true;
  }

  /** The router's choice may be frozen. The operation is routed again after the check. */
  protected awaitCheck(nowMs: number): boolean {
    if (!this.#move(transitions.awaitCheck)) return false;
    this.ports.router.over(this);
    this.#nodeCheck = 'required';
    this.#holdUntilDeadline(nowMs);
    return true;
  }

  /** An attempt begins at this node. If it skips a check that is due, it may only go to two owners. */
  protected assign(contact: Contact, skipsCheck: boolean, nowMs: number): boolean {
    if (!this.#move(transitions.assign)) return false;
    this.#contact = contact;
    this.#endpoint ??= contact.endpoint;
    this.#sentAtMs = nowMs;
    if (skipsCheck) this.#nodeCheck = 'skipped';
    return true;
  }

  /**
   * The attempt takes room in its node's window, unless it has some already. Returns `false` if it has to
   * wait for that.
   */
  protected enterWindow(nowMs: number): boolean {
    if (!this.#move(transitions.enterWindow)) return false;
    if (this.#window === undefined) {
      // A first read that went ahead of the commits would only add to those that have to wait.
      const { stage } = this.bounds;
      const goesAhead = stage === 'later' || (this.#failures > 0 && stage !== 'first');
      const window = (this.#window = this.windowAt(this.#contact!));
      if (window?.enter(this, goesAhead, nowMs) === false) {
        this.#wait();
        return false;
      }
    }
    this.ports.backPressure.release(this);
    return true;
  }

  /** The window is full, and has put the attempt into its queue. */
  #wait(): void {
    if (!this.#move(transitions.wait)) return;
    this.#hasWaited = true;
    this.ports.backPressure.hold(this);
  }

  /**
   * A bulk operation has waited for a slow line. That moves its deadline, as if its call had begun it later.
   */
  protected excuseWait(nowMs: number): void {
    if (!this.#move(transitions.excuseWait)) return;
    this.#endsAtMs += nowMs - this.#sentAtMs;
    this.#sentAtMs = nowMs;
  }

  /**
   * A slow line carries this bulk operation, or has delayed it. Its time begins again, unless several
   * attempts have failed already.
   */
  protected excuseTransfer(nowMs: number): void {
    if (this.#move(transitions.excuseTransfer) && this.#failures < fewAttempts)
      this.#endsAtMs = nowMs + this.bounds.timeoutMs;
  }

  /** The window has room now. */
  protected release(nowMs: number): boolean {
    if (!this.#move(transitions.release)) return false;
    this.#sentAtMs = nowMs;
    return true;
  }

  /**
   * The queue makes its next batch. The way is chosen only now, since it depends on how many operations are
   * sent together.
   */
  protected dequeue(nowMs: number): boolean {
    if (!this.#move(transitions.dequeue)) return false;
    this.#sentAtMs = nowMs;
    return true;
  }

  /** Few operations are in flight, so the request goes to the assigned owner and to a second one. */
  protected askTwoOwners(second: Contact, question: Question<R>): boolean {
    if (!this.#move(transitions.askTwoOwners)) return false;
    this.#pair = new Pair(this, [this.#contact!, second], question);
    return true;
  }

  /** The request goes to the assigned node, in a batch or as a call of its own. */
  protected askCoordinator(): boolean {
    return this.#move(transitions.askCoordinator);
  }

  /**
   * The last attempt of an update has an unknown outcome, so fences are sent in its place (protocol rule *Fences*).
   */
  protected sendFences(): boolean {
    return this.#move(transitions.sendFences);
  }

  /** The hedge at this node has answered first. */
  protected followHedge(contact: Contact): boolean {
    if (!this.#move(transitions.followHedge)) return false;
    this.#contact!.queue.withdraw(this);
    this.#contact = contact;
    return true;
  }

  /**
   * A put has got its ticket, or has learned that the ticket is void. It keeps its node and its room in the
   * window.
   */
  protected nextRound(nowMs: number): boolean {
    if (!this.#move(transitions.nextRound)) return false;
    this.#pair = undefined;
    this.#sentAtMs = nowMs;
    return true;
  }

  /** Two owners have disagreed, failed or been too slow, so one of them coordinates. */
  protected fallBack(nowMs: number): boolean {
    if (!this.#move(transitions.fallBack)) return false;
    const pair = this.#pair!;
    if (pair.mayHaveEffect) this.abandon();
    this.#contact = pair.coordinator;
    this.#sentAtMs = nowMs;
    if (this.#nodeCheck === 'skipped') this.#nodeCheck = 'optional';
    this.#withdrawPair();
    return true;
  }

  /** A fence has shown that the update took no effect, so it is sent again. */
  protected repeat(nowMs: number): boolean {
    if (!this.#move(transitions.repeat)) return false;
    this.#failure = undefined;
    this.#sentAtMs = nowMs;
    return true;
  }

  /** The response has arrived, and was decoded. */
  protected succeed(nowMs: number): boolean {
    if (!this.#move(transitions.succeed)) return false;
    this.ports.overload.answered(this, nowMs);
    this.latency.observe(nowMs - this.#sentAtMs);
    this.end('answered');
    this.#clearAttempt();
    return true;
  }

  /**
   * The attempt or the search has failed. `failure` is the most informative error so far, and `avoidsNode`
   * sends the next attempt elsewhere.
   */
  protected fail(
    error: KvError,
    { failure, avoidsNode }: { readonly failure: KvError | undefined; readonly avoidsNode: boolean },
  ): boolean {
    if (!this.#endAttempt(transitions.fail, error)) return false;
    this.#failures += 1;
    this.#failure = failure;
    if (!avoidsNode) this.#contact = undefined;
    return true;
  }

  /**
   * The attempt cannot be sent now. It has too little time left, its bounds leave no room yet, or its node
   * has failed meanwhile.
   */
  protected withdraw(): boolean {
    return this.#endAttempt(transitions.withdraw, 'given-up');
  }

  /**
   * A get that has skipped a check needs a coordinator after all. That node may be frozen, so it is checked
   * this time. A write also takes this way to a check that brings it a version.
   */
  protected reroute(): boolean {
    const wasSent = this.#state === 'at-two-owners';
    if (!this.#endAttempt(transitions.reroute, 'given-up')) return false;
    this.#contact = undefined;
    this.#nodeCheck = 'required';
    if (!wasSent) this.#endpoint = undefined;
    return true;
  }

  /** The operation is aborted, is out of time, or cannot get a result for another reason. */
  protected giveUp(end: AttemptEnd = 'given-up'): boolean {
    return this.#endAttempt(transitions.giveUp, end);
  }

  /** Another attempt may follow after this pause. */
  protected pause(pauseMs: number, nowMs: number): void {
    if (this.#move(transitions.pause))
      this.ports.schedule.set(this, Math.min(nowMs + pauseMs, this.#endsAtMs), nowMs);
  }

  /**
   * Under load an attempt with so little time might end `unknown`. The schedule rejects the operation at its
   * next sweep.
   */
  protected shed(nowMs: number): void {
    if (this.#move(transitions.shed)) this.ports.schedule.set(this, Math.min(nowMs, this.#endsAtMs), nowMs);
  }

  /** The caller is about to get the result or the error. */
  protected finish(): boolean {
    if (!this.#move(transitions.finish)) return false;
    const { schedule, onOver } = this.ports;
    schedule.remove(this);
    onOver(this.bytes);
    return true;
  }

  /**
   * Returns whether the transition may be taken now, and fails the operation if the table forbids it. It is
   * no defect to find the operation over, because a codec, an iterator or a subscriber may abort it or close
   * the client in the middle of any step.
   */
  protected allows(transition: Transition): boolean {
    const state = this.#state;
    // The usual state stands first in its row, and comparing it is faster than the search.
    if (transition.from[0] === state || transition.from.includes(state)) return true;
    // The interrupted step may have routed the operation since it ended.
    if (state === 'over') this.#clearAttempt();
    else this.failAsDefect(`the transition ${nameOf(transition)} is not allowed in the state ${state}`);
    return false;
  }

  #move(transition: Transition): boolean {
    if (!this.allows(transition)) return false;
    this.#state = transition.to;
    return true;
  }

  #holdUntilDeadline(nowMs: number): void {
    this.ports.backPressure.hold(this);
    this.ports.schedule.set(this, this.#endsAtMs, nowMs);
  }

  #endAttempt(transition: Transition, end: AttemptEnd): boolean {
    const { isAtNode } = this;
    if (!this.#move(transition)) return false;
    if (isAtNode) this.end(end);
    this.#clearAttempt();
    return true;
  }

  #clearAttempt(): void {
    const { backPressure, router } = this.ports;
    if (this.#pair !== undefined) this.#withdrawPair();
    backPressure.release(this);
    this.#window?.leave(this);
    this.#window = undefined;
    this.#hasWaited = false;
    if (this.#nodeCheck === 'skipped') this.#nodeCheck = 'optional';
    router.over(this);
  }

  #withdrawPair(): void {
    const pair = this.#pair!;
    this.#pair = undefined;
    this.#hasAskedTwo = true;
    pair.withdraw();
  }

  abstract released(nowMs: number): void;
  abstract answeredByTwo(verdict: PairVerdict<R>, nowMs: number): void;
  /** Withdraws the pending requests of an attempt that has ended. */
  protected abstract end(end: AttemptEnd): void;
  /** Called when an attempt ends with an unknown outcome. */
  protected abstract abandon(): void;
  /** Rejects the operation as `internal`, whatever its state. */
  protected abstract failAsDefect(defect: string): void;

  get state(): State {
    return this.#state;
  }

  get isInKeyQueue(): boolean {
    return this.#state === 'in-key-queue';
  }

  /** Whether an attempt runs, sent or not. */
  get isAtNode(): boolean {
    return atNode.includes(this.#state);
  }

  /** Whether giving up now would leave an outcome unknown that may still become certain. */
  get awaitsOutcome(): boolean {
    return this.outcome === 'unknown' ? !this.isRepeatable && this.#state !== 'over' : this.isAtNode;
  }

  /** The parts of the client. They must not be read in the state `new`. */
  get ports(): AttemptPorts {
    return this.#ports!;
  }

  /** The latency of operations of this kind. It must not be read in the state `new`. */
  get latency(): Latency {
    return this.#latency!;
  }

  get beganAtMs(): number {
    return this.#beganAtMs;
  }

  get endsAtMs(): number {
    return this.#endsAtMs;
  }

  /** The total of the event loop's delays when the operation began. */
  get loopDelayBeforeMs(): number {
    return this.#loopDelayBeforeMs;
  }

  /** The node of the current attempt. Between attempts it is the node that the router avoids. */
  get contact(): Contact | undefined {
    return this.#contact;
  }

  /** The window that the current attempt waits in, or has passed. */
  get window(): Window | undefined {
    return this.#window;
  }

  /** Whether the current attempt has waited in its window, or in the queue of its key. */
  get hasWaited(): boolean {
    return this.#hasWaited;
  }

  /** When the attempt left its queue. Until then, it is the time at which the attempt became `assigned`. */
  get sentAtMs(): number {
    return this.#sentAtMs;
  }

  protected get pair(): Pair<R> | undefined {
    return this.#pair;
  }

  /** The endpoint of the first attempt. */
  get endpoint(): string | undefined {
    return this.#endpoint;
  }

  get failures(): number {
    return this.#failures;
  }

  get failure(): KvError | undefined {
    return this.#failure;
  }

  /** Whether two owners were asked in vain, so that a node coordinates from now on. */
  protected get hasAskedTwo(): boolean {
    return this.#hasAskedTwo;
  }

  protected get nodeCheck(): NodeCheck {
    return this.#nodeCheck;
  }

  /** When the application made its call, of which this operation may be a later step. */
  get calledAtMs(): number {
    return this.#beganAtMs - (this.bounds.spentMs ?? 0);
  }

  /**
   * An operation that has begun under load stays so, because it has to get through the work that the burst
   * has left behind.
   */
  get isUnderLoad(): boolean {
    return this.#window !== undefined && this.ports.overload.wasSeenLately(this.calledAtMs);
  }

  /**
   * The owners of this key may be farther away than those of the last operations, so the longest round trip
   * counts too.
   */
  hasTimeForTwoAttempts(nowMs: number, latencyMs = this.latency.longMs): boolean {
    const { farthestMs } = this.ports.endpoints.client;
    return this.#endsAtMs - nowMs >= 2 * attemptLatencies * Math.max(latencyMs, farthestMs);
  }
}

/** This is a function of its own, because its closure would make `allows` allocate on every call. */
function nameOf(transition: Transition): string {
  return Object.entries(transitions).find(([, row]) => row === transition)![0];
}
