import type { DeliberateBug } from './deliberate-bug.js';
import { replacing } from './seams.js';

const round = 'replication/coordinator/atomic-reads/read-round.js';
const columns = 'replication/coordinator/atomic-reads/quorum-columns.js';

const racing = { rule: 'Single round', checker: 'serial-order', profile: 'atomic-reads-races' } as const;
const drawn = { rule: 'Atomic reads', checker: 'serial-order', profile: 'atomic-reads' } as const;

/** Each bug removes one clause of the rules *Atomic reads*, *Single round* and *Large reads*. */
export const atomicReadBugs: readonly DeliberateBug[] = [
  {
    name: 'single-round-looks-once',
    breaks: 'an atomic read misses that an own copy has changed before the other owner answered',
    ...racing,
    ...replacing({ file: round, code: 'this.sightings.every(isUnchanged)', instead: 'true' }),
  },
  {
    name: 'single-round-ignores-promise',
    breaks: 'an atomic read misses a commit that has only its promise at the reader',
    ...racing,
    ...replacing({ file: round, code: 'peekPromise(key)', instead: 'undefined' }),
  },
  {
    name: 'single-round-asks-other-first',
    breaks: 'an atomic read looks at the own copies only when the other owner has answered',
    ...racing,
    ...replacing({
      file: columns,
      code: 'for (const member of asked)',
      instead: `asked.slice(1).forEach(ask);
        while (silent.size > 1 && clock.monotonicMs() < beganAtMs + 50) await new Promise((done) => timers.after(0.1, done));
        for (const member of asked.slice(0, 1))`,
    }),
  },
  {
    name: 'single-round-takes-newer',
    breaks: 'an atomic read returns a record that only its own copy has',
    ...racing,
    ...replacing({
      file: columns,
      code: '!shows(column, index, record)',
      instead:
        '!shows(column, index, record) && !(record && isAbove(record.stamp, heldBy(column.answers.answerAt(column.first + index))))',
    }),
  },
  {
    name: 'atomic-read-compares-nothing',
    breaks: 'an atomic read returns its first round although the second differs',
    ...drawn,
    ...replacing({
      file: 'replication/coordinator/atomic-reads/atomic-read.js',
      code: 'before && haveSameVersions(before, now)',
      instead: 'before',
    }),
  },
  {
    name: 'atomic-read-passes-intent',
    breaks: 'an atomic read returns the old entry of a key that has an intent',
    ...drawn,
    ...replacing(
      { file: columns, code: 'record.hasIntent || isDisputed', instead: 'isDisputed' },
      {
        file: round,
        code: 'import { askQuorum',
        instead: "import { resolveIntent } from '@kv/storage';\nimport { askQuorum",
      },
      {
        file: round,
        code: '#ofRecord(index, record, columns, replicaSet)',
        instead:
          "#ofRecord(index, record.hasIntent ? resolveIntent(record, 'before') : record, columns, replicaSet)",
      },
      {
        file: round,
        code: 'return copy !== undefined &&',
        instead: 'return copy?.hasIntent || copy !== undefined &&',
      },
    ),
  },
  {
    name: 'large-read-makes-one-pass',
    breaks: 'an atomic read returns its parts as they were at different instants',
    ...drawn,
    rule: 'Large reads',
    ...replacing({
      file: 'client/api/atomic-reads/read-in-parts.js',
      code: 'await this.#settle();',
      instead: ';',
    }),
  },
];
