import type { ErrorReason } from '@kv/errors';

import type { KeyQueues } from './key-queues.js';
import { lateError, type TimePorts } from './waits.js';

/** The limits of one read or write of a call. */
export interface StepBounds {
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
  /** A step is `later` once a read of its call has been answered. A busy store should finish such calls before it begins others. */
  readonly stage?: 'first' | 'later';
  /** The time that the call has used before this step. */
  readonly spentMs?: number;
  /** Under load, a write that was sent in time may take this much longer, so that the deadline does not leave its outcome unknown. */
  readonly overtimeMs?: number;
  /** The call has read this key before, and now holds the client's writes back. So the read must not wait for them. */
  readonly passesWrites?: boolean;
}

interface TimeBudgetOptions {
  /** The time-out that was given with the call, which gets no overtime. */
  readonly timeoutMs?: number | undefined;
  readonly timeoutMsDefault: number;
  /** The application has given the default to its client, so a moving queue does not extend it. */
  readonly isDefaultGiven?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

interface TimeBudgetPorts extends Pick<TimePorts, 'clock'> {
  readonly queues: KeyQueues;
}

/** No step begins in this last share of a call's time, because a write that the deadline cuts off would end `unknown`. */
const reserveShare = 0.1;

/** The time of one call of `update`, `commit` or `transaction`, which its reads and writes share. */
export class TimeBudget {
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
  stage: 'first' | 'later' = 'first';
  /** The key on which the call has its turn, or waits for it. A time-out that nobody gave begins again whenever that key's queue advances. */
  turn: string | undefined = undefined;
  readonly #ports: TimeBudgetPorts;
  readonly #overtimeMs: number;
  readonly #isExtensible: boolean;
  #fromMs: number;

  constructor(options: TimeBudgetOptions, ports: TimeBudgetPorts) {
    const { timeoutMs, timeoutMsDefault, isDefaultGiven = false, signal } = options;
    this.timeoutMs = timeoutMs ?? timeoutMsDefault;
    this.signal = signal;
    this.#ports = ports;
    this.#overtimeMs = timeoutMs === undefined ? overtimeMsOf(timeoutMsDefault) : 0;
    this.#isExtensible = timeoutMs === undefined && !isDefaultGiven;
    this.#fromMs = ports.clock.monotonicMs();
  }

  readonly endsAtMs = (): number => {
    if (this.#isExtensible && this.turn !== undefined)
      this.#fromMs = Math.max(this.#fromMs, this.#ports.queues.advancedAtMs(this.turn));
    return this.#fromMs + this.timeoutMs;
  };

  /** @throws KvError `timeout`, with the message of `lateness`, if too little time is left */
  nextStep(lateness: () => string, reason?: ErrorReason): StepBounds {
    const { timeoutMs, signal, stage } = this;
    const leftMs = this.endsAtMs() - this.#ports.clock.monotonicMs();
    if (leftMs <= timeoutMs * reserveShare) throw lateError(lateness(), reason);
    const overtimeMs = this.#overtimeMs;
    return { timeoutMs: Math.ceil(leftMs), signal, stage, spentMs: timeoutMs - leftMs, overtimeMs };
  }
}

/** Returns the overtime of a call that has the default time-out. */
function overtimeMsOf(timeoutMs: number): number {
  return Math.min(1_000, Math.floor(timeoutMs / 5));
}
