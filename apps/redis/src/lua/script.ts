import type { Reply } from '../resp/reply.js';

export interface Script {
  /** The SHA-1 of the source, in lower-case hex. */
  readonly sha: string;
  readonly source: Buffer;
}

export interface ScriptRun {
  readonly keys: readonly Buffer[];
  readonly args: readonly Buffer[];
  /** A whole number that decides the sequence of `math.random`. */
  readonly seed: number;
  /**
   * Runs one command synchronously for `redis.call` or `redis.pcall`; `words[0]` is its name. `redis.call` raises an `ErrorReply`, and
   * `redis.pcall` returns it. An exception ends the script and is thrown by `run`. This function must not run another script.
   */
  readonly call: (words: readonly Buffer[]) => Reply;
}
