import type { DeliberateBug } from './deliberate-bug.js';
import { replacing } from './seams.js';

const ofGroups = { rule: 'Job groups', profile: 'queue-calm' } as const;
const ofLimits = { rule: 'Job limits', profile: 'queue-calm' } as const;

/** Bugs in the groups, priorities, limits and results of the job queue. */
export const groupBugs: readonly DeliberateBug[] = [
  {
    name: 'group-limit-of-each-worker',
    breaks: 'a worker stores no slots, so each keeps groupConcurrency by itself',
    checker: 'job-groups',
    ...ofGroups,
    ...replacing({
      file: 'queue/worker/lease.js',
      code: '!(await this.slot.hold()) && !this.#isClaimed',
      instead: '!(this.slot.endsAtMs = Infinity)',
    }),
  },
  {
    name: 'retry-leaves-ordered-lane',
    breaks: 'the retry of an ordered job goes to the back of its lane',
    checker: 'job-order',
    ...ofGroups,
    ...replacing({
      file: 'queue/worker/endings.js',
      code: "isOrdered && end.phase === 'open'",
      instead: 'false',
    }),
  },
  {
    name: 'held-job-is-overtaken',
    breaks: 'the next job of an ordered lane starts while the first waits for its retry or its dead worker',
    checker: 'job-order',
    ...ofGroups,
    ...replacing({
      file: 'queue/worker/lanes/lane-reader.js',
      code: "stateOf(value).phase === 'open'",
      instead: 'false',
    }),
  },
  {
    name: 'mark-deleted-without-successor',
    breaks: 'a worker deletes the marks of a lane that must wait, and stores no new one',
    checker: 'jobs-kept',
    ...ofGroups,
    ...replacing({
      file: 'queue/worker/lanes/lane-marks.js',
      code: 'await putMark(this.#tables, this.#lane, atMs, { from: this.floor, jobs });',
      instead: '',
    }),
  },
  {
    name: 'full-store-needs-slots',
    breaks: 'no job of a limited group starts while the store refuses its slot',
    checker: 'jobs-kept',
    ...ofGroups,
    profile: 'queue-full',
    ...replacing({
      file: 'queue/worker/lanes/slot.js',
      code: 'return this.mayStandIn;',
      instead: 'return false;',
    }),
  },
  {
    name: 'lowest-priority-first',
    breaks: 'workers serve the priorities in rising order',
    checker: 'job-turns',
    ...ofGroups,
    ...replacing({
      file: 'queue/worker/lanes/lanes.js',
      code: 'this.bands.sort((a, b) => b.priority - a.priority)',
      instead: 'this.bands.sort((a, b) => a.priority - b.priority)',
    }),
  },
  {
    name: 'lane-keeps-its-turn',
    breaks: 'the lane that has just had its turn gets the next one too',
    checker: 'job-turns',
    ...ofGroups,
    ...replacing({
      file: 'queue/worker/lanes/band.js',
      code: 'headOf(this.#own)',
      instead: '[...this.#own].at(-1)',
    }),
  },
  {
    name: 'rate-of-each-worker',
    breaks: 'a worker reserves instants after its own last one, and not after the shared one',
    checker: 'job-rate',
    ...ofLimits,
    ...replacing({
      file: 'queue/worker/pacer.js',
      code: 'Number(stored)',
      instead: 'lastMs',
    }),
  },
  {
    name: 'pause-ignored',
    breaks: 'workers start jobs while the queue is paused',
    checker: 'job-stops',
    ...ofLimits,
    ...replacing({
      file: 'queue/worker/signals.js',
      code: 'this.#values.has(keyFor(pausedKey, group))',
      instead: 'group !== undefined && this.#values.has(keyFor(pausedKey, group))',
    }),
  },
  {
    name: 'rate-limit-not-shared',
    breaks: 'a RateLimitError stops only the worker whose handler has thrown it',
    checker: 'job-stops',
    ...ofLimits,
    ...replacing({
      file: 'queue/worker/signals.js',
      code: 'storedMs < untilMs',
      instead: 'storedMs < untilMs && group !== undefined',
    }),
  },
  {
    name: 'group-rate-of-each-worker',
    breaks: "a worker stores no starts, so each keeps a group's rate by itself",
    checker: 'job-rate',
    ...ofLimits,
    ...replacing({
      file: 'queue/worker/lanes/rate-window.js',
      code: 'await tables.live.put(this.#key, starts, options).catch(unlessFull)',
      instead: 'undefined',
    }),
  },
  {
    name: 'group-pause-ignored',
    breaks: 'workers start the jobs of a paused group',
    checker: 'job-stops',
    ...ofLimits,
    ...replacing({
      file: 'queue/worker/signals.js',
      code: 'this.#values.has(keyFor(pausedKey, group))',
      instead: 'group === undefined && this.#values.has(pausedKey)',
    }),
  },
  {
    name: 'group-limit-not-shared',
    breaks: "a group's RateLimitError stops only the worker whose handler has thrown it",
    checker: 'job-stops',
    ...ofLimits,
    ...replacing({
      file: 'queue/worker/signals.js',
      code: 'storedMs < untilMs',
      instead: 'storedMs < untilMs && group === undefined',
    }),
  },
  {
    name: 'cancel-not-signalled',
    breaks: 'a cancelled job runs on until its worker extends the lease',
    checker: 'job-stops',
    ...ofLimits,
    ...replacing({
      file: 'queue/removal.js',
      code: "stateOf(job).holder !== ''",
      instead: 'false',
    }),
  },
  {
    name: 'result-not-kept',
    breaks: 'the end of a job is stored without its result',
    checker: 'job-results',
    rule: 'Jobs',
    profile: 'queue-calm',
    ...replacing({
      file: 'queue/worker/lease.js',
      code: 'kept: { result, error,',
      instead: 'kept: { error,',
    }),
  },
];
