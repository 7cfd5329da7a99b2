import { integerOf, keywordOf, type Words } from '../commands/arguments.js';
import type { Scope } from '../commands/command.js';
import { Entries } from '../commands/entries.js';
import { jointStep, runPlanOn } from '../commands/joint.js';
import { checkArity, fitsArity, keyCommands } from '../commands/key-commands.js';
import { answer, hints, type JointStep, type Plan, planOf } from '../commands/step.js';
import type { Message } from '../commands/topics.js';
import { commandBytesMax, guessingCalls } from '../limits.js';
import type { Script } from '../lua/script.js';
import { CommandError, errorReply, quoted, refusal, replyTo } from '../resp/errors.js';
import { bulk, isError, isRefusal, ok, type Reply } from '../resp/reply.js';
import { echo, namesDatabase, ping } from './connection-commands.js';
import { leftOut, unknownSubcommand } from './left-out.js';
import { messageOf, publishing, weightOfMessage } from './publish-commands.js';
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

/** Returns whether the script of an EVAL or an EVALSHA names PUBLISH. One that builds the name still works, but its count may be older. */
export function mayPublish(words: Words, { shared }: Session): boolean {
  const source = keywordOf(words[0]) === 'eval' ? words[1] : shared.scripts.find(words[1]!)?.source;
  return source !== undefined && namesPublish(source);
}

function namesPublish(source: Buffer): boolean {
  return source.includes('publish') || source.includes('PUBLISH');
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
  // Every run sees the same times and random numbers. Otherwise a script that names a key after them would need a new key in each run.
  const randomIntegers = replayed(scope.randomInteger);
  const times = replayed(() => shared.time.next());
  // The reply of a script that has taken effect is that of its last run, so only the messages of that run are sent.
  let last: { readonly reply: Reply; readonly messages: readonly Message[] } | undefined;
  const messagesOf: Plan['messagesOf'] = (reply) =>
    reply === last?.reply && !isRefusal(reply) ? last.messages : [];
  const run: JointStep['run'] = (entries, nowMs) => {
    const own = entries.fork();
    const messages: Message[] = [];
    const inner = {
      database: scope.database,
      budget: scope.budget,
      isScript: true,
      randomInteger: randomIntegers(),
      time: times(),
      publish: collector(messages, session),
    };
    let callsLeft = guessingCalls;
    let hasMetRefusal = false as boolean;
    const call = (words: Words): Reply => {
      callsLeft += own.hasGuessed ? -1 : 1;
      // An error reply ends the script. An exception would do that too, but would cost a new interpreter.
      if (callsLeft < 0) return startsAgain;
      const result = runPlanOn(own, planInScript(words, inner), nowMs);
      hasMetRefusal ||= isRefusal(result);
      return result;
    };
    const ended = shared.scripts.run(script, { keys, args, seed, call });
    const mayBeRefused = ended.isAborted || hasMetRefusal;
    const reply = mayBeRefused && isError(ended.reply) ? errorReply(ended.reply.error) : ended.reply;
    entries.merge(own, { keepsWrites: !isRefusal(reply) });
    last = { reply, messages };
    return reply;
  };
  const withMessages = (plan: Plan): Plan =>
    publishing({ ...plan, publishes: namesPublish(script.source) }, messagesOf, session);
  const planOn = (stored: readonly Buffer[]): Plan => {
    const uses = stored.map((key) => ({ key, hint: hints.changes }));
    const plan = planOf({ ...jointStep(uses, run), isScript: true, mayStoreInParts: shared.allowsNonAtomic });
    return withMessages(plan);
  };
  if (keys.length > 0) return planOn(keys.map((word) => scope.database.keyOf(word)));
  // A script without a key runs now, so that a BusyError fails its transaction before anything has been written.
  const entries = new Entries(new Map());
  const reply = run(entries, shared.ports.clock.nowMs());
  const [first] = entries.usedNames;
  return first === undefined ? withMessages(answer(reply)) : planOn([bulk(first)]);
}

/** Returns the PUBLISH of one run of a script, which only adds its message to the list. */
function collector(messages: Message[], session: Session): ScriptScope['publish'] {
  let bytes = 0;
  return (words) => {
    const { message, receivers } = messageOf(words, session);
    const weight = weightOfMessage(message);
    bytes += weight;
    if (bytes > commandBytesMax) throw refusal(`the messages of a script may have ${commandBytesMax} bytes`);
    session.shared.budget.countReply(weight);
    messages.push(message);
    return answer(receivers);
  };
}

/** Returns a factory of generators that all give the same sequence. Each value is drawn when it is first needed. */
function replayed<Value>(draw: () => Value): () => () => Value {
  const drawn: Value[] = [];
  return () => {
    let index = 0;
    return () => (drawn[index++] ??= draw());
  };
}

interface ScriptScope extends Scope {
  readonly time: () => Reply;
  readonly publish: (words: Words) => Plan;
}

const scriptCommands = new Map<
  string,
  { readonly arity: number; plan(words: Words, scope: ScriptScope): Plan }
>([
  ...keyCommands,
  ['ping', { arity: -1, plan: ping }],
  ['echo', { arity: 2, plan: echo }],
  ['time', { arity: 1, plan: (_, { time }) => answer(time()) }],
  ['publish', { arity: 3, plan: (words, { publish }) => publish(words) }],
  ['spublish', { arity: 3, plan: (words, { publish }) => publish(words) }],
  ['select', { arity: 2, plan: selectInScript }],
]);

function selectInScript(words: Words, scope: Scope): Plan {
  if (!namesDatabase(words, scope)) throw refusal('a script may select only the current database');
  return answer(ok);
}

function planInScript(words: Words, scope: ScriptScope): Plan {
  const command = scriptCommands.get(keywordOf(words[0]));
  if (command === undefined) {
    const unknown = `Unknown Redis command called from script: kv-redis does not offer '${quoted(words[0]!)}' there`;
    return answer((leftOut(words[0]!) ?? refusal(unknown)).reply);
  }
  if (!fitsArity(command.arity, words))
    return answer({ error: 'ERR Wrong number of args calling Redis command from script' });
  try {
    return command.plan(words, scope);
  } catch (error) {
    return answer(replyTo(error));
  }
}
