import type { Clock } from '../ports.js';
import { BusyError } from '../resp/errors.js';
import type { Reply } from '../resp/reply.js';
import type { Job } from './job.js';

/** The replies to some jobs of a batch. The other jobs have had no effect, and must go into a later batch. */
export interface Answers {
  readonly jobs: readonly Job[];
  readonly replies: readonly Reply[];
}

export const noAnswers: Answers = { jobs: [], replies: [] };

/** Applies a job to entries in memory. It returns `undefined`, and changes nothing, if the job must be left out. */
type Apply = (job: Job, nowMs: number) => Reply | undefined;

/**
 * Applies jobs in sequence, for at most one time slice. No client gets its reply before the cluster has accepted the result. A job is also
 * left out if this turn of the event loop has no time for it, or if an earlier job of its connection was left out.
 */
export function draftOf(candidates: readonly Job[], clock: Clock, sliceMs: number, apply: Apply): Answers {
  const nowMs = clock.nowMs();
  let endMs: number | undefined;
  const jobs: Job[] = [];
  const replies: Reply[] = [];
  let heldPipelines: Set<object> | undefined;
  for (const job of candidates) {
    if (heldPipelines?.has(job.turn.pipeline)) continue;
    const reply = attempt(job, nowMs, apply);
    if (reply === undefined) {
      (heldPipelines ??= new Set()).add(job.turn.pipeline);
    } else {
      jobs.push(job);
      replies.push(reply);
    }
    if (job === candidates.at(-1)) break;
    // The slice begins after the first job, which decodes the collection for all. Otherwise no jobs would share the write of a large one.
    endMs ??= clock.monotonicMs() + sliceMs;
    if (clock.monotonicMs() > endMs) break;
  }
  return { jobs, replies };
}

function attempt(job: Job, nowMs: number, apply: Apply): Reply | undefined {
  job.isHeld = false;
  try {
    return apply(job, nowMs);
  } catch (error) {
    if (error instanceof BusyError) return undefined;
    throw error;
  }
}
