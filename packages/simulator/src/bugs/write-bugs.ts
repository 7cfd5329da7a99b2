import type { DeliberateBug } from './deliberate-bug.js';
import { skipping } from './changed-records.js';
import { noUpperBound } from './retry-bugs.js';
import { deciding, keeping, replacing } from './seams.js';

/** This is the most drift that the clocks' options allow. */
const anHourMs = 3_600_000;

/** Bugs in the coordination of writes. */
export const writeBugs: readonly DeliberateBug[] = [
  {
    name: 'no-second-round',
    breaks: 'a write that meets a newer version is acknowledged under its first, losing timestamp',
    rule: 'Second round',
    checker: 'later-wins',
    profile: 'hot-key',
    composition: deciding({
      writeVerdict: ({ required, told, outstanding }) =>
        told >= required ? 'acknowledged' : outstanding === 0 ? 'no-quorum' : 'wait',
    }),
  },
  {
    name: 'unlimited-rounds',
    breaks: 'a write gets another timestamp as long as it meets anything newer: on a hot key it never ends',
    rule: 'Second round',
    checker: 'rounds',
    profile: 'hot-key',
    composition: deciding({
      writeVerdict: ({ required, clean, told, outstanding, isOverdue }) => {
        if (clean >= required) return 'acknowledged';
        if (told >= required && (clean + outstanding < required || isOverdue)) return 'next-round';
        return outstanding === 0 ? 'no-quorum' : 'wait';
      },
    }),
  },
  {
    name: 'late-ack-counted',
    breaks: 'late clean replies to the first timestamp acknowledge the second',
    rule: 'Last round',
    checker: 'durable',
    profile: 'hot-key',
    ...replacing({
      file: 'replication/quorum/write-core.js',
      code: 'answered === this.#round',
      instead: 'true',
    }),
  },
  {
    name: 'quorum-minus-one',
    breaks: 'a write is acknowledged by one replica fewer than its level asks for',
    rule: 'Acknowledgement',
    checker: 'durable',
    composition: deciding({
      writeVerdict: ({ round, required, clean, told, outstanding, isOverdue }) => {
        const enough = Math.max(1, required - 1);
        if ((round > 1 ? told : clean) >= enough) return 'acknowledged';
        const isDecided = clean + outstanding < enough || isOverdue;
        if (round === 1 && told >= enough && isDecided) return 'next-round';
        return outstanding === 0 ? 'no-quorum' : 'wait';
      },
    }),
  },
  {
    name: 'newer-is-stored-alone',
    breaks: 'an owner tells a client that it stored a write although it holds a newer version',
    rule: 'Two-owner writes',
    checker: 'later-wins',
    profile: 'hot-key',
    composition: deciding({ countsForClient: ({ kind }) => kind === 'newer' || kind === 'stored' }),
  },
  {
    name: 'reserved-for-everybody',
    breaks: 'a node reserves the same version again and again, for writes that clients send to two owners',
    rule: 'Two-owner writes',
    checker: 'no-phantom',
    profile: 'hot-key',
    ...replacing({
      file: 'replication/coordinator/context.js',
      code: 'return versionOf(context, issued.timestamp);',
      instead: 'return (context.timestamps.kept ??= versionOf(context, issued.timestamp));',
    }),
  },
  {
    name: 'second-round-after-the-end',
    breaks: 'a write goes on, with another timestamp, when its deadline is past or its client gone',
    rule: 'Giving up',
    checker: 'later-wins',
    profile: 'impatient',
    ...replacing(
      {
        file: 'replication/quorum/write-core.js',
        code: 'return this.#fail(input.kind);',
        instead: 'return nothing;',
      },
      {
        file: 'replication/coordinator/writes/write.js',
        code: 'isTooLate = this.isLate()',
        instead: 'isTooLate = false',
      },
      ...noUpperBound,
    ),
  },
  {
    name: 'own-timestamp-unchecked',
    breaks: 'a coordinator whose clock jumped uses its timestamps all the same',
    rule: 'Clocks',
    checker: 'drift',
    profile: 'clocks',
    composition: () => ({ decisions: { usesOwnTimestamp: () => true }, maxDriftMs: anHourMs }),
  },
  {
    name: 'drifted-timestamp-merged',
    breaks: 'a replica accepts timestamps that are far ahead, and passes them on',
    rule: 'Excess drift',
    checker: 'drift',
    profile: 'clocks',
    composition: () => ({ maxDriftMs: anHourMs }),
  },
  {
    name: 'absent-delete-skipped',
    breaks: 'a delete of a key that a replica does not hold writes nothing there',
    rule: 'Tombstones',
    checker: 'durable',
    profile: 'deletes',
    composition: keeping(skipping(({ tombstone }, held) => tombstone && held === undefined)),
  },
  {
    name: 'partial-is-not-applied',
    breaks: 'a write that only some replicas stored is reported as not applied',
    rule: 'Outcomes',
    checker: 'honest-outcome',
    composition: deciding({ leftNoTrace: () => true }),
  },
  {
    name: 'previous-from-own-record',
    breaks: 'a write reports as its previous value what its own first attempt wrote',
    rule: 'Previous value',
    checker: 'previous',
    profile: 'hot-key',
    ...replacing({
      file: 'replication/quorum/previous-record.js',
      code: '!this.#isOurs(record)',
      instead: 'true',
    }),
  },
];
