import { keywordOf, type Words } from '../commands/arguments.js';
import { checkArity, keyCommands } from '../commands/key-commands.js';
import { answer } from '../commands/step.js';
import { kinds } from '../commands/topics.js';
import { publishWaitMs } from '../limits.js';
import { CommandError, refusal } from '../resp/errors.js';
import { atomically, withinCommit } from './atomic.js';
import { type Action, type Command, nowOrLater, planOfAction, type Preparation } from './command.js';
import {
  auth,
  client,
  echo,
  hello,
  namesDatabase,
  pingCluster,
  quit,
  select,
  time,
} from './connection-commands.js';
import { dbsize, flushall, flushdb } from './database-commands.js';
import { info, prepareInfo } from './info.js';
import { config, describeCommands, prepareConfig } from './introspection.js';
import { unknownCommand } from './left-out.js';
import { preparePublish, preparePublishing, publish, pubsub } from './publish-commands.js';
import { keys, scan } from './scan.js';
import { evalScript, evalSha, mayPublish, script } from './script-commands.js';
import type { Session } from './session.js';
import { reset, subscribeTo, unsubscribeFrom } from './subscribe-commands.js';
import { discard, exec, multi, unwatch, watch } from './transaction-commands.js';

const publishes = { arity: 3, afterMulti: 'queued', waitMs: publishWaitMs, prepare: preparePublish } as const;
const subscribes = { arity: -2, afterMulti: 'refused', waitMs: Infinity, prepare: readmit } as const;
const unsubscribes = { arity: -1, afterMulti: 'refused', waitMs: 0 } as const;
const subscribersCommands = /^(?:[ps]?(?:un)?subscribe|ping|quit|reset)$/;
/** These commands touch no key, so they need no token. EXEC runs only commands that were admitted when they were queued. */
const connectionCommands =
  /^(?:auth|hello|select|quit|reset|ping|echo|client|info|time|role|multi|exec|discard|unwatch|[ps]?unsubscribe)$/;

const commands: ReadonlyMap<string, Command> = new Map<string, Command>([
  ...[...keyCommands].map(([name, { arity, isAtomic, plan }]): [string, Command] => [
    name,
    { arity, isAtomic, afterMulti: 'queued', usesKeys: true, run: (words, { scope }) => plan(words, scope) },
  ]),
  ['scan', { arity: -2, afterMulti: 'refused', usesKeys: true, run: scan }],
  ['keys', { arity: 2, afterMulti: 'refused', usesKeys: true, run: keys }],
  ['dbsize', { arity: 1, afterMulti: 'refused', usesKeys: true, prepare: admit, run: dbsize }],
  ['flushdb', { arity: -1, afterMulti: 'refused', usesKeys: true, run: flushdb }],
  ['flushall', { arity: -1, afterMulti: 'refused', run: flushall }],

  ['multi', { arity: 1, afterMulti: 'at-once', run: multi }],
  ['exec', { arity: 1, afterMulti: 'at-once', run: exec }],
  ['discard', { arity: 1, afterMulti: 'at-once', run: discard }],
  ['watch', { arity: -2, afterMulti: 'at-once', usesKeys: true, run: watch }],
  ['unwatch', { arity: 1, afterMulti: 'queued', run: unwatch }],

  ['eval', { arity: -3, afterMulti: 'queued', usesKeys: true, prepare: prepareEval, run: evalScript }],
  ['evalsha', { arity: -3, afterMulti: 'queued', usesKeys: true, prepare: prepareEval, run: evalSha }],
  ['script', { arity: -2, afterMulti: 'queued', prepare: loadLua, run: script }],

  ['publish', { ...publishes, run: publish }],
  ['spublish', { ...publishes, run: publish }],
  ['pubsub', { arity: -2, afterMulti: 'refused', prepare: admit, run: pubsub }],
  ['subscribe', { ...subscribes, run: subscribeTo(kinds.channel) }],
  ['psubscribe', { ...subscribes, run: subscribeTo(kinds.pattern) }],
  ['ssubscribe', { ...subscribes, run: subscribeTo(kinds.shard) }],
  ['unsubscribe', { ...unsubscribes, run: unsubscribeFrom(kinds.channel) }],
  ['punsubscribe', { ...unsubscribes, run: unsubscribeFrom(kinds.pattern) }],
  ['sunsubscribe', { ...unsubscribes, run: unsubscribeFrom(kinds.shard) }],

  ['hello', { arity: -1, afterMulti: 'refused', run: hello }],
  ['auth', { arity: -2, afterMulti: 'refused', run: auth }],
  ['select', { arity: 2, afterMulti: 'queued', mayQueue: namesDatabase, run: select }],
  ['quit', { arity: -1, afterMulti: 'at-once', run: quit }],
  ['reset', { arity: 1, afterMulti: 'at-once', waitMs: 0, run: reset }],
  ['ping', { arity: -1, afterMulti: 'queued', waitMs: 0, prepare: checkHealth, run: pingCluster }],
  ['echo', { arity: 2, afterMulti: 'queued', run: echo }],
  ['client', { arity: -2, afterMulti: 'queued', run: client }],

  ['info', { arity: -1, afterMulti: 'queued', waitMs: 0, prepare: prepareInfo, run: info }],
  ['time', { arity: 1, afterMulti: 'queued', run: time }],
  ['role', { arity: 1, afterMulti: 'queued', run: () => answer(['master', 0, []]) }],
  ['config', { arity: -2, afterMulti: 'queued', prepare: prepareConfig, run: config }],
  [
    'command',
    { arity: -1, afterMulti: 'queued', prepare: admit, run: (words) => describeCommands(words, commands) },
  ],
]);

export const commandNames: readonly string[] = [...commands.keys()];

const queued = answer({ status: 'QUEUED' });

/**
 * Looks up and validates a command, and returns the action that carries it out.
 *
 * @throws CommandError
 */
export function actionOf(words: Words, session: Session): Action {
  const name = keywordOf(words[0]);
  session.waitMs = waitMsOf(name, session);
  // The meaning of this command depends on whether the cluster refuses the connection's first subscription.
  if (session.subscriber?.isPending === true && !subscribersCommands.test(name))
    return (turn) => planOfAction(actionOf(words, session), turn);
  let command: Command;
  try {
    command = commandOf(name, words, session);
  } catch (error) {
    session.transaction.spoil();
    throw error;
  }
  const isLocked = session.store.isLocked && !connectionCommands.test(name);
  const prepare = isLocked ? admitFirst(command, words, session) : command.prepare?.(words, session);
  if (prepare === undefined) return nowOrLater(session, () => runOrQueue(command, words, session));
  return async (turn) => {
    await session.retrying(turn, prepare).catch((error: unknown) => {
      session.transaction.spoil();
      throw error;
    });
    return planOfAction(runOrQueue(command, words, session), turn);
  };
}

/** Returns for how long the command with this name may wait for the cluster. */
export function waitMsOf(name: string, { shared, transaction }: Session): number {
  const waitMs = transaction.isOpen ? undefined : commands.get(name)?.waitMs;
  return waitMs === 0 ? 0 : Math.max(waitMs ?? 0, shared.waitMsMax);
}

function commandOf(name: string, words: Words, session: Session): Command {
  const command = commands.get(name);
  if (command === undefined) throw unknownCommand(words[0]!);
  checkArity(name, command.arity, words);
  if (session.isInSubscriberMode && !subscribersCommands.test(name))
    throw new CommandError(
      `ERR Can't execute '${name}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context`,
    );
  if (command.usesKeys === true && session.hasWrongDatabase)
    throw refusal('the last SELECT of this connection has failed; select one of the databases 0 to 15');
  const mayQueue = command.mayQueue?.(words, session.scope) ?? command.afterMulti !== 'refused';
  if (!mayQueue && session.transaction.isOpen) throw refusal(`'${name}' is not allowed inside a transaction`);
  return command;
}

function runOrQueue(command: Command, words: Words, session: Session): Action {
  if (command.afterMulti !== 'queued') return command.run(words, session);
  if (session.transaction.isOpen) {
    session.transaction.queue(words, (kept) => command.run(kept, session));
    return queued;
  }
  const plan = command.run(words, session);
  return command.isAtomic === true ? atomically(plan, [], session) : withinCommit(plan, session);
}

/** Checks the credentials for a command that does not reach the cluster, where nothing else would check them. */
function admit(_: Words, session: Session): Preparation | undefined {
  return session.store.isAccepted ? undefined : (turn) => session.admit(turn);
}

function admitFirst(command: Command, words: Words, session: Session): Preparation {
  return (turn) => session.admit(turn).then(() => command.prepare?.(words, session)?.(turn));
}

/** A feed checks the credentials itself. Asking first only spares the cluster its calls for a client that is known to be refused. */
function readmit(words: Words, session: Session): Preparation | undefined {
  return session.store.isRefused ? admit(words, session) : undefined;
}

function loadLua(_: Words, session: Session): Preparation | undefined {
  const { scripts } = session.shared;
  if (session.store.isAccepted && scripts.isLoaded) return undefined;
  return (turn) => session.admit(turn).then(() => scripts.load());
}

function prepareEval(words: Words, session: Session): Preparation | undefined {
  const load = loadLua(words, session);
  const prepare = mayPublish(words, session) ? preparePublishing(session) : undefined;
  return load && prepare ? (turn) => load(turn).then(() => prepare(turn)) : (load ?? prepare);
}

function checkHealth(_: Words, { store }: Session): Preparation | undefined {
  return store.needsCheck ? () => store.check() : undefined;
}
