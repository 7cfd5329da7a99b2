import type { DeliberateBug } from './deliberate-bug.js';
import { replacing } from './seams.js';

const ofLocks = { rule: 'Locks', profile: 'locks' } as const;

/** Bugs in the client's locks. */
export const lockBugs: readonly DeliberateBug[] = [
  {
    name: 'permit-not-in-commit',
    breaks:
      "requireIn trusts the lease and adds no check of the permit's version, so a late commit is applied",
    checker: 'guarded-writes',
    ...ofLocks,
    ...replacing(
      { file: 'client/api/locks/held-lock.js', code: 'await own.has(name);', instead: '' },
      { file: 'client/api/locks/held-lock.js', code: '(await own.get(name)) === true', instead: 'true' },
    ),
  },
  {
    name: 'held-permit-replaced',
    breaks: 'a waiter replaces the entry of a holder as if it were a vacancy',
    checker: 'fencing',
    ...ofLocks,
    ...replacing({
      file: 'client/api/locks/claim.js',
      code: 'isVacancy(entry) ? entry.version : undefined',
      instead: 'entry?.version',
    }),
  },
  {
    name: 'one-permit-too-many',
    breaks: 'a caller also tries the permit after its last one',
    checker: 'fencing',
    ...ofLocks,
    ...replacing({
      file: 'client/api/locks/locks.js',
      code: '(first + index) % permits',
      instead: '(first + index) % (permits + 1)',
    }),
  },
  {
    name: 'token-wraps-around',
    breaks: 'a token keeps only the low bits of its timestamp, so a later holder may get a lower one',
    checker: 'fencing',
    ...ofLocks,
    ...replacing({
      file: 'client/api/locks/held-lock.js',
      code: 'this.token = claim.version.timestamp;',
      instead: 'this.token = claim.version.timestamp % 2 ** 24;',
    }),
  },
  {
    name: 'failed-call-keeps-its-turn',
    breaks: "a call that has failed stays at the head of its client's queue, so later calls wait for ever",
    checker: 'lock-turns',
    ...ofLocks,
    ...replacing({
      file: 'client/api/locks/locks.js',
      code: 'lock === undefined || permits > 1',
      instead: 'lock !== undefined && permits > 1',
    }),
  },
  {
    name: 'silent-waiter-not-passed',
    breaks: 'waiters leave a free permit to a dead or frozen one until its place has expired',
    checker: 'lock-turns',
    ...ofLocks,
    ...replacing({
      file: 'client/api/locks/waiter.js',
      code: 'oldest.freeAtMs + lockQueueGraceMs;',
      instead: 'Infinity;',
    }),
  },
  {
    name: 'label-of-another-holder',
    breaks: 'a watch of a lock shows each holder with the first label that it finds',
    checker: 'lock-labels',
    ...ofLocks,
    ...replacing({ file: 'client/api/locks/holders.js', code: 'other.value.equals(value)', instead: 'true' }),
  },
  {
    name: 'place-not-removed',
    breaks: 'a waiter leaves its place in the queue when its call ends',
    checker: 'lock-keys',
    ...ofLocks,
    ...replacing({ file: 'client/api/locks/locks.js', code: 'call.claims.add(waiter.place);', instead: '' }),
  },
];
