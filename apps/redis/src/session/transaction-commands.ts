import type { Words } from '../commands/arguments.js';
import { answer, hints, type Plan } from '../commands/step.js';
import { CommandError, replyTo } from '../resp/errors.js';
import { nullArray, ok, type Reply } from '../resp/reply.js';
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

/** Joins the commands of a transaction into one plan, whose reply is the array of their replies. */
function joinPlans(plans: readonly Plan[]): Plan {
  const combine = (replies: readonly Reply[]): Reply => {
    let end = 0;
    return plans.map((plan) => plan.combine(replies.slice(end, (end += plan.steps.length))));
  };
  return { steps: plans.flatMap((plan) => plan.steps), combine, positions: positionsOf(plans) };
}

/** This many commands at the end of a transaction always keep their order, because that is where an unlock would be. */
const orderedCommands = 16;

/**
 * Returns the position of each step. Consecutive deletes share one position, as the keys of one DEL do, because caches clear themselves
 * with thousands of deletes in a row.
 */
function positionsOf(plans: readonly Plan[]): number[] {
  const isDelete = (plan: Plan | undefined): boolean => plan?.steps[0]?.hint === hints.deletes;
  let position = 0;
  return plans.flatMap((plan, index) => {
    const joinsPrevious =
      isDelete(plan) && isDelete(plans[index - 1]) && index < plans.length - orderedCommands;
    if (!joinsPrevious) position += 1;
    return plan.steps.map(() => position);
  });
}
