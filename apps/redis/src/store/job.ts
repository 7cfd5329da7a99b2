import type { Step, Use } from '../commands/step.js';
import type { Turn } from '../commands/turn.js';
import { operationMsMin } from '../limits.js';
import type { ErrorReply, Reply } from '../resp/reply.js';
import type { Entry } from '../values/value.js';

/** Takes jobs, and runs those on the same key in their order. */
export interface JobSink {
  submit(job: Job): void;
}

/** A step with its place among the commands of its connection. */
export interface Work {
  readonly step: Step;
  readonly turn: Turn;
  /** The turn that becomes first when this job is answered, if the job is its whole command and is first itself. */
  readonly nextTurn: Turn | undefined;
  readonly uses: readonly Use[];
  /** True if the job has several keys, or its script has turned out to use an undeclared one. */
  needsCommit: boolean;
  /**
   * True if the job waits until `turn.isFirst`. A delete does that, so that an unlock cannot overtake the write that it protects. So does a
   * script that uses an undeclared key, since it had no place in that key's queue.
   */
  isHeld: boolean;
  /** Whether the key existed when the step ran. It is known only for a step on one key. */
  hasFoundKey: boolean | undefined;
}

/** A step that waits for its keys. Exactly one of `succeed` and `fail` is called. */
export interface Job extends Work {
  /** The job's command, with its unfinished steps and the turn of the next unfinished command of its connection. */
  readonly run: { readonly stepsLeft: number; readonly nextTurn: Turn | undefined };
  /** The entry that was stored when the job went back to its queue. Remembering it saves a second read. */
  seen: Entry | undefined;
  /** Runs the step without a commit, and resolves with its reply. Returns `undefined` if the step must be atomic. */
  runKeyByKey(sink: JobSink): Promise<Reply> | undefined;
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

export function timeoutMsOfAll(jobs: readonly Pick<Work, 'turn'>[], monotonicMs: number): number {
  return timeoutMsUntil(deadlineOfAll(jobs), monotonicMs);
}

export function deadlineOfAll(jobs: readonly Pick<Work, 'turn'>[]): number {
  let deadlineMs = Infinity;
  for (const { turn } of jobs) deadlineMs = Math.min(deadlineMs, turn.deadlineMs);
  return deadlineMs;
}
