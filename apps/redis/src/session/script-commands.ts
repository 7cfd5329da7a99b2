import { integerOf, keywordOf, type Words } from '../commands/arguments.js';
import { jointStep, MissingKeys, runPlanOn } from '../commands/joint.js';
import { checkArity, fitsArity, keyCommands } from '../commands/key-commands.js';
import type { Scope } from '../commands/command.js';
import { answer, hints, type JointStep, nameOf, type Plan, planOf, usesOf } from '../commands/step.js';
import type { Script } from '../lua/script.js';
import { CommandError, quoted, replyTo } from '../resp/errors.js';
import { bulk, isError, type Reply } from '../resp/reply.js';
import { echo, ping, time } from './connection-commands.js';
import { leftOut, unknownSubcommand } from './left-out.js';
import type { Scripts } from './scripts.js';
import type { Session } from './session.js';

export function evalScript(words: Words, session: Session): Plan {
  const call = callOf(words);
  const scripts = scriptsOf(session);
  return scriptPlan(scripts.add(words[1]!), call, session);
}

export function evalSha(words: Words, session: Session): Plan {
  const call = callOf(words);
  const scripts = scriptsOf(session);
  const found = scripts.find(words[1]!);
  if (found === undefined) throw new CommandError('NOSCRIPT No matching script. Please use EVAL.');
  return scriptPlan(found, call, session);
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

/** Checks the credentials again, because the user may have been removed since the command was queued in a transaction. */
function scriptsOf({ store, shared }: Session): Scripts {
  if (store.isAccepted) return shared.scripts;
  throw new CommandError('NOAUTH the cluster no longer accepts the credentials of this connection');
}

interface Call {
  readonly keys: Words;
  readonly args: Words;
}

function callOf(words: Words): Call {
  const count = integerOf(words[2]);
  if (count > words.length - 3)
    throw new CommandError("ERR Number of keys can't be greater than number of args");
  if (count < 0) throw new CommandError("ERR Number of keys can't be negative");
  return { keys: words.slice(3, 3 + Number(count)), args: words.slice(3 + Number(count)) };
}

const startsAgain = { error: 'TRYAGAIN the script starts again with the keys that it has not declared' };

/** As in Redis, a script's writes before an error are kept. A script that ends with a refusal of the gateway writes nothing. */
function scriptPlan(script: Script, { keys, args }: Call, session: Session): Plan {
  const { scope, shared } = session;
  const seed = scope.randomInteger();
  const run: JointStep['run'] = (entries, nowMs) => {
    const before = [...entries];
    let missing: Buffer[] = [];
    let hasMetRefusal = false as boolean;
    // An error reply ends the script. An exception would do that too, but would cost a new interpreter.
    const call = (words: Words): Reply => {
      if (missing.length > 0) return startsAgain;
      const plan = planInScript(words, scope, session);
      missing = plan.steps.flatMap(usesOf).flatMap(({ key }) => (entries.has(nameOf(key)) ? [] : [key]));
      if (missing.length > 0) return startsAgain;
      const result = runPlanOn(entries, plan, nowMs);
      hasMetRefusal ||= isRefusal(result);
      return result;
    };
    const { reply, isAborted } = shared.scripts.run(script, { keys, args, seed, call });
    if (missing.length > 0) throw new MissingKeys(missing);
    if (isAborted || (hasMetRefusal && isRefusal(reply)))
      for (const [name, entry] of before) entries.set(name, entry);
    return reply;
  };
  const planOn = (stored: readonly Buffer[]): Plan => {
    const uses = stored.map((key) => ({ key, hint: hints.changes }));
    return planOf({ ...jointStep(uses, run), isScript: true });
  };
  if (keys.length > 0) return planOn(keys.map((word) => scope.database.keyOf(word)));
  try {
    // A script without a key runs now, so that a BusyError fails its transaction before anything has been written.
    return answer(run(new Map(), shared.ports.clock.nowMs()));
  } catch (error) {
    if (error instanceof MissingKeys) return planOn(error.keys);
    throw error;
  }
}

function isRefusal(reply: Reply): boolean {
  return isError(reply) && /^(?:REFUSED|CORRUPT) /.test(reply.error);
}

const scriptCommands = new Map<
  string,
  { readonly arity: number; plan(words: Words, scope: Scope, session: Session): Plan }
>([
  ...keyCommands,
  ['ping', { arity: -1, plan: ping }],
  ['echo', { arity: 2, plan: echo }],
  ['time', { arity: 1, plan: (words, _, session) => time(words, session) }],
]);

function planInScript(words: Words, scope: Scope, session: Session): Plan {
  const command = scriptCommands.get(keywordOf(words[0]));
  if (command === undefined) {
    const unknown = `REFUSED Unknown Redis command called from script: kv-redis does not offer '${quoted(words[0]!)}' there`;
    return answer(leftOut(words[0]!)?.reply ?? { error: unknown });
  }
  if (!fitsArity(command.arity, words))
    return answer({ error: 'ERR Wrong number of args calling Redis command from script' });
  try {
    return command.plan(words, scope, session);
  } catch (error) {
    return answer(replyTo(error));
  }
}
