import type { WriteHold } from '@kv/arguments';

import { keyQueueTimeShareMax } from '../../limits/load.js';
import type { AttemptPorts } from '../../operations/lifecycle/attempt-ports.js';
import { heldUntilMs } from '../../operations/lifecycle/hold-wait.js';
import type { Operation } from '../../operations/ordering/key-queue.js';
import type { HeldQueue } from '../../operations/ordering/key-order.js';

/** Holds back the client's own writes of some keys for one attempt of `update` or `transaction` (protocol rule *Held writes*). */
export class KeyQueueHold implements WriteHold {
  readonly ready: Promise<void> | undefined;
  hasExpired = false;
  readonly #ports: AttemptPorts;
  readonly #queues: HeldQueue[];
  readonly #expiry: PromiseWithResolvers<void> = Promise.withResolvers();
  /** When the attempt, or the wait for the writes in flight, has used up its time. */
  #endsAtMs = Infinity;
  /** When a held call must go on, because its own timeout is short. */
  #yieldsAtMs = Infinity;
  #cancelTimer: (() => void) | undefined;

  /** @param timeoutMs The held writes wait for a share of this time at most, once the attempt has begun. */
  constructor(keys: readonly Buffer[], timeoutMs: number, ports: AttemptPorts) {
    this.#ports = ports;
    this.#queues = keys.flatMap((key) => ports.keyOrder.hold(key, (call) => this.#noteWaiting(call)) ?? []);
    const beginTime = (): void => {
      if (this.#queues.length === 0) return;
      this.#endsAtMs = ports.clock.monotonicMs() + keyQueueTimeShareMax * timeoutMs;
      this.#setTimer();
    };
    beginTime();
    const waves = this.#queues.flatMap(({ drained }) => drained ?? []);
    if (waves.length > 0)
      this.ready = Promise.race([Promise.all(waves).then(beginTime), this.#expiry.promise]);
  }

  release(): void {
    this.#cancelTimer?.();
    for (const queue of this.#queues.splice(0)) queue.release(this.#ports.clock.monotonicMs());
  }

  #noteWaiting(call: Operation): void {
    const yieldsAtMs = heldUntilMs(call);
    if (yieldsAtMs >= this.#yieldsAtMs) return;
    this.#yieldsAtMs = yieldsAtMs;
    this.#setTimer();
  }

  #setTimer(): void {
    const { clock, timers } = this.#ports;
    const leftMs = Math.min(this.#endsAtMs, this.#yieldsAtMs) - clock.monotonicMs();
    this.#cancelTimer?.();
    this.#cancelTimer = timers.after(Math.max(0, leftMs), () => {
      this.hasExpired = true;
      this.release();
      this.#expiry.resolve();
    });
  }
}
