import { keywordOf, type Words } from '../commands/arguments.js';
import { checkArity, keyCommands } from '../commands/key-commands.js';
import { answer } from '../commands/step.js';
import { CommandError, quoted } from '../resp/errors.js';
import type { Turn } from '../store/job.js';
import type { Action, Command } from './command.js';
import { auth, client, echo, hello, pingCluster, quit, select } from './connection-commands.js';
import { info } from './info.js';
import { flushdb, msetIfAllowed } from './non-atomic.js';
import { scan } from './scan.js';
import { evalScript, evalSha, script } from './script-commands.js';
import type { Session } from './session.js';
import { discard, exec, multi, unwatch, watch } from './transaction-commands.js';

const commands = new Map<string, Command>([
  ...[...keyCommands].map(([name, { arity, plan }]): [string, Command] => [
    name,
    { arity, afterMulti: 'queued', usesKeys: true, run: name === 'mset' ? msetIfAllowed : plan },
  ]),
  ['scan', { arity: -2, afterMulti: 'refused', usesKeys: true, run: scan }],
  ['flushdb', { arity: -1, afterMulti: 'refused', usesKeys: true, run: flushdb }],

  ['multi', { arity: 1, afterMulti: 'at-once', run: multi }],
  ['exec', { arity: 1, afterMulti: 'at-once', run: exec }],
  ['discard', { arity: 1, afterMulti: 'at-once', run: discard }],
  ['watch', { arity: -2, afterMulti: 'at-once', usesKeys: true, run: watch }],
  ['unwatch', { arity: 1, afterMulti: 'queued', run: unwatch }],

  ['eval', { arity: -3, afterMulti: 'queued', usesKeys: true, usesLua: true, run: evalScript }],
  ['evalsha', { arity: -3, afterMulti: 'queued', usesKeys: true, usesLua: true, run: evalSha }],
  ['script', { arity: -2, afterMulti: 'queued', usesLua: true, run: script }],

  ['hello', { arity: -1, afterMulti: 'refused', run: hello }],
  ['auth', { arity: -2, afterMulti: 'refused', run: auth }],
  ['select', { arity: 2, afterMulti: 'refused', run: select }],
  ['quit', { arity: -1, afterMulti: 'at-once', run: quit }],
  ['ping', { arity: -1, afterMulti: 'queued', tellsHealth: true, run: pingCluster }],
  ['echo', { arity: 2, afterMulti: 'queued', run: echo }],
  ['info', { arity: -1, afterMulti: 'queued', tellsHealth: true, run: info }],
  ['client', { arity: -2, afterMulti: 'queued', run: client }],
]);

export const commandNames: readonly string[] = [...commands.keys()];

const queued = answer({ status: 'QUEUED' });

/**
 * Looks up and validates a command, and returns the action that carries it out.
 *
 * @throws CommandError
 */
export function actionOf(words: Words, session: Session): Action {
  let command: Command;
  try {
    command = commandOf(words, session);
  } catch (error) {
    session.transaction.spoil();
    throw error;
  }
  const { store, shared } = session;
  const needsLua = command.usesLua === true && !(store.isAccepted && shared.scripts.isLoaded);
  const needsCheck = command.tellsHealth === true && store.needsCheck;
  if (!needsLua && !needsCheck) return runOrQueue(command, words, session);
  return async (turn) => {
    await (needsLua ? prepareForLua(session, turn) : store.check());
    const action = runOrQueue(command, words, session);
    return typeof action === 'function' ? action(turn) : action;
  };
}

function commandOf(words: Words, session: Session): Command {
  const name = keywordOf(words[0]);
  const command = commands.get(name);
  if (command === undefined) {
    throw new CommandError(`ERR unknown command '${quoted(words[0]!)}', which kv-redis does not offer`);
  }
  checkArity(name, command.arity, words);
  if (command.usesKeys === true && session.hasWrongDatabase) {
    throw new CommandError(
      'ERR there is only database 0, and this connection has asked for another; send SELECT 0',
    );
  }
  if (command.afterMulti === 'refused' && session.transaction.isOpen) {
    throw new CommandError(`ERR '${name}' is not allowed inside a transaction`);
  }
  return command;
}

function runOrQueue(command: Command, words: Words, session: Session): Action {
  if (command.afterMulti !== 'queued' || !session.transaction.isOpen) return command.run(words, session);
  session.transaction.queue(words, (kept) => command.run(kept, session));
  return queued;
}

/**
 * Authenticates the client and loads the interpreter. A script without keys never reaches the cluster, so nothing else would check its
 * client.
 */
async function prepareForLua(session: Session, turn: Turn): Promise<void> {
  try {
    await session.admit(turn);
    await session.shared.scripts.load();
  } catch (error) {
    session.transaction.spoil();
    throw error;
  }
}
