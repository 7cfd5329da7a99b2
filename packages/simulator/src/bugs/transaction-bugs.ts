import { KvError } from '@kv/errors';
import { physicalMs } from '@kv/hlc';
import { type Decisions, soundDecisions, type Update, type UpdateResult } from '@kv/replication';
import { isStatusKey, resolveIntent } from '@kv/storage';

import { keepingInstead } from './changed-records.js';
import type { DeliberateBug } from './deliberate-bug.js';
import { changed, deciding, keeping, storing } from './seams.js';

const { applyUpdate, waitsForIntent } = soundDecisions;

type Of<Kind extends Update['kind']> = Update & { readonly kind: Kind };
type State = UpdateResult['before'];

/** Replaces the function of one kind of step. */
export function applying<Kind extends Update['kind']>(
  kind: Kind,
  apply: (update: Of<Kind>, state: State, version: State['version']) => State | undefined,
): DeliberateBug['composition'] {
  return deciding({
    applyUpdate: (update, ...rest) =>
      update.kind === kind ? apply(update as Of<Kind>, ...rest) : applyUpdate(update, ...rest),
  });
}

/** Lets one kind of update go past an intent. */
function passing(kind: Update['kind']): DeliberateBug['composition'] {
  return deciding({
    waitsForIntent: (update, state) => update.kind !== kind && waitsForIntent(update, state),
  });
}

/** Changes how a coordinator runs one kind of step. */
export function running(kind: Update['kind'], run: Decisions['runStep']): DeliberateBug['composition'] {
  return deciding({
    runStep: (step, submit) => (step.update.kind === kind ? run(step, submit) : submit(step)),
  });
}

/** Hides some of the leftovers that a purge round finds. */
function sweeping(isSwept: (key: Uint8Array) => boolean): DeliberateBug['composition'] {
  return storing(({ purging }) => ({
    purging: changed(purging, {
      enter: async (floor) => {
        const round = await purging.enter(floor);
        return { ...round, leftovers: round.leftovers.filter(isSwept) };
      },
    }),
  }));
}

/** Answers the second step on a key with the result of the first, if the second is of this kind. */
function rememberingFirst(second: Update['kind']): DeliberateBug['composition'] {
  return () => {
    const results = new Map<string, UpdateResult>();
    const runStep: Decisions['runStep'] = async (step, submit) => {
      const { key, update } = step;
      const name = 'id' in update ? `${update.id.timestamp} ${key.join()}` : '';
      const result = (update.kind === second ? results.get(name) : undefined) ?? (await submit(step));
      if (update.kind === 'prepare' || update.kind === 'look') results.set(name, result);
      return result;
    };
    return { decisions: { runStep } };
  };
}

const never: State['version'] = { timestamp: 0 as State['version']['timestamp'], node: 0 };

/** The result of a step that a bug has skipped. */
export const unchanged: UpdateResult = {
  before: { value: undefined, version: never, expiresAtMs: 0 },
  after: undefined,
};

const races = { checker: 'serial-order', profile: 'transactions-races' } as const;
const rivals = { ...races, profile: 'transactions-rivals' } as const;

/** Bugs in transactions. Each removes one clause of the rules from *Intents* to *Leftovers*. */
export const transactionBugs: readonly DeliberateBug[] = [
  {
    name: 'renewal-drops-intent',
    breaks: 'a ballot that changes nothing writes the old entry alone, so half of a transaction is lost',
    rule: 'Intents',
    ...rivals,
    composition: keeping(
      keepingInstead((record) =>
        record.hasIntent && record.isRenewed ? resolveIntent(record, 'before') : record,
      ),
    ),
  },
  {
    name: 'id-is-the-version',
    breaks: "a committed entry gets its transaction's id as its version, so the versions of a key fall",
    rule: 'Intents',
    ...races,
    composition: applying('prepare', (update, state) => applyUpdate(update, state, update.id)),
  },
  {
    name: 'drop-gives-a-new-version',
    breaks: 'a transaction that fails leaves the old value under a new version',
    rule: 'Intents',
    ...races,
    composition: applying('settle', (update, state, version) => {
      const after = applyUpdate(update, state, version);
      return after === undefined || update.isCommitted ? after : { ...after, version };
    }),
  },
  {
    name: 'prepare-skips-check',
    breaks: 'a prepare overwrites an entry that the client never saw',
    rule: 'Prepare',
    ...races,
    checker: 'accounts',
    composition: applying('prepare', (update, ...rest) =>
      applyUpdate({ ...update, condition: undefined }, ...rest),
    ),
  },
  {
    name: 'no-confirmation',
    breaks: 'a transaction is decided although its intents never stood at one moment',
    rule: 'Confirm',
    ...rivals,
    composition: rememberingFirst('confirm'),
  },
  {
    name: 'no-second-look',
    breaks: 'two checks pass that never held together',
    rule: 'Confirm',
    checker: 'serial-order',
    profile: 'transactions-absence',
    composition: rememberingFirst('look'),
  },
  {
    name: 'absence-without-version',
    breaks: 'a key that was put and deleted between the two looks counts as unchanged',
    rule: 'Confirm',
    checker: 'serial-order',
    profile: 'transactions-absence',
    composition: running('look', async (step, submit) => {
      const { before, after } = await submit(step);
      return { before: before.value === undefined ? { ...before, version: never } : before, after };
    }),
  },
  {
    name: 'unknown-decision-drops-intents',
    breaks: 'a coordinator takes a decision whose outcome is unknown for one that failed',
    rule: 'Decide',
    checker: 'serial-order',
    profile: 'transactions-leftovers',
    composition: running('decide', (step, submit) =>
      submit(step).catch((cause: unknown) => {
        throw new KvError('unavailable', 'the decision has failed', { outcome: 'not-applied', cause });
      }),
    ),
  },
  {
    name: 'closed-status-is-open',
    breaks: 'a transaction commits after one of its intents was dropped',
    rule: 'Decide',
    ...rivals,
    composition: applying('decide', (update, state, version) =>
      applyUpdate(update, { ...state, version: never }, version),
    ),
  },
  {
    name: 'purged-status-is-open',
    breaks: 'a late coordinator commits after the tombstone of its status was purged',
    rule: 'Decide',
    ...races,
    composition: applying('decide', (update, state, version) =>
      applyUpdate(update, state.version.node === 0 ? { ...state, version: never } : state, version),
    ),
  },
  {
    name: 'settle-takes-any-intent',
    breaks: 'a late settle decides the intent of another transaction',
    rule: 'Settle',
    ...races,
    composition: applying('settle', (update, state, version) =>
      applyUpdate({ ...update, id: state.intent?.id ?? update.id }, state, version),
    ),
  },
  {
    name: 'status-deleted-early',
    breaks: 'a committed status is deleted before its keys are settled, so a waiting read drops an intent',
    rule: 'Settle',
    ...rivals,
    composition: running('settle', (step, submit) => {
      submit(step).catch(() => undefined);
      return Promise.resolve(unchanged);
    }),
  },
  {
    name: 'status-expires',
    breaks: 'a committed status expires while an intent is left',
    rule: 'Settle',
    ...rivals,
    composition: applying('decide', (update, state, version) => {
      const after = applyUpdate(update, state, version);
      return after && { ...after, expiresAtMs: physicalMs(version.timestamp) + 200 };
    }),
  },
  {
    name: 'read-passes-intent',
    breaks: 'a strong read misses a committed write',
    rule: 'Blocked keys',
    ...rivals,
    composition: passing('read'),
  },
  {
    name: 'look-passes-intent',
    breaks: 'a check passes although a committed write has replaced its entry',
    rule: 'Blocked keys',
    ...races,
    composition: passing('look'),
  },
  {
    name: 'update-passes-intent',
    breaks: 'a conditional write destroys a committed write',
    rule: 'Blocked keys',
    ...rivals,
    composition: passing('write'),
  },
  {
    name: 'prepare-replaces-intent',
    breaks: 'a prepare destroys the write of another transaction',
    rule: 'Blocked keys',
    ...races,
    composition: passing('prepare'),
  },
  {
    name: 'open-status-not-closed',
    breaks: 'an intent is dropped while its transaction can still commit',
    rule: 'Blocked keys',
    ...rivals,
    composition: applying('close', () => undefined),
  },
  {
    name: 'intents-not-swept',
    breaks: 'an intent on a key that nobody reads stays for ever',
    rule: 'Leftovers',
    checker: 'liveness',
    profile: 'transactions-leftovers',
    composition: sweeping(isStatusKey),
  },
  {
    name: 'statuses-not-swept',
    breaks: 'the status of a transaction whose coordinator died stays for ever',
    rule: 'Leftovers',
    checker: 'liveness',
    profile: 'transactions-leftovers',
    composition: sweeping((key) => !isStatusKey(key)),
  },
];
