import { soundDecisions, type Update } from '@kv/replication';

import type { DeliberateBug } from './deliberate-bug.js';
import { deciding } from './seams.js';

const { applyUpdate, receiptsOf } = soundDecisions;

type Increment = Update & { readonly kind: 'write' | 'prepare' };
type Rest = Parameters<typeof applyUpdate> extends [unknown, ...infer Others] ? Others : never;

/** Replaces the function of a commit's increment, on the merged path and on the unmerged one. */
function incrementing(
  apply: (update: Increment, ...rest: Rest) => ReturnType<typeof applyUpdate>,
): DeliberateBug['composition'] {
  return deciding({
    applyUpdate: (update, ...rest) =>
      (update.kind === 'write' || update.kind === 'prepare') && update.isIncrement === true
        ? apply(update, ...rest)
        : applyUpdate(update, ...rest),
  });
}

const calm = { rule: 'Commit increments', checker: 'serial-order', profile: 'transactions-calm' } as const;

/** Bugs in the increments of commits. */
export const incrementBugs: readonly DeliberateBug[] = [
  {
    name: 'increment-is-a-put',
    breaks: 'a member takes the amount of an increment for the new value, so earlier increments are lost',
    ...calm,
    composition: incrementing((update, ...rest) => applyUpdate({ ...update, isIncrement: false }, ...rest)),
  },
  {
    name: 'bad-increment-is-skipped',
    breaks: 'an increment that overflows adds nothing, and the other writes of its commit are applied',
    ...calm,
    composition: incrementing((update, ...rest) => {
      try {
        return applyUpdate(update, ...rest);
      } catch {
        return applyUpdate({ ...update, value: Buffer.from('0') }, ...rest);
      }
    }),
  },
  {
    name: 'receipt-has-the-old-sum',
    breaks:
      'the receipt of an increment has the value before it, so a commit whose answer was lost returns a wrong sum',
    ...calm,
    profile: 'outcomes',
    composition: deciding({
      receiptsOf: (changes) =>
        receiptsOf(
          changes.map((change) => {
            const isOfCommit = change.caller.request.update.kind !== 'increment';
            return isOfCommit && change.before.value !== undefined
              ? { ...change, after: change.before }
              : change;
          }),
        ),
    }),
  },
];
