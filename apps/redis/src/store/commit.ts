import { setImmediate } from 'node:timers/promises';

import type { Transaction } from '@kv/client';

import { runStepOn } from '../commands/joint.js';
import { type Entries, hints, nameOf } from '../commands/step.js';
import type { Client, Clock } from '../ports.js';
import { bulk } from '../resp/reply.js';
import { bytesOf, type Entry } from '../values/value.js';
import { type Answers, type Apply, draftOf } from './draft.js';
import { type Job, timeoutMsOfAll } from './job.js';

type Tx = Transaction<'binary', 'binary'>;

/**
 * Runs jobs on several keys as one transaction of the store, which runs them again after a conflict. A job that is missing from the result
 * has had no effect, and must go into a later batch.
 *
 * @throws KvError
 */
export function commit(jobs: readonly Job[], client: Client, clock: Clock): Promise<Answers> {
  const act = async (tx: Tx): Promise<Answers> => {
    const before = await read(jobs, tx);
    const draft = draftOf(jobs, before, apply, clock);
    // A script has asked for more keys. The transaction remembers those that it has read.
    const needsMore = ({ isHeld, uses }: Job): boolean =>
      !isHeld && uses.some(({ key }) => !before.has(nameOf(key)));
    if (draft.jobs.length === 0 && jobs.some(needsMore)) return act(tx);
    // A job that found no time must wait for the next turn of the event loop, also if it has read nothing.
    if (draft.jobs.length === 0) await setImmediate();
    for (const [name, entry] of draft.state) write(tx, bulk(name), before.get(name), entry);
    return draft;
  };
  return client.transaction(act, { timeoutMs: timeoutMsOfAll(jobs, clock.monotonicMs()) });
}

/** Stands for the entry of a key that is only overwritten. Such a key is not read, so it causes no conflict and needs no right to read. */
const unread: Entry = { value: new Uint8Array(0), expiresAtMs: -1 };

async function read(jobs: readonly Job[], tx: Tx): Promise<Entries> {
  const uses = jobs.flatMap((job) => job.uses);
  const entries: Entries = new Map(uses.map(({ key }) => [nameOf(key), unread]));
  const needed = new Set(uses.filter(({ hint }) => hint !== hints.overwrites).map(({ key }) => nameOf(key)));
  await Promise.all([...needed].map(async (name) => entries.set(name, await tx.getEntry(bulk(name)))));
  return entries;
}

/** A job sees only its own keys, so a script cannot use an undeclared key without waiting for its turn. */
const apply: Apply<Entries> = ({ step, uses }, before, nowMs) => {
  const own: Entries = new Map(uses.map(({ key }) => [nameOf(key), before.get(nameOf(key))]));
  const reply = runStepOn(own, step, nowMs);
  const deletes = [...own].some(([name, entry]) => entry === undefined && before.get(name) !== undefined);
  return { reply, state: new Map([...before, ...own]), deletes };
};

function write(tx: Tx, key: Buffer, before: Entry | undefined, after: Entry | undefined): void {
  if (after === before) return;
  if (after === undefined) {
    tx.delete(key);
    return;
  }
  const { value, expiresAtMs } = after;
  const keepsExpiry = before !== undefined && expiresAtMs === before.expiresAtMs;
  tx.put(key, bytesOf(value), keepsExpiry ? { keepTtl: true } : { expiresAtMs });
}
