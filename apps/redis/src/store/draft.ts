import type { Clock } from '../ports.js';
import { BusyError } from '../resp/errors.js';
import type { Reply } from '../resp/reply.js';
import type { Job, Work } from './job.js';

/** The replies to some jobs of a batch. The other jobs have had no effect, and must go into a later batch. */
export interface Answers<J = Job> {
  readonly jobs: readonly J[];
  readonly replies: readonly Reply[];
}

export const noAnswers: Answers<never> = { jobs: [], replies: [] };

/** Applies a job to entries in memory. It returns `undefined`, and changes nothing, if the job must be left out. */
type Apply<J> = (job: J, nowMs: number) => Reply | undefined;

/**
 * Applies jobs in sequence, for at most one time slice. No client gets its reply before the cluster has accepted the result. A job is also
 * left out if this turn of the event loop has no time for it, or if an earlier job of its connection was left out.
 */
export function draftOf<J extends Work>(
  candidates: readonly J[],
  clock: Clock,
  sliceMs: number,
  apply: Apply<J>,
): Answers<J> {
  const nowMs = clock.nowMs();
  let endMs: number | undefined;
  const jobs: J[] = [];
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

function attempt<J extends Work>(job: J, nowMs: number, apply: Apply<J>): Reply | undefined {
  job.isHeld = false;
  try {
    return apply(job, nowMs);
  } catch (error) {
    if (error instanceof BusyError) return undefined;
    throw error;
  }
}
