import type { FenceResponse, OperationResult, TouchRequest, TouchResponse } from '@kv/proto';

import type { Bounds } from '../lifecycle/operation-traits.js';
import { BoundedWrite } from './bounded-write.js';
import { answered } from './entry.js';

/**
 * Sets a new expiry. Like other updates it is sent again only after `not-applied` or a fence (protocol rules *Update retries*
 * and *Fences*), because a second touch could set the expiry of a value that was put after the first.
 */
export class Touch extends BoundedWrite<boolean, TouchResponse> {
  readonly name = 'touch';
  readonly kind = 'write';
  readonly touch: TouchRequest;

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

  /** The last touch of a run replaces the expiry of the others, so they need not be sent (protocol rule *Call order*). */
  override merge(): boolean {
    return true;
  }

  protected override responsesOfRun(response: TouchResponse, run: readonly this[]): TouchResponse[] {
    return run.map(() => response);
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

  /** A touch that has found no value leaves no receipt, and is sent again. */
  protected override tracedResult([fence]: readonly FenceResponse[]): Pick<OperationResult, 'touch'> {
    const { version, serverTime } = fence!;
    return { touch: { found: true, version, serverTime } };
  }

  protected decode({ found }: TouchResponse): boolean {
    return found;
  }
}
