import type { TouchRequest, TouchResponse } from '@kv/proto';

import type { Contact } from '../health/member.js';
import type { AttemptEnd } from '../retries/attempt-state.js';
import { BoundedWrite } from './bounded-write.js';
import { offered, UnaryCall } from './call.js';
import type { Bounds } from './operation-traits.js';

/** The only update that may be repeated. It travels in a call of its own, since sessions of released nodes do not know it. */
export class Touch extends BoundedWrite<boolean, TouchResponse> {
  readonly name = 'touch';
  readonly kind = 'write';
  readonly #request: TouchRequest;
  readonly #call = new UnaryCall(this);

  constructor(request: TouchRequest, bounds: Bounds) {
    super(request.key, 0, bounds);
    this.#request = request;
  }

  override get isUpdate(): boolean {
    return true;
  }

  override get isUnsent(): boolean {
    return !this.#call.isInFlight;
  }

  protected override start({ connection }: Contact): void {
    if (!this.leaves(this.ports.clock.monotonicMs())) return;
    const { timeoutMs } = this;
    this.#call.start(
      (signal) => offered(connection.touch?.({ ...this.#request }, { signal, timeoutMs }), 'touch'),
      (response, nowMs) => this.#answered(response, nowMs),
    );
  }

  protected override end(end: AttemptEnd): void {
    super.end(end);
    this.#call.end(end);
  }

  protected prepare(nowMs: number): number {
    return this.fillBounds(this.#request, nowMs);
  }

  protected take(): undefined {
    return undefined;
  }

  protected decode({ found }: TouchResponse): boolean {
    return found;
  }

  #answered(response: TouchResponse, nowMs: number): void {
    const { serverTime = 0, version } = response;
    this.contact!.member.heardAtMs = nowMs;
    this.observeTime(serverTime, nowMs);
    if (version !== undefined) this.ports.timestamps.acknowledge(this.key, version.timestamp);
    this.complete(response, nowMs);
  }
}
