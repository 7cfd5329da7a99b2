import { integerOf, keyOf, keywordOf, type Words } from '../commands/arguments.js';
import { checkArity, fitsArity, keyCommands } from '../commands/key-commands.js';
import {
  answer,
  applyAll,
  type Entry,
  hints,
  isOneKey,
  type Outcome,
  type Plan,
  planOf,
} from '../commands/step.js';
import type { Script } from '../lua/lua.js';
import { CommandError, quoted, replyTo } from '../resp/errors.js';
import { bulk, type ErrorReply, type Reply } from '../resp/reply.js';
import { echo, ping, unknownSubcommand } from './connection-commands.js';
import type { Scripts } from './scripts.js';
import type { Session } from './session.js';

export function evalScript(words: Words, session: Session): Plan {
  const call = callOf(words, session);
  const scripts = scriptsOf(session);
  return scriptPlan(scripts, scripts.add(words[1]!), call);
}

export function evalSha(words: Words, session: Session): Plan {
  const call = callOf(words, session);
  const scripts = scriptsOf(session);
  const found = scripts.find(words[1]!);
  if (found === undefined) throw new CommandError('NOSCRIPT No matching script. Please use EVAL.');
  return scriptPlan(scripts, found, call);
}

export function script(words: Words, session: Session): Plan {
  const scripts = scriptsOf(session);
  switch (keywordOf(words[1])) {
    case 'load':
      checkArity('script|load', 3, words);
      return answer(bulk(scripts.add(words[2]!).sha));
    case 'exists':
      checkArity('script|exists', -3, words);
      return answer(words.slice(2).map((sha) => Number(scripts.find(sha) !== undefined)));
    default:
      throw unknownSubcommand(words);
  }
}

/** The user may have been removed since the command was queued in a transaction. */
function scriptsOf({ store, shared }: Session): Scripts {
  if (store.isAccepted) return shared.scripts;
  throw new CommandError('NOAUTH the cluster no longer accepts the credentials of this connection');
}

interface Call {
  readonly keys: Words;
  readonly args: Words;
  readonly seed: number;
}

function callOf(words: Words, { shared }: Session): Call {
  const count = integerOf(words[2]);
  if (count > words.length - 3)
    throw new CommandError("ERR Number of keys can't be greater than number of args");
  if (count < 0) throw new CommandError("ERR Number of keys can't be negative");
  const keys = words.slice(3, 3 + Number(count)).map(keyOf);
  if (isOneKey(keys)) return { keys, args: words.slice(3 + keys.length), seed: shared.ports.randomInteger() };
  throw new CommandError(
    'CROSSSLOT this script has several keys, and only one key can be changed atomically',
  );
}

function scriptPlan(scripts: Scripts, script: Script, call: Call): Plan {
  const [key] = call.keys;
  const apply = (entry: Entry | undefined, nowMs: number): Outcome =>
    runScript(scripts, script, call, { entry, nowMs });
  // A script without a key runs now, so that a transaction is refused for lack of time before it has written anything.
  if (key === undefined) return answer(apply(undefined, 0).reply);
  return planOf({ key, hint: hints.changes, apply });
}

const scriptCommands = new Map([
  ...keyCommands,
  ['ping', { arity: -1, plan: ping }],
  ['echo', { arity: 2, plan: echo }],
]);

const undeclaredKey: ErrorReply = {
  error:
    'CROSSSLOT this script uses a key that is not in KEYS, and has written nothing: a script may use one key, which it declares',
};

/** As in Redis, what a script wrote before an error stays. One that used another key, or hit a limit, writes nothing. */
function runScript(
  scripts: Scripts,
  script: Script,
  { keys, args, seed }: Call,
  before: { entry: Entry | undefined; nowMs: number },
): Outcome {
  const state = { entry: before.entry, hasStrayed: false };
  const call = (words: Words): Reply => {
    const { steps, combine } = planInScript(words);
    state.hasStrayed ||= steps.some(({ key }) => keys[0]?.equals(key) !== true);
    if (state.hasStrayed) return undeclaredKey;
    const outcome = applyAll(steps, state.entry, before.nowMs);
    state.entry = outcome.entry;
    return combine(outcome.reply);
  };
  const { reply, isAborted } = scripts.run(script, { keys, args, seed, call });
  if (state.hasStrayed) return { reply: undeclaredKey, entry: before.entry };
  return { reply, entry: isAborted ? before.entry : state.entry };
}

function planInScript(words: Words): Plan {
  const command = scriptCommands.get(keywordOf(words[0]));
  if (command === undefined) {
    return answer({
      error: `ERR Unknown Redis command called from script: kv-redis does not offer '${quoted(words[0]!)}' there`,
    });
  }
  if (!fitsArity(command.arity, words))
    return answer({ error: 'ERR Wrong number of args calling Redis command from script' });
  try {
    return command.plan(words);
  } catch (error) {
    return answer(replyTo(error));
  }
}
