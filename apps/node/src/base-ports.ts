import type { FileSystem } from '@kv/storage';

/** The ports that need no network. The security code uses only these, because the transport depends on it. */
export interface BasePorts {
  readonly fileSystem: FileSystem;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly logger: Logger;
}

export interface Clock {
  /** Returns the Unix time in milliseconds, which may jump. */
  nowMs(): number;
  /** Returns the milliseconds since an arbitrary start. This time never goes back. */
  monotonicMs(): number;
}

export interface Timers {
  /** Calls back once, after the delay. It returns a function that cancels the timer. */
  after(delayMs: number, callback: () => void): () => void;
  /** Calls back in a later turn of the event loop, after pending I/O has been handled. */
  nextTurn(callback: () => void): void;
}

/** Measures the recent delay of the event loop. The load shedder may read it for every request. */
export interface LoopDelay {
  currentMs(): number;
}

export interface Random {
  /** Returns an integer with 0 <= x < 2^32. */
  uint32(): number;
  /** Returns a number with 0 <= x < 1. */
  float(): number;
}

export interface Logger {
  debug(fields: object, message: string): void;
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
  error(fields: object, message: string): void;
}
