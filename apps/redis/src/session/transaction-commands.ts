import type { Words } from '../commands/arguments.js';
import { answer, hints, nameOf, type Plan } from '../commands/step.js';
import { CommandError, replyTo } from '../resp/errors.js';
import { isArray, isRefusal, nullArray, ok, type Reply } from '../resp/reply.js';
import { isTryAgain } from '../store/retries.js';
import { atomically } from './atomic.js';
import { type Action, type Alone, nowOrLater, planOfAction } from './command.js';
import { publishing } from './publish-commands.js';
import type { Session } from './session.js';
import type { Watched } from './transaction.js';
import { haveChanged, readVersions } from './watches.js';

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
      const names = keys.map(nameOf).filter((name) => !transaction.isWatching(name));
      if (transaction.losses > 0 && names.length > 0)
        transaction.atEnd(session.store.rivals.enter(names, transaction.losses));
      for (const watched of await readVersions(keys, session, turn)) transaction.watch(watched);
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

export function exec(words: Words, session: Session): Action {
  if (!session.transaction.isOpen) throw new CommandError('ERR EXEC without MULTI');
  const { commands, watched, isSpoilt, hasLostWatch } = session.transaction.take();
  if (isSpoilt) throw new CommandError('EXECABORT Transaction discarded because of previous errors.');
  if (hasLostWatch) return answer(nullArray);
  // Other clients get a single error, because ioredis resolves with an array of errors. It writes `exec` in lower case.
  if (session.mayBePhpRedis && session.protocol === 2 && nameOf(words[0]) === 'EXEC')
    session.errorCopies = commands.length;
  return nowOrLater(session, () => actionOfAll(commands.map(planOrError), watched, session));
}

function actionOfAll(plans: readonly Plan[], watched: readonly Watched[], session: Session): Action {
  const refused = plans
    .map(({ steps, combine }) => (steps.length === 0 ? combine([]) : null))
    .find(isRefusal);
  if (refused !== undefined) return answer(refused);
  const action = atomically(joinPlans(plans), watched, session);
  const ordered =
    watched.length === 0 || typeof action === 'function' ? action : inTurn(action, watched, session);
  const checked = unlessRecreated(ordered, watched, session);
  return plans.some(({ messagesOf }) => messagesOf) ? withMessages(checked, plans, session) : checked;
}

/** A commit checks only that an absent key is still absent. So its tombstone is read first, to notice that the key has come and gone. */
function unlessRecreated(action: Action, watched: readonly Watched[], session: Session): Action {
  const absent = watched.filter(({ exists }) => !exists);
  if (absent.length === 0) return action;
  return async (turn) => {
    const plan = await planOfAction(action, turn);
    if (!(await haveChanged(absent, session, turn))) return plan;
    session.transaction.losses += 1;
    return answer(nullArray);
  };
}

/** Only a transaction that has taken effect has an array as its reply, so a failed one sends nothing. */
function withMessages(action: Action, plans: readonly Plan[], session: Session): Action {
  const messagesOf: Plan['messagesOf'] = (reply) =>
    isArray(reply) ? plans.flatMap((plan, index) => plan.messagesOf?.(reply[index]!) ?? []) : [];
  const publishes = plans.some((plan) => plan.publishes);
  const extend = (plan: Plan): Plan => publishing({ ...plan, publishes }, messagesOf, session);
  return typeof action === 'function' ? (turn) => action(turn).then(extend) : extend(action);
}

/** Lets a rival that has lost more rounds go first, and counts the result of this round. */
function inTurn(plan: Plan, watched: readonly Watched[], { transaction, store }: Session): Action {
  const combine: Plan['combine'] = (replies) => {
    const reply = plan.combine(replies);
    transaction.losses = reply === nullArray ? transaction.losses + 1 : 0;
    return reply;
  };
  const counted = { ...plan, combine };
  const waiting = store.rivals.giveWay(
    watched.map(({ key }) => nameOf(key)),
    transaction.losses,
  );
  return waiting === undefined ? counted : () => waiting.then(() => counted);
}

/** As in Redis, a command with wrong arguments gets its error while the others run. TRYAGAIN fails the whole transaction. */
function planOrError(command: () => Plan): Plan {
  try {
    return command();
  } catch (error) {
    if (isTryAgain(error)) throw error;
    return answer(replyTo(error));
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
