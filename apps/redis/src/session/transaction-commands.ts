import { compareVersions, type Version } from '@kv/client';

import { keyOf, type Words } from '../commands/arguments.js';
import { answer, type Entry, hints, isOneKey, type Plan } from '../commands/step.js';
import { joinPlans } from '../commands/join-plans.js';
import { pipelinedKeysMax } from '../limits.js';
import { CommandError, replyTo } from '../resp/errors.js';
import { nullArray, ok } from '../resp/reply.js';
import type { Turn } from '../store/job.js';
import type { Action, Alone } from './command.js';
import { refuseSeveralKeys } from './non-atomic.js';
import type { Session } from './session.js';
import type { Watched } from './transaction.js';

export function multi(_: Words, { transaction }: Session): Plan {
  if (transaction.isOpen) throw new CommandError('ERR MULTI calls can not be nested');
  transaction.open();
  return answer(ok);
}

export function discard(_: Words, { transaction }: Session): Plan {
  if (!transaction.isOpen) throw new CommandError('ERR DISCARD without MULTI');
  transaction.take();
  return answer(ok);
}

export function watch(words: Words, session: Session): Alone {
  const { transaction } = session;
  if (transaction.isOpen) throw new CommandError('ERR WATCH inside MULTI is not allowed');
  return async (turn) => {
    try {
      const keys = words.slice(1).map(keyOf);
      const versions = await versionsOf(keys, session, turn);
      keys.forEach((key, index) => transaction.watch({ key, version: versions[index] }));
      return answer(ok);
    } catch (error) {
      // A client that pipelines has sent its EXEC already, and counts on the watch.
      transaction.loseWatch();
      throw error;
    }
  };
}

export function unwatch(_: Words, { transaction }: Session): Plan {
  transaction.take();
  return answer(ok);
}

export function exec(_: Words, session: Session): Action {
  if (!session.transaction.isOpen) throw new CommandError('ERR EXEC without MULTI');
  const { commands, watched, isSpoilt, hasLostWatch } = session.transaction.take();
  if (isSpoilt) throw new CommandError('EXECABORT Transaction discarded because of previous errors.');
  if (hasLostWatch) return answer(nullArray);
  const plan = joinPlans(commands.map(planOrError));
  const keys = [...plan.steps, ...watched].map(({ key }) => key);
  refuseSeveralKeys('this transaction', keys, session);
  if (watched.length === 0) return plan;
  if (plan.steps.length === 1 && isOneKey(keys)) return guarded(plan, watched[0]!);
  // With several keys, a change between this check and the writes goes unnoticed.
  return async (turn) => {
    const versions = await versionsOf(keys.slice(plan.steps.length), session, turn);
    return watched.every(({ version }, index) => isSame(version, versions[index])) ? plan : answer(nullArray);
  };
}

/** As in Redis, a command with wrong arguments gets its error while the others run. CROSSSLOT and TRYAGAIN fail the whole transaction. */
function planOrError(command: () => Plan): Plan {
  try {
    return command();
  } catch (error) {
    const reply = replyTo(error);
    if (/^(CROSSSLOT|TRYAGAIN) /.test(reply.error)) throw error;
    return answer(reply);
  }
}

function guarded({ steps, combine }: Plan, watched: Watched): Plan {
  const step = steps[0]!;
  return {
    steps: [
      {
        key: step.key,
        // Even a step that only overwrites has to look at the entry now.
        hint: step.hint === hints.reads ? hints.reads : hints.changes,
        apply: (entry, nowMs) =>
          isUnchanged(watched, entry) ? step.apply(entry, nowMs) : { reply: nullArray, entry },
      },
    ],
    combine: (replies) => (replies[0] === nullArray ? nullArray : combine(replies)),
  };
}

/** An entry without a version has just been written by another command of the same batch. */
function isUnchanged({ version }: Watched, entry: Entry | undefined): boolean {
  return entry === undefined
    ? version === undefined
    : version !== undefined && isSame(version, entry.version);
}

function isSame(one: Version | undefined, other: Version | undefined): boolean {
  return one === undefined || other === undefined ? one === other : compareVersions(one, other) === 0;
}

/** Reads the versions in batches and drops the values, because thousands of values might not fit into memory. */
async function versionsOf(
  keys: readonly Buffer[],
  session: Session,
  turn: Turn,
): Promise<(Version | undefined)[]> {
  await session.admit(turn);
  const versions = [];
  for (let at = 0; at < keys.length; at += pipelinedKeysMax) {
    const options = { timeoutMs: session.timeoutMsOf(turn) };
    const read = async (key: Buffer) => (await session.store.client.getEntry(key, options))?.version;
    versions.push(...(await Promise.all(keys.slice(at, at + pipelinedKeysMax).map(read))));
  }
  return versions;
}
