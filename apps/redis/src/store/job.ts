import type { Entry, Step } from '../commands/step.js';
import { operationMsMin } from '../limits.js';
import type { ErrorReply, Reply } from '../resp/reply.js';

/** The place of a command among those of its connection. */
export interface Turn {
  /** Identifies the connection: all its commands have the same object here. */
  readonly pipeline: object;
  /** True once every earlier command of the connection has been answered. */
  readonly isFirst: boolean;
  /** The monotonic time by which the command must be answered. */
  readonly deadlineMs: number;
  wakeWhenFirst(queue: Sleeper): void;
}

export interface Sleeper {
  wake(): void;
}

/** A step that waits for its key. Exactly one of `succeed` and `fail` is called. */
export interface Job {
  readonly step: Step;
  readonly turn: Turn;
  /** True if the job would delete its key, and therefore waits until `turn.isFirst`. */
  isHeld: boolean;
  /** The entry that was stored when the job was held back. Remembering it saves a second read. */
  seen: Entry | undefined;
  succeed(reply: Reply): void;
  fail(reply: ErrorReply): void;
}

export function isOverdue(turn: Turn, monotonicMs: number): boolean {
  return turn.deadlineMs - monotonicMs < operationMsMin;
}

/** Returns the time left until the deadline, as a timeout of at least 1 ms for a call to the cluster. */
export function timeoutMsUntil(deadlineMs: number, monotonicMs: number): number {
  return Math.max(1, Math.floor(deadlineMs - monotonicMs));
}
