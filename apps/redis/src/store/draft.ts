import { MissingKeys } from '../commands/joint.js';
import { hints, nameOf } from '../commands/step.js';
import { sliceMs } from '../limits.js';
import type { Clock } from '../ports.js';
import { BusyError } from '../resp/errors.js';
import type { Reply } from '../resp/reply.js';
import type { Job } from './job.js';

export interface Answers {
  readonly jobs: readonly Job[];
  readonly replies: readonly Reply[];
}

/** The tentative result of applying some jobs to one or several entries. No client gets its reply before the cluster has accepted it. */
export interface Draft<State> extends Answers {
  readonly state: State;
}

export type Apply<State> = (
  job: Job,
  state: State,
  nowMs: number,
) => { readonly reply: Reply; readonly state: State; readonly deletes: boolean };

/**
 * Applies jobs in sequence. A job that would delete a key is left out until the earlier commands of its connection are answered, so that
 * an unlock cannot overtake the write that it protects. A job is also left out if this turn of the event loop has no time for it, or if it
 * needs more keys. In all cases the later jobs of that connection are left out too. The draft ends after one time slice.
 */
export function draftOf<State>(
  candidates: readonly Job[],
  before: State,
  apply: Apply<State>,
  clock: Clock,
): Draft<State> {
  const nowMs = clock.nowMs();
  const endMs = candidates.length > 1 ? clock.monotonicMs() + sliceMs : undefined;
  const jobs: Job[] = [];
  const replies: Reply[] = [];
  let state = before;
  let heldPipelines: Set<object> | undefined;
  for (const job of candidates) {
    if (heldPipelines?.has(job.turn.pipeline)) continue;
    const outcome = attempt(job, state, nowMs, apply);
    if (outcome === undefined) {
      (heldPipelines ??= new Set()).add(job.turn.pipeline);
    } else {
      jobs.push(job);
      replies.push(outcome.reply);
      ({ state } = outcome);
    }
    if (endMs !== undefined && clock.monotonicMs() > endMs) break;
  }
  return { jobs, replies, state };
}

/** Returns `undefined` if the job must be left out. */
function attempt<State>(
  job: Job,
  state: State,
  nowMs: number,
  apply: Apply<State>,
): ReturnType<Apply<State>> | undefined {
  job.isHeld = false;
  try {
    const outcome = apply(job, state, nowMs);
    job.isHeld = outcome.deletes && !job.turn.isFirst;
    return job.isHeld ? undefined : outcome;
  } catch (error) {
    if (error instanceof MissingKeys) widen(job, error.keys);
    else if (!(error instanceof BusyError)) throw error;
    return undefined;
  }
}

/** The job has no place in the queues of its new keys, so it waits for all earlier commands of its connection instead. */
function widen(job: Job, keys: readonly Buffer[]): void {
  const added = new Map(keys.map((key) => [nameOf(key), { key, hint: hints.changes }]));
  job.uses = [...job.uses, ...added.values()];
  job.isHeld = !job.turn.isFirst;
}
