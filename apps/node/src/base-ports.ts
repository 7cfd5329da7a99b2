import type { UsersParser } from '@kv/access';
import type { Clock, FileSystem, Logger, Timers } from '@kv/storage';

export type { Clock, Logger, Timers };

/** The ports that need no network. The security code uses only these, because the transport depends on it. */
export interface BasePorts {
  readonly fileSystem: FileSystem;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly logger: Logger;
  /** Without this port the users file is parsed on the event loop. */
  readonly createUsersParser?: (() => UsersParser) | undefined;
}

/** Measures the recent delay of the event loop. It may be read for every request. */
export interface LoopDelay {
  currentMs(): number;
}

export interface Random {
  /** Returns an integer with 0 <= x < 2^32. */
  uint32(): number;
  /** Returns a number with 0 <= x < 1. */
  float(): number;
}
