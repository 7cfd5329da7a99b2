import type { TombstoneListener } from '@kv/arguments';
import { isTimestamp } from '@kv/hlc';
import { ConsistencyLevel, type GetRequest, type GetResponse, type OperationResult } from '@kv/proto';

import { channels, type HedgeEvent, publishEvent } from '../../diagnostics.js';
import { contactTimeoutMs } from '../../limits/health.js';
import { fewAttempts } from '../../limits/retries.js';
import { twoOwnersTimeoutMs } from '../../limits/routing.js';
import { copiedBytesPerMs } from '../../limits/slow-lines.js';
import type { TimestampBounds } from '../../nodes/estimates/timestamp-bounds.js';
import type { Contact } from '../../nodes/health/member.js';
import type { Hedges } from '../fan-out/hedges.js';
import { type Divided, Part } from '../fan-out/part.js';
import { compareReads, type Question } from '../fan-out/two-owners.js';
import type { AttemptEnd } from '../lifecycle/attempt-state.js';
import { extend, hurry } from '../lifecycle/attempt-timing.js';
import { Operation } from '../lifecycle/base-operation.js';
import type { Bounds } from '../lifecycle/operation-traits.js';
import { reads, type TurnKind } from '../ordering/ordered.js';
import { answered } from './entry.js';
import { GetMessage, ReplicaReadMessage } from './messages.js';

/** What the reads of a client have in common. */
export interface ReadContext<T> {
  readonly ports: { readonly timestamps: TimestampBounds; readonly hedges: Hedges };
  /** Turns the response into what the caller gets. @throws KvError */
  readonly decode: (response: GetResponse) => T;
  /** Combines the answers of two owners. Default `compareReads`. */
  readonly compare?: Question<GetResponse>['compare'] | undefined;
}

/** Returns a context that also tells the listener the version of an absent key. */
export function reportingTombstone<T>(context: ReadContext<T>, listener: TombstoneListener): ReadContext<T> {
  const decode = (response: GetResponse): T => {
    const { found, version } = response;
    if (!found && version !== undefined && isTimestamp(version.timestamp)) listener(version);
    return context.decode(response);
  };
  return { ports: context.ports, decode, compare: context.compare };
}

export class Read<T> extends Operation<T, GetResponse> implements Divided {
  readonly name = 'get';
  readonly kind = 'read';
  readonly #context: ReadContext<T>;
  /**
   * Why the read is hedged when it is next due: it is slower than most, half of its time has passed, or the
   * hedge has only told the size.
   */
  #hedgeCause: 'slow' | 'half-time' | 'size-known' | undefined = undefined;
  /**
   * The hedged request, which goes to a second owner when the first is slow. It asks only for the size while
   * a large value may be on its way.
   */
  #hedge: Part | undefined;

  constructor(request: GetRequest, bounds: Bounds, context: ReadContext<T>) {
    super(request.key, 0, bounds);
    this.get = request;
    this.#context = context;
  }

  override get consistency(): ConsistencyLevel {
    return this.get!.consistency;
  }

  override get kindInKeyQueue(): TurnKind | undefined {
    return this.bounds.passesWrites === true ? undefined : reads;
  }

  /** A read at LINEARIZABLE is the same as one at QUORUM. */
  protected override get isForTwo(): boolean {
    if (this.goesHome) return false;
    const { consistency } = this.get!;
    return consistency === ConsistencyLevel.QUORUM || consistency === ConsistencyLevel.LINEARIZABLE;
  }

  /** The second owner sends only the head of its record, which is enough to compare the two. */
  protected override questionForTwo(): Question<GetResponse> {
    const whole = { replicaRead: new ReplicaReadMessage(this.key, this.get!.omitValue) };
    const head = { replicaRead: new ReplicaReadMessage(this.key, true) };
    return { messages: [whole, head], compare: this.#context.compare ?? compareReads };
  }

  protected prepare(nowMs: number): number {
    // Such a read has just gone to an owner that answers. If its value is large, a hedge would only put a third copy on the line.
    this.#planHedge(this.hasAskedTwo ? Infinity : this.#context.ports.hedges.delayMs(), nowMs);
    return 0;
  }

  /** An attempt that keeps all the time only because the latency is in doubt is hedged where it would have been retried. */
  #planHedge(delayMs: number, nowMs: number): void {
    const halfMs = (this.endsAtMs - nowMs) / 2;
    const replacesRetry =
      this.dueAtMs === this.endsAtMs &&
      delayMs > halfMs &&
      this.failures === 0 &&
      this.hasTimeForTwoAttempts(nowMs, this.latency.shortMs);
    if (!replacesRetry && delayMs >= this.timeoutMs) return;
    this.#hedgeCause = replacesRetry ? 'half-time' : 'slow';
    hurry(this, replacesRetry ? halfMs : delayMs, nowMs);
  }

  protected override expire(nowMs: number): void {
    const cause = this.#hedgeCause;
    if (cause === undefined && this.#followsItsCall(nowMs)) {
      this.excuseTransfer(nowMs);
      this.ports.schedule.set(this, nowMs + contactTimeoutMs, nowMs);
      return;
    }
    const awaitedUntilMs = cause === undefined || cause === 'size-known' ? this.#awaitedUntilMs(nowMs) : 0;
    if (awaitedUntilMs > nowMs + 1) this.ports.schedule.set(this, awaitedUntilMs, nowMs);
    else if (cause === undefined) super.expire(nowMs);
    else {
      this.#hedgeCause = undefined;
      extend(this, nowMs);
      if (cause === 'size-known') this.#sendHedge(this.get!, this.#hedge!.contact);
      else this.#askAnother({ needsBudget: cause === 'slow' || this.isUnderLoad }, nowMs);
      if (cause === 'slow' && this.#hedge === undefined) this.#planHedge(Infinity, nowMs);
    }
  }

  /** Returns whether this is a bulk read whose answer may wait behind those of the other keys. */
  #followsItsCall(nowMs: number): boolean {
    if (!this.isBulk || this.state !== 'at-coordinator' || this.failures >= fewAttempts) return false;
    return this.contact!.member.line.wasHeldUpLately(nowMs);
  }

  /**
   * Returns until when the read waits for a value that is on its way, instead of fetching it again (protocol
   * rule *Slow lines*).
   */
  #awaitedUntilMs(nowMs: number): number {
    const { pair, state, sentAtMs, endsAtMs } = this;
    if (pair === undefined && state !== 'at-coordinator') return 0;
    const { roundTrip, line } = (pair?.awaited ?? this.contact!).member;
    const valueBytes = this.#valueBytes;
    const waitMs = pair === undefined ? 0 : twoOwnersTimeoutMs + roundTrip.allowanceMs;
    const beginsAtMs =
      sentAtMs + Math.min(waitMs + (valueBytes ?? 0) / copiedBytesPerMs, (endsAtMs - sentAtMs) / 2);
    return Math.max(beginsAtMs, line.awaitedUntilMs(valueBytes, endsAtMs, nowMs));
  }

  /** The size of the value that this attempt will get, if it is known. */
  get #valueBytes(): number | undefined {
    if (this.get!.omitValue) return 0;
    if (this.pair !== undefined) return this.pair.valueBytes;
    const told = this.#hedge?.result?.get;
    return told && (told.valueBytes ?? 0);
  }

  /** Sends the read to a second owner too. The first answer with the value wins. */
  #askAnother({ needsBudget }: { readonly needsBudget: boolean }, nowMs: number): void {
    const { key, contact } = this;
    const other = this.ports.router.another(key, contact!);
    if (other === undefined || (needsBudget && !this.#context.ports.hedges.take())) return;
    if (channels.hedge.hasSubscribers) {
      const event: HedgeEvent = { key, from: contact!.endpoint, to: other.endpoint };
      publishEvent(channels.hedge, event, this.callContext);
      // A subscriber may have ended the attempt.
      if (this.state !== 'at-coordinator') return;
    }
    const mayBeLarge =
      contact!.member.line.isArriving(nowMs) || this.#context.ports.hedges.expectsLargeValues(nowMs);
    const asksForSize = mayBeLarge && !this.get!.omitValue;
    this.#sendHedge(asksForSize ? new GetMessage(key, this.consistency, true) : this.get!, other);
  }

  #sendHedge(get: GetRequest, other: Contact): void {
    this.#hedge = new Part(this, { get }, other);
    other.queue.add(this.#hedge);
  }

  /** A failed hedge is ignored, because the original read is still in flight. */
  partOver(part: Part, nowMs: number): void {
    const { result, error, contact } = part;
    if (part !== this.#hedge || result === undefined || error !== undefined) return;
    if (part.get !== this.get) {
      if (nowMs >= this.endsAtMs) return;
      this.#hedgeCause = 'size-known';
      this.expire(nowMs);
      return;
    }
    this.#hedge = undefined;
    if (this.followHedge(contact)) this.answered(result, nowMs);
  }

  protected override end(end: AttemptEnd): void {
    super.end(end);
    this.#hedgeCause = undefined;
    this.#hedge?.withdraw();
    this.#hedge = undefined;
  }

  protected take({ get }: OperationResult, nowMs: number): GetResponse {
    const response = answered(get);
    const { timestamps } = this.#context.ports;
    timestamps.observe(this.contact!.member.clock, response.serverTime, nowMs, this.sentAtMs);
    return response;
  }

  /** Reads that two owners have answered count too. Otherwise a quiet client could not hedge when a node has to coordinate. */
  protected override complete(response: GetResponse, nowMs: number): void {
    const { hedges } = this.#context.ports;
    hedges.record(nowMs - this.beganAtMs);
    hedges.noteValue(response.value.length, nowMs);
    super.complete(response, nowMs);
  }

  protected decode(response: GetResponse): T {
    this.answerBytes = response.value.length;
    return this.#context.decode(response);
  }
}
