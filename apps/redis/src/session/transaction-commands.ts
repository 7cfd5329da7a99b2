import type { Words } from '../commands/arguments.js';
import { joinPlans } from '../commands/join-plans.js';
import { answer, type Plan } from '../commands/step.js';
import { CommandError, replyTo } from '../resp/errors.js';
import { nullArray, ok } from '../resp/reply.js';
import { atomically } from './atomic.js';
import type { Action, Alone } from './command.js';
import type { Session } from './session.js';
import { versionsOf } from './watches.js';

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
      const keys = words.slice(1).map((word) => session.scope.database.keyOf(word));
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
  return atomically(joinPlans(commands.map(planOrError)), watched, session);
}

/** As in Redis, a command with wrong arguments gets its error while the others run. TRYAGAIN fails the whole transaction. */
function planOrError(command: () => Plan): Plan {
  try {
    return command();
  } catch (error) {
    const reply = replyTo(error);
    if (reply.error.startsWith('TRYAGAIN ')) throw error;
    return answer(reply);
  }
}
