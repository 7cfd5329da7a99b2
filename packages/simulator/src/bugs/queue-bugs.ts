import type { DeliberateBug } from './deliberate-bug.js';
import { replacing } from './seams.js';

const ofQueue = { rule: 'Jobs', profile: 'queue' } as const;

/** Bugs in the job queue. */
export const queueBugs: readonly DeliberateBug[] = [
  {
    name: 'aborted-job-counts-as-done',
    breaks: 'a handler that returns after its signal has aborted ends its job',
    checker: 'jobs-kept',
    ...ofQueue,
    ...replacing({
      file: 'queue/worker/run.js',
      code: 'this.reason === undefined ? failure : { error: this.reason }',
      instead: 'failure',
    }),
  },
  {
    name: 'caught-complete-counts-as-done',
    breaks: 'a handler that catches a failure of the store in complete ends its job',
    checker: 'jobs-kept',
    ...ofQueue,
    ...replacing({
      file: 'queue/worker/completion.js',
      code: 'isCaught && this.#thrown !== undefined && this.#thrown.error === error',
      instead: 'isCaught',
    }),
  },
  {
    name: 'ended-leases-not-swept',
    breaks: 'a job that was claimed once is never claimed again, so it stays with its dead worker',
    checker: 'jobs-kept',
    ...ofQueue,
    ...replacing({
      file: 'queue/worker/finder.js',
      code: 'stateOf(entry.value).untilMs <= time.nowMs()',
      instead: 'stateOf(entry.value).untilMs === 0',
    }),
  },
  {
    name: 'job-ended-by-former-holder',
    breaks: 'complete trusts its lease, and commits even if another worker has ended the job',
    checker: 'job-effects',
    ...ofQueue,
    ...replacing(
      { file: 'queue/worker/lease.js', code: '!this.#holds(stored)', instead: 'false' },
      { file: 'queue/worker/completion.js', code: 'throw reason;', instead: ';' },
    ),
  },
  {
    name: 'kept-id-is-free',
    breaks: 'an id is free as soon as its job has ended, in spite of keepIdMs',
    checker: 'job-effects',
    ...ofQueue,
    ...replacing({
      file: 'queue/producer.js',
      code: 'id.kept?.deadKey === undefined',
      instead: 'false',
    }),
  },
  {
    name: 'workers-trust-their-clocks',
    breaks: "a worker judges the leases of others by its own wall clock, and not by the store's",
    checker: 'job-leases',
    ...ofQueue,
    ...replacing({
      file: 'queue/stored/store-clock.js',
      code: 'return this.#clock.monotonicMs() + this.#offsetMs;',
      instead: 'return Math.max(this.#clock.nowMs(), this.#clock.monotonicMs() + this.#offsetMs);',
    }),
  },
  {
    name: 'jobs-start-as-watched',
    breaks: 'a lone worker starts jobs in the order in which it hears of them',
    checker: 'job-order',
    ...ofQueue,
    ...replacing({
      file: 'queue/worker/finder.js',
      code: 'this.#options.concurrency === 1 &&',
      instead: 'false &&',
    }),
  },
];
