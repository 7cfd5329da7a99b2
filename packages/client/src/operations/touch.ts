import { toKvError } from '@kv/errors';
import type { TouchRequest, TouchResponse } from '@kv/proto';

import type { Contact } from '../discovery/member.js';
import type { TimestampBounds } from '../retries/timestamp-bounds.js';
import type { AttemptEnd, Bounds } from './base-operation.js';
import { BoundedWrite } from './bounded-write.js';
import { offered } from './offered.js';

/** The only update that may be repeated. It travels in a call of its own, since sessions of released nodes do not know it. */
export class Touch extends BoundedWrite<boolean, TouchResponse> {
  readonly name = 'touch';
  readonly kind = 'write';
  protected readonly timestamps: TimestampBounds;
  readonly #request: TouchRequest;
  /** Aborts the call in flight. */
  #controller: AbortController | undefined;

  constructor(request: TouchRequest, bounds: Bounds, timestamps: TimestampBounds) {
    super(request.key, 0, bounds);
    this.#request = request;
    this.timestamps = timestamps;
  }

  override get isUpdate(): boolean {
    return true;
  }

  override get isUnsent(): boolean {
    return this.#controller === undefined;
  }

  override start({ connection }: Contact): void {
    const { clock } = this.attempts!.ports;
    if (!this.leaves(clock.monotonicMs())) return;
    const controller = new AbortController();
    this.#controller = controller;
    const call = connection.touch?.(
      { ...this.#request },
      { signal: controller.signal, timeoutMs: this.timeoutMs },
    );
    offered(call, noTouch).then(
      (response) => {
        if (this.#controller === controller) this.#answered(response, clock.monotonicMs());
      },
      (error: unknown) => {
        if (this.#controller === controller) this.lost(toKvError(error), clock.monotonicMs());
      },
    );
  }

  override end(end: AttemptEnd): void {
    super.end(end);
    const controller = this.#controller;
    this.#controller = undefined;
    if (end !== 'answered') controller?.abort(end);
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
    this.timestamps.observe(serverTime, nowMs);
    if (version !== undefined) this.timestamps.acknowledge(this.key, version.timestamp);
    this.complete(response, nowMs);
  }
}

const noTouch =
  'touch needs a newer release of the nodes (0.2 or later); until then, put the same value again';
