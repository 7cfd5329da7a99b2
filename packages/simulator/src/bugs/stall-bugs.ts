import type { DeliberateBug } from './deliberate-bug.js';
import { replacing } from './seams.js';

const ofStalls = { rule: 'Jobs', profile: 'queue-stalls', checker: 'job-stalls' } as const;

/** Bugs by which one job stalls a queue, or kills other jobs. */
export const stallBugs: readonly DeliberateBug[] = [
  {
    name: 'last-attempt-not-alone',
    breaks: 'a job with one attempt left after a loss runs beside the job that has crashed its worker',
    ...ofStalls,
    ...replacing({
      file: 'queue/worker/suspects.js',
      code: 'followsLoss && attempt === attempts',
      instead: 'false',
    }),
  },
  {
    name: 'refusal-costs-an-attempt',
    breaks: 'a job that waits by itself after a RateLimitError has used up an attempt',
    ...ofStalls,
    ...replacing({ file: 'queue/worker/worker.js', code: 'isRefused: true', instead: 'isRefused: false' }),
  },
  {
    name: 'refused-job-keeps-its-place',
    breaks: 'a job that is always refused stays ahead of all others',
    ...ofStalls,
    ...replacing({ file: 'queue/worker/worker.js', code: 'count <= refusalsInPlaceMax', instead: 'true' }),
  },
  {
    name: 'slow-on-dead-is-retried',
    breaks: 'an onDead that never ends is tried again for ever',
    ...ofStalls,
    ...replacing({ file: 'queue/worker/own-time.js', code: 'usedMs >= this.#limitMs', instead: 'false' }),
  },
];
