import type { FileSystem } from '@kv/storage';

import type { HttpPorts } from './http/http.js';
import type { NodeTransport } from './transport.js';

/**
 * Everything nondeterministic that a node touches. The same node runs on real ports in production, on fakes in tests,
 * and on simulated ones.
 */
export interface NodePorts {
  readonly fileSystem: FileSystem;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly logger: Logger;
  readonly transport: NodeTransport;
  /** This port is needed only with the option `httpPort`. */
  readonly http?: HttpPorts | undefined;
  /** Without this port the node never refuses requests because its event loop is delayed. */
  readonly loopDelay?: LoopDelay | undefined;
  /** Identifies the machine's current boot. See `EnginePorts.bootId` of @kv/storage. */
  readonly bootId?: string | undefined;
  /** Called at most once, when the disk failed in a way after which nothing may be acknowledged any more. */
  readonly onFatal?: ((error: Error) => void) | undefined;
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
