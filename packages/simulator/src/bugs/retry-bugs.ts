import type { DeliberateBug } from './deliberate-bug.js';
import { skipping } from './changed-records.js';
import { deciding, keeping } from './seams.js';

/** Two checkers catch this bug: one write exists in several versions, and none knows what came before it. */
const versionsAnew = deciding({ keepsReserved: () => false });

/** Bugs in retries, tickets and their bounds. */
export const retryBugs: readonly DeliberateBug[] = [
  {
    name: 'upper-bound-ignored',
    breaks: 'an abandoned attempt gets a timestamp long after its client has moved on',
    rule: '11',
    checker: 'later-wins',
    profile: 'impatient',
    composition: deciding({ upperBound: () => undefined }),
  },
  {
    name: 'lower-bound-ignored',
    breaks: 'the timestamp of a retry is not above those of the attempts before it',
    rule: '11',
    checker: 'later-wins',
    profile: 'impatient',
    composition: deciding({ lowerBound: () => undefined }),
  },
  {
    name: 'known-id-is-ack',
    breaks: 'a replica that knows the operation acknowledges it, whatever version it was',
    rule: '10',
    checker: 'durable',
    composition: keeping(
      skipping(({ operationId }, held) => {
        const heldId = held?.operationId;
        return operationId !== undefined && heldId !== undefined && Buffer.compare(operationId, heldId) === 0;
      }),
    ),
  },
  {
    name: 'reserved-version-replaced',
    breaks: 'a write that brings a ticket gets a new one each time it comes',
    rule: '10',
    checker: 'once',
    profile: 'tickets',
    composition: versionsAnew,
  },
  {
    name: 'linearizable-is-quorum',
    breaks: 'a write at LINEARIZABLE is carried out as one at QUORUM',
    rule: '10',
    checker: 'linearizable',
    profile: 'tickets',
    composition: versionsAnew,
  },
  {
    name: 'reserved-below-what-was-seen',
    breaks: 'a version is reserved without regard to what a quorum showed',
    rule: '10',
    checker: 'later-wins',
    profile: 'tickets',
    composition: deciding({ reservesAbove: () => undefined }),
  },
];
