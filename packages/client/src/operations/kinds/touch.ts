import type { KvError } from '@kv/errors';
import type { FenceRequest, FenceResponse, OperationResult, TouchRequest, TouchResponse } from '@kv/proto';

import type { Contact } from '../../nodes/health/member.js';
import type { AttemptEnd } from '../lifecycle/attempt-state.js';
import type { Bounds } from '../lifecycle/operation-traits.js';
import { BoundedWrite } from './bounded-write.js';
import { offered, UnaryCall } from './call.js';
import { answered } from './entry.js';

/**
 * Sets a new expiry. Like other updates it is sent again only after `not-applied` or a fence (protocol rules *Update retries*
 * and *Fences*), because a second touch could set the expiry of a value that was put after the first.
 *
 * A node of 0.15 refuses a touch in a batch, and then gets a call of its own for each. The client learns that from the refusal, because
 * behind a proxy the health check may reach another node than the batches.
 */
export class Touch extends BoundedWrite<boolean, TouchResponse> {
  readonly name = 'touch';
  readonly kind = 'write';
  readonly touch: TouchRequest;
  /** Set while the attempt is a call of its own. */
  #call: UnaryCall | undefined = undefined;

  constructor(request: TouchRequest, bounds: Bounds) {
    super(request.key, 0, bounds);
    this.touch = request;
  }

  override get isUpdate(): boolean {
    return true;
  }

  override get isRepeatable(): boolean {
    return false;
  }

  override get setsExpiry(): boolean {
    return this.touch.ttlMs > 0;
  }

  override get isUnsent(): boolean {
    return this.#call === undefined && super.isUnsent;
  }

  /** The last touch of a run replaces the expiry of the others, so they need not be sent (protocol rule *Call order*). */
  override merge(): boolean {
    return true;
  }

  protected override responsesOfRun(response: TouchResponse, run: readonly this[]): TouchResponse[] {
    return run.map(() => response);
  }

  protected override start(contact: Contact): void {
    // After an attempt that may have taken effect come fences, which every node takes in a batch.
    if (contact.member.lacksBatchedTouch && !this.mayHaveEffect) this.#startCall(contact);
    else super.start(contact);
  }

  #startCall({ connection, member }: Contact): void {
    if (!this.leaves(this.ports.clock.monotonicMs())) return;
    const { timeoutMs } = this;
    this.#call = new UnaryCall(this);
    this.#call.start(
      (signal) => offered(connection.touch?.({ ...this.touch }, { signal, timeoutMs }), 'touch'),
      (touch, nowMs) => {
        member.heardAtMs = nowMs;
        this.answered({ id: 0, touch }, nowMs);
      },
    );
  }

  override lost(error: KvError, nowMs: number): void {
    if (this.#call !== undefined || error.reason !== 'unknown-operation') {
      super.lost(error, nowMs);
      return;
    }
    this.contact!.member.lacksBatchedTouch = true;
    if (this.nextRound(nowMs)) this.sendUnlessLost(nowMs);
  }

  protected override end(end: AttemptEnd): void {
    super.end(end);
    this.#call?.end(end);
    this.#call = undefined;
  }

  protected prepare(nowMs: number): number {
    return this.fillBounds(this.touch, nowMs);
  }

  protected take(result: OperationResult, nowMs: number): TouchResponse {
    const response = answered(result.touch);
    const { serverTime = 0, version } = response;
    this.observeTime(serverTime, nowMs);
    if (version !== undefined) this.ports.timestamps.acknowledge(this.key, version.timestamp);
    return response;
  }

  protected override fencedId(touchId: Buffer | undefined): Pick<FenceRequest, 'touchId'> {
    return { touchId };
  }

  /** A touch that has found no value leaves no receipt, and is sent again. */
  protected override tracedResult([fence]: readonly FenceResponse[]): Pick<OperationResult, 'touch'> {
    const { version, serverTime } = fence!;
    return { touch: { found: true, version, serverTime } };
  }

  protected decode({ found }: TouchResponse): boolean {
    return found;
  }
}
