import type { Timers } from '@kv/arguments';

/** The client's source of time. The default is `systemClock()`. */
export interface Clock {
  /** Returns milliseconds since some fixed moment, possibly with a fraction. The result never decreases. */
  monotonicMs(): number;
  /**
   * Returns Unix milliseconds, for `expiresAtMs` and for noticing that a lock has expired during a suspend. Default:
   * `Date.now()`.
   */
  nowMs?(): number;
}

export type { Timers };

export interface Random {
  /** Returns an integer from 0 to 2^32 − 1. */
  uint32(): number;
  /** Returns a number that is at least 0 and below 1. */
  float(): number;
}

export interface TimePorts {
  readonly clock: Clock;
  readonly timers: Timers;
}

export interface SystemPorts extends TimePorts {
  readonly random: Random;
}
