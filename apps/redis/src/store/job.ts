import type { Entry, Step } from '../commands/step.js';
import { operationMsMin } from '../limits.js';
import type { ErrorReply, Reply } from '../resp/reply.js';

/** The place of a command among those of its connection. */
export interface Turn {
  /** The same object for all commands of a connection. */
  readonly pipeline: object;
  /** Every command before it has been answered. */
  readonly isFirst: boolean;
  /** When it must have been answered, by the monotonic clock. */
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
  /** It would delete its key, so it waits until its turn is the first. */
  isHeld: boolean;
  /** What was stored when it began to wait. That spares it a second read. */
  seen: Entry | undefined;
  succeed(reply: Reply): void;
  fail(reply: ErrorReply): void;
}

export function isOverdue(turn: Turn, monotonicMs: number): boolean {
  return turn.deadlineMs - monotonicMs < operationMsMin;
}

/** The time-out of an operation for a command that is not overdue. */
export function timeoutMsUntil(deadlineMs: number, monotonicMs: number): number {
  return Math.max(1, Math.floor(deadlineMs - monotonicMs));
}
