/** The commands on whole databases. */
import { isKvError, type KeyRange } from '@kv/client';

import { choiceOf, syntaxError, type Words } from '../commands/arguments.js';
import { answer } from '../commands/step.js';
import { type Database, reservedRanges } from '../database.js';
import { answerWithinMs } from '../limits.js';
import { CommandError, refusal } from '../resp/errors.js';
import { ok } from '../resp/reply.js';
import { failureReply, partlyApplied } from '../store/failures.js';
import { filledRanges } from '../store/listing.js';
import type { Alone } from './command.js';
import type { Session } from './session.js';

const unreservedRanges = [...reservedRanges, undefined].map((reserved, index) => ({
  ...(index > 0 && { gte: reservedRanges[index - 1]!.behind }),
  ...(reserved && { lt: reserved.prefix }),
}));

export function dbsize(_: Words, session: Session): Alone {
  return async (turn) => {
    const size = await session.store.usage.sizeOf(session.scope.database, () => session.timeoutMsOf(turn));
    if (size === undefined) throw new CommandError('TRYAGAIN the keys are still being counted');
    return answer(size);
  };
}

export function flushdb(words: Words, session: Session): Alone {
  return flush(words, [session.scope.database], session);
}

export function flushall(words: Words, session: Session): Alone {
  return flush(words, session.shared.databases, session);
}

/** Deletes the keys that the user may read, one by one. It goes on for as long as that succeeds and the connection is open. */
function flush(words: Words, databases: readonly Database[], session: Session): Alone {
  if (words.length > 2) throw syntaxError();
  if (words.length === 2) choiceOf(words[1], ['sync', 'async']);
  if (databases.some(({ isShared }) => isShared) && !session.shared.allowsNonAtomic) {
    throw refusal(
      'database 0 has the keys of all applications of the cluster; start kv-redis with --key-prefix to keep them apart, or with --allow-non-atomic to delete them all',
    );
  }
  const ranges = databases.flatMap(({ isShared, prefix }): KeyRange<'binary'>[] =>
    isShared ? unreservedRanges : [{ prefix }],
  );
  return async (turn) => {
    const { store, signal } = session;
    const options = { consistency: 'linearizable', timeoutMs: answerWithinMs, signal } as const;
    const filled = await filledRanges(store.client, ranges, session.timeoutMsOf(turn));
    try {
      for (const range of filled) await store.client.clear({ ...range, ...options });
      return answer(ok);
    } catch (error) {
      if (isKvError(error)) return answer(partlyApplied(failureReply(error, { mayWrite: true })));
      throw error;
    } finally {
      store.usage.forget();
    }
  };
}
