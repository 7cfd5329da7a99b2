import type { Entry, Outcome, Step } from '../commands/step.js';
import { sliceMs } from '../limits.js';
import type { Clock } from '../ports.js';
import { BusyError } from '../resp/errors.js';
import type { Reply } from '../resp/reply.js';
import type { Job } from './job.js';

export interface Answers {
  readonly jobs: readonly Job[];
  readonly replies: readonly Reply[];
}

/** What some jobs of one key would make of an entry. Nobody hears of it before the store has taken it. */
export interface Draft extends Answers {
  readonly entry: Entry | undefined;
}

/**
 * Applies jobs in a row. It leaves out a job that would delete the key before the earlier commands of its connection are answered, so that
 * an unlock cannot overtake the write which it protects, and with it the later jobs of that connection. It also ends after a slice of time,
 * since scripts can be slow. A job for whose scripts this turn of the event loop has no time is left out as a whole.
 */
export function draftOf(candidates: readonly Job[], before: Entry | undefined, clock: Clock): Draft {
  const nowMs = clock.nowMs();
  const endMs = candidates.length > 1 ? clock.monotonicMs() + sliceMs : undefined;
  const jobs: Job[] = [];
  const replies: Reply[] = [];
  let entry = before;
  let heldPipelines: Set<object> | undefined;
  for (const job of candidates) {
    const { step, turn } = job;
    if (heldPipelines?.has(turn.pipeline)) continue;
    const outcome = outcomeUnlessBusy(step, entry, nowMs);
    job.isHeld = outcome !== undefined && entry !== undefined && outcome.entry === undefined && !turn.isFirst;
    if (job.isHeld) job.seen = before;
    if (outcome === undefined || job.isHeld) {
      (heldPipelines ??= new Set()).add(turn.pipeline);
    } else {
      jobs.push(job);
      replies.push(outcome.reply);
      entry = outcome.entry;
    }
    if (endMs !== undefined && clock.monotonicMs() > endMs) break;
  }
  return { jobs, replies, entry };
}

function outcomeUnlessBusy(step: Step, entry: Entry | undefined, nowMs: number): Outcome | undefined {
  try {
    return step.apply(entry, nowMs);
  } catch (error) {
    if (error instanceof BusyError) return undefined;
    throw error;
  }
}
