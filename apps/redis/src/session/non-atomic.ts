import { isKvError } from '@kv/client';

import { keywordOf, syntaxError, type Words } from '../commands/arguments.js';
import { mset } from '../commands/set.js';
import { answer, isOneKey, type Plan } from '../commands/step.js';
import { CommandError } from '../resp/errors.js';
import { ok } from '../resp/reply.js';
import { failureReply, partlyApplied } from '../store/failures.js';
import type { Alone } from './command.js';
import type { Session } from './session.js';

// Redis runs the commands in this file atomically, which the store cannot do. So the operator must permit them with --allow-non-atomic.

export function refuseSeveralKeys(what: string, keys: readonly Buffer[], { shared }: Session): void {
  if (shared.allowsNonAtomic || isOneKey(keys)) return;
  throw new CommandError(
    `CROSSSLOT ${what} has several keys, and only one key can be changed atomically; start kv-redis with --allow-non-atomic to run it key by key`,
  );
}

export function msetIfAllowed(words: Words, session: Session): Plan {
  const plan = mset(words);
  const keys = plan.steps.map(({ key }) => key);
  refuseSeveralKeys('this MSET', keys, session);
  return plan;
}

export function flushdb(words: Words, session: Session): Alone {
  if (words.length > 2 || !['sync', 'async'].includes(words.length === 2 ? keywordOf(words[1]) : 'sync')) {
    throw syntaxError();
  }
  if (!session.shared.allowsNonAtomic) {
    throw new CommandError(
      'ERR FLUSHDB deletes key by key, which is not atomic; start kv-redis with --allow-non-atomic to permit it',
    );
  }
  return async (turn) => {
    const signal = AbortSignal.timeout(session.timeoutMsOf(turn));
    try {
      await session.store.client.clear({ consistency: 'linearizable', signal });
      return answer(ok);
    } catch (error) {
      if (isKvError(error)) return answer(partlyApplied(failureReply(error, { mayWrite: true })));
      if (error !== signal.reason) throw error;
      return answer({ error: 'UNKNOWN FLUSHDB has not deleted all keys in its time; send it again' });
    }
  };
}
