import type { DeliberateBug } from './deliberate-bug.js';
import { skipping } from './changed-records.js';
import { keeping, type Replacement, replacing } from './seams.js';

/** Two checkers catch this bug: one write exists in several versions, and none knows what came before it. */
const versionsAnew = replacing({
  file: 'replication/coordinator/writes/write.js',
  code: 'this.#execute(this.version);',
  instead: 'this.#issue(undefined);',
});

export const noUpperBound: readonly Replacement[] = [
  {
    file: 'replication/coordinator/context.js',
    code: 'notAfter: upperBound',
    instead: 'notAfter: undefined',
  },
  {
    file: 'replication/coordinator/updates/timestamps.js',
    code: 'bound < ballot.timestamp',
    instead: 'false',
  },
];

/** Bugs in retries, tickets and their bounds. */
export const retryBugs: readonly DeliberateBug[] = [
  {
    name: 'upper-bound-ignored',
    breaks: 'an abandoned attempt gets a timestamp long after its client has moved on',
    rule: 'Bounds',
    checker: 'later-wins',
    profile: 'impatient',
    ...replacing(...noUpperBound),
  },
  {
    name: 'lower-bound-ignored',
    breaks: 'the timestamp of a retry is not above those of the attempts before it',
    rule: 'Bounds',
    checker: 'later-wins',
    profile: 'impatient',
    ...replacing({
      file: 'replication/coordinator/context.js',
      code: 'timestamps.issue({ above,',
      instead: 'timestamps.issue({ above: met,',
    }),
  },
  {
    name: 'known-id-is-ack',
    breaks: 'a replica that knows the operation acknowledges it, whatever version it was',
    rule: 'Tickets',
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
    rule: 'Tickets',
    checker: 'once',
    profile: 'tickets',
    ...versionsAnew,
  },
  {
    name: 'linearizable-is-quorum',
    breaks: 'a write at LINEARIZABLE is carried out as one at QUORUM',
    rule: 'Tickets',
    checker: 'linearizable',
    profile: 'tickets',
    ...versionsAnew,
  },
  {
    name: 'reserved-below-what-was-seen',
    breaks: 'a version is reserved without regard to what a quorum showed',
    rule: 'Tickets',
    checker: 'later-wins',
    profile: 'tickets',
    ...replacing(
      {
        file: 'replication/coordinator/writes/ticket-query.js',
        code: 'this.#issue(read.version?.timestamp)',
        instead: 'this.#issue(undefined)',
      },
      {
        file: 'replication/coordinator/local-operations.js',
        code: 'request, highestTold(answer))',
        instead: 'request, undefined)',
      },
    ),
  },
];
