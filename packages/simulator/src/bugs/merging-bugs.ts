import type { DeliberateBug } from './deliberate-bug.js';
import { type Replacement, replacing } from './seams.js';

const merged = { rule: 'Merged commits', checker: 'serial-order', profile: 'transactions-merged' } as const;

function inMergedCommit(code: string, instead: string): Replacement {
  return { file: 'replication/coordinator/merging/merged-commit.js', code, instead };
}

/** This code takes the bases of some keys from the own copies, so that a bug can put off the round that would show them. */
function guessingBases(keys: string): string {
  return `${keys}.forEach((key) => {
    const { value, version, expiresAtMs, tombstone } = key.own ?? { tombstone: true, version: { timestamp: 0, node: 0 } };
    key.base = tombstone ? tombstoneOf(version) : { value, version, expiresAtMs };
  })`;
}

const promises = 'this.#promise(promised)';
const intents = 'this.#prepare(promised, changed)';
const secondLooks = '...checked.map((key) => this.#lookAgain(key))';

/** This code asks for the promises of some keys where a play can hold it up. */
function promisingLate(keys: string): string {
  return `await this.#asStep(${keys}[0], { kind: 'prepare', id }, () => this.#promise(${keys}))`;
}

/** Bugs in merged commits and merged steps. Each removes one clause of these two rules. */
export const mergingBugs: readonly DeliberateBug[] = [
  {
    name: 'merged-intent-counts-newer',
    breaks: 'a merged commit builds on an entry that a put had replaced before its moment',
    ...merged,
    ...replacing(inMergedCommit(', isClean)', ', tellsVersion)')),
  },
  {
    name: 'merged-intent-before-promises',
    breaks: 'a put replaces one intent of a merged commit while another key can still be read',
    ...merged,
    ...replacing(
      inMergedCommit(promises, guessingBases('promised')),
      inMergedCommit(
        intents,
        `(async () => { for (const key of promised) { ${promisingLate('[key]')}; await this.#prepare([key], []); } })()`,
      ),
    ),
  },
  {
    name: 'merged-commit-looks-once',
    breaks: 'two checks of a merged commit pass that never held together',
    ...merged,
    ...replacing(inMergedCommit(secondLooks, '')),
  },
  {
    name: 'merged-second-look-early',
    breaks: 'a checked key is replaced after its second look, while a written key can still be read',
    ...merged,
    ...replacing(
      inMergedCommit(promises, guessingBases('promised')),
      inMergedCommit(
        intents,
        `(async () => { ${promisingLate('promised')}; await this.#prepare(promised, []); })()`,
      ),
    ),
  },
  {
    name: 'merged-first-look-late',
    breaks: 'a put replaces an intent before the check of another key has begun to hold',
    ...merged,
    ...replacing(
      inMergedCommit('Promise.all(looked.map((key) => this.#lookFirst(key)))', guessingBases('looked')),
      inMergedCommit(
        secondLooks,
        `...checked.map(async (key) => {
          const guess = key.base;
          await this.#lookFirst(key);
          if (guess.value === undefined && key.base.value === undefined) await this.#lookAgain(key);
          else if (!isSameEntry(guess, key.base)) this.#failed.add(key);
        })`,
      ),
    ),
  },
  {
    name: 'merged-checks-see-base',
    breaks: 'a check passes although an earlier commit of the same merged commit has replaced the entry',
    ...merged,
    ...replacing(
      {
        file: 'replication/coordinator/merging/merge-plan.js',
        code: '!holds(condition, state)',
        instead: '!holds(condition, keys[index].base)',
      },
      {
        file: 'replication/coordinator/merging/merge-plan.js',
        code: 'likelyWrite !== undefined',
        instead: 'false',
      },
    ),
  },
  {
    name: 'merged-commit-outlives-caller',
    breaks: 'a merged commit applies the writes of a caller that was told "not applied"',
    ...merged,
    ...replacing(inMergedCommit('writers.every(', 'writers.some(')),
  },
  {
    name: 'merged-refusal-before-decision',
    breaks: 'a check fails by the write of an earlier commit, which is then dropped',
    ...merged,
    ...replacing(
      inMergedCommit(
        'this.#abandoned = changed;\n        // This',
        `for (const part of plan.parts) if (part.outcome.kind === 'refused') answer(part);
        this.#abandoned = changed; // This`,
      ),
    ),
  },
  {
    name: 'refusal-entry-has-old-value',
    breaks:
      'a refusal pairs the new version of a key with its old value, so the next attempt loses an update',
    ...merged,
    rule: 'Refusal entries',
    profile: 'transactions-calm',
    ...replacing({
      file: 'replication/coordinator/merging/refusal-entries.js',
      code: '({ key, state }) => ({ key, entry: state })',
      instead: '({ key, state, base }) => ({ key, entry: { ...state, value: base.value } })',
    }),
  },
  {
    name: 'merged-confirm-trusts-own-copy',
    breaks: 'a transaction is decided although a put has replaced one of its intents on the other owners',
    ...merged,
    rule: 'Merged steps',
    ...replacing({
      file: 'replication/coordinator/merging/merged-steps.js',
      code: 'await rounds.confirm(intents)',
      instead: 'intents.map(() => true)',
    }),
  },
];
