import { incarnationOf, physicalMs, plusMs, type Timestamp } from '@kv/hlc';
import {
  createLocalReplica,
  type Decisions,
  type LocalReplicaPorts,
  soundDecisions,
  type Update,
} from '@kv/replication';
import { isStatusKey } from '@kv/storage';

import type { DeliberateBug } from './deliberate-bug.js';
import { hidingPromise } from './promise-bugs.js';
import { deciding, keeping, replacing } from './seams.js';
import { applying, running, unchanged } from './transaction-bugs.js';

const { applyUpdate, withoutPromises } = soundDecisions;

type Start = NonNullable<ReturnType<typeof withoutPromises>>;
type Composition = DeliberateBug['composition'];

/** Overrides decisions by ones that use the node's clock or engine. */
function decidingWith(decisions: (node: () => LocalReplicaPorts) => Partial<Decisions>): Composition {
  return () => {
    let node: LocalReplicaPorts;
    return { decisions: decisions(() => node), localReplica: (ports) => createLocalReplica((node = ports)) };
  };
}

/** Changes the stamp or the base with which one kind of step writes without promises. */
function starting(kind: Update['kind'], change: (start: Start, now: Timestamp) => Start): Composition {
  return decidingWith((node) => ({
    withoutPromises: (batch, own) => {
      const start = withoutPromises(batch, own);
      return start && batch[0]!.request.update.kind === kind ? change(start, node().hlc.now()) : start;
    },
  }));
}

function stampedAt({ stamp, base }: Start, timestamp: Timestamp): Start {
  return { stamp: { ...stamp, timestamp }, base };
}

/** Makes owners acknowledge a next stamp of these keys although they have promised a higher ballot. */
function countingPromised(isCounted: (key: Uint8Array) => boolean): Composition {
  return keeping(
    hidingPromise(({ record }) => incarnationOf(record.stamp.node) % 2 === 0 && isCounted(record.key)),
  );
}

const rivals = { rule: 'Next stamp', checker: 'serial-order', profile: 'transactions-rivals' } as const;

/**
 * Bugs in the shortcuts of a commit.
 * Each removes one clause of the rule *Next stamp*, or of the rules *Prepare*, *Decide* and *Settle*.
 */
export const commitBugs: readonly DeliberateBug[] = [
  {
    name: 'decision-takes-fresh-stamp',
    breaks: 'a decision overwrites a status that is closed',
    ...rivals,
    composition: starting('decide', stampedAt),
  },
  {
    name: 'settle-takes-fresh-stamp',
    breaks: 'a settle overwrites a put that has replaced the intent',
    ...rivals,
    composition: starting('settle', stampedAt),
  },
  {
    name: 'next-stamp-leaves-gap',
    breaks:
      'a settle takes a stamp a little above the intent, and overwrites what another member has written in between',
    ...rivals,
    composition: starting('settle', (start) => stampedAt(start, plusMs(start.stamp.timestamp, 50))),
  },
  {
    name: 'settle-trusts-own-copy',
    breaks: 'a stale copy passes for a settled key, so the status is deleted too early',
    ...rivals,
    composition: () => {
      const skipped = new WeakSet<Update>();
      const decisions: Partial<Decisions> = {
        withoutPromises: (batch, own) => {
          const { update } = batch[0]!.request;
          if (batch.length === 1 && update.kind === 'settle' && own?.hasIntent !== true) skipped.add(update);
          return withoutPromises(batch, own);
        },
        applyUpdate: (update, ...rest) => (skipped.has(update) ? undefined : applyUpdate(update, ...rest)),
      };
      return { decisions };
    },
  },
  {
    name: 'drop-takes-next-stamp',
    breaks: 'a member that finds the status deleted writes the old entry under the stamp of the new one',
    ...rivals,
    checker: 'stamps',
    composition: deciding({
      withoutPromises: (batch, own) =>
        withoutPromises(
          batch.map(({ request: { key, update } }) => ({
            request: { key, update: { ...update, isCommitted: true } },
          })),
          own,
        ),
    }),
  },
  {
    name: 'next-stamp-judges-expiry',
    breaks: 'one member settles an intent as a value, and a later one as a tombstone with the same stamp',
    ...rivals,
    checker: 'stamps',
    composition: starting('settle', ({ stamp, base }, now) => {
      const { id, after } = base.intent!;
      if (after.expiresAtMs === 0 || after.expiresAtMs > physicalMs(now)) return { stamp, base };
      return {
        stamp,
        base: { ...base, intent: { id, after: { ...after, value: undefined, expiresAtMs: 0 } } },
      };
    }),
  },
  {
    name: 'whole-batch-skips-promises',
    breaks: 'an update in the batch of a settle runs on a copy that no quorum has confirmed',
    ...rivals,
    composition: deciding({
      settlesAlone: () => false,
      withoutPromises: (batch, own) => withoutPromises(batch.slice(0, 1), own),
    }),
  },
  {
    name: 'decision-counts-promised',
    breaks: 'a commit is acknowledged although a higher ballot closes its status',
    ...rivals,
    composition: countingPromised(isStatusKey),
  },
  {
    name: 'settle-counts-promised',
    breaks: 'a status is deleted although a higher ballot has written one of its intents again',
    ...rivals,
    composition: countingPromised((key) => !isStatusKey(key)),
  },
  {
    name: 'decision-is-no-try',
    breaks:
      'a coordinator forgets the decision that it has sent, and drops the intents of a committed transaction',
    ...rivals,
    // A decision takes the next stamp, whose `node` is even.
    ...replacing({
      file: 'replication/coordinator/updates/update-batch.js',
      code: 'this.#tries.add(run);',
      instead: 'if (ballot.node % 2 === 1) this.#tries.add(run);',
    }),
  },
  {
    name: 'own-copy-refuses-commit',
    breaks: "the coordinator's stale copy takes the place of a look, and fails a check that holds",
    ...rivals,
    rule: 'Prepare',
    composition: decidingWith((node) => ({
      runStep: async (step, submit) => {
        const own = step.update.kind === 'look' ? node().engine.get(step.key)?.record : undefined;
        return own === undefined || own.hasIntent || own.tombstone
          ? submit(step)
          : { before: own, after: undefined };
      },
    })),
  },
  {
    name: 'close-takes-ballot-as-version',
    breaks: 'a commit whose status was closed just before its decision ends unknown',
    ...rivals,
    rule: 'Decide',
    checker: 'available',
    composition: applying('close', (update, state, version) => {
      const after = applyUpdate(update, state, version);
      return after && { ...after, version };
    }),
  },
  {
    name: 'failed-settle-counts',
    breaks: 'a status is deleted although no quorum has acknowledged one of its settles',
    ...rivals,
    rule: 'Settle',
    composition: running('settle', (step, submit) => submit(step).catch(() => unchanged)),
  },
];
