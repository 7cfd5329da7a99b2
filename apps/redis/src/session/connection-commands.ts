import {
  keywordOf,
  notAnInteger,
  parseInteger,
  syntaxError,
  type Words,
  wrongArity,
} from '../commands/arguments.js';
import type { Scope } from '../commands/command.js';
import { checkArity } from '../commands/key-commands.js';
import { answer, answerLater, type Plan } from '../commands/step.js';
import type { Turn } from '../commands/turn.js';
import { nameBytesMax } from '../limits.js';
import { CommandError, quoted, refusal } from '../resp/errors.js';
import { asBytes, bulk, ok, type Reply, sizeOf } from '../resp/reply.js';
import type { Protocol } from '../resp/writer.js';
import { redisVersion } from '../version.js';
import type { Alone } from './command.js';
import { unknownSubcommand } from './left-out.js';
import type { Session } from './session.js';

export function ping(words: Words): Plan {
  if (words.length > 2) throw wrongArity('ping');
  return answer(words[1] ?? { status: 'PONG' });
}

/** Implements a PING that fails during an outage, because probes and load balancers use PING as a health check. */
export function pingCluster(
  words: Words,
  { isInSubscriberMode, subscriber, store: { outage, openCluster } }: Session,
): Plan {
  if (isInSubscriberMode && words.length <= 2) {
    const reply = ['pong', words[1] ?? ''];
    return answerLater(sizeOf(reply), () =>
      subscriber!.outcome.then(
        () => reply,
        () => ping(words).combine([]),
      ),
    );
  }
  if (openCluster !== undefined) throw openCluster;
  if (outage === undefined) return ping(words);
  throw new CommandError(`TRYAGAIN the gateway reaches no node: ${asBytes(outage.message)}`);
}

export function echo(words: Words): Plan {
  return answer(words[1]!);
}

export function quit(_: Words, session: Session): Plan {
  session.hasQuit = true;
  return answer(ok);
}

export function select(words: Words, session: Session): Plan {
  const index = parseInteger(words[1]!);
  const database = session.shared.databases[Number(index)];
  session.hasWrongDatabase = database === undefined;
  if (database === undefined)
    throw new CommandError(index === undefined ? notAnInteger : 'ERR DB index is out of range');
  session.scope = { ...session.scope, database };
  return answer(ok);
}

/** Returns whether a SELECT names the current database. StackExchange.Redis queues such a SELECT after each script. */
export function namesDatabase(words: Words, { database }: Scope): boolean {
  return Number(parseInteger(words[1]!)) === database.index;
}

export function time(_: Words, { shared }: Session): Plan {
  return answer(shared.time.next());
}

export function client(words: Words, session: Session): Plan {
  switch (keywordOf(words[1])) {
    case 'id':
      checkArity('client|id', 2, words);
      return answer(session.id);
    case 'tracking':
    case 'caching':
      throw refusal('kv-redis has no client tracking, so turn client-side caching off');
    case 'getname':
      checkArity('client|getname', 2, words);
      return answer(session.name === undefined ? null : bulk(session.name));
    case 'setname':
      checkArity('client|setname', 3, words);
      session.name = clientNameOf(words[2]!);
      return answer(ok);
    case 'setinfo':
      checkArity('client|setinfo', 4, words);
      if (keywordOf(words[2]) === 'lib-name') session.mayBePhpRedis = /php/i.test(quoted(words[3]!));
      if (['lib-name', 'lib-ver'].includes(keywordOf(words[2]))) return answer(ok);
      throw new CommandError(`ERR Unrecognized option '${quoted(words[2]!)}'`);
    default:
      throw unknownSubcommand(words);
  }
}

/** The password is a token, which already identifies its user, so a cluster with users ignores the optional user name. */
export function auth(words: Words, session: Session): Alone {
  if (words.length > 3) throw syntaxError();
  return async (turn) => {
    await logIn({ user: words.length === 3 ? words[1] : undefined, password: words.at(-1)! }, session, turn);
    return answer(ok);
  };
}

export function hello(words: Words, session: Session): Alone {
  const protocol = words.length === 1 ? session.protocol : protocolOf(words[1]!);
  let credentials: Credentials | undefined;
  let { name } = session;
  for (let at = 2; at < words.length; at += 1) {
    const option = keywordOf(words[at]);
    if (option === 'auth' && at + 2 < words.length)
      credentials = { user: words[++at], password: words[++at]! };
    else if (option === 'setname' && at + 1 < words.length) name = clientNameOf(words[++at]!);
    else throw new CommandError(`ERR Syntax error in HELLO option '${quoted(words[at]!)}'`);
  }
  return async (turn) => {
    if (credentials !== undefined) await logIn(credentials, session, turn);
    session.protocol = protocol;
    session.name = name;
    const facts: Record<string, Reply> = {
      server: bulk('redis'),
      version: bulk(redisVersion),
      proto: protocol,
      id: session.id,
      mode: bulk('standalone'),
      role: bulk('master'),
      modules: [],
    };
    return answer({ map: Object.entries(facts).map(([fact, value]) => [bulk(fact), value]) });
  };
}

interface Credentials {
  readonly user: Buffer | undefined;
  readonly password: Buffer;
}

/** Passwords that are probably wrong wait in a lane of their own. A token is a name, a dot and 43 random characters. */
async function logIn({ user, password: word }: Credentials, session: Session, turn: Turn): Promise<void> {
  const password = word.toString('latin1');
  const isDoubtful = session.hasGivenWrongPassword || word.at(-44) !== 0x2e;
  try {
    const { stores } = session.shared;
    const ofUser = await stores.logIn(password, { lane: `${session.address} ${isDoubtful}`, turn });
    if (ofUser === undefined) checkDefaultUser(user);
    const lease = ofUser ?? stores.own;
    if (session.subscriber !== undefined && lease.store !== session.store) {
      lease.release();
      throw refusal('a connection cannot change its token while it has subscriptions; unsubscribe first');
    }
    session.use(lease);
  } catch (error) {
    session.hasGivenWrongPassword ||= error instanceof CommandError && error.message.startsWith('WRONGPASS ');
    throw error;
  }
}

/** Answers as a Redis without a password does. Client libraries recognise these texts, and then warn or go on without AUTH. */
function checkDefaultUser(user: Buffer | undefined): void {
  if (user === undefined)
    throw new CommandError(
      'ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?',
    );
  if (user.toString('latin1') !== 'default')
    throw new CommandError('WRONGPASS invalid username-password pair or user is disabled.');
}

function protocolOf(word: Buffer): Protocol {
  const version = parseInteger(word);
  if (version === undefined) throw new CommandError('ERR Protocol version is not an integer or out of range');
  if (version !== 2n && version !== 3n) throw new CommandError('NOPROTO unsupported protocol version');
  return version === 2n ? 2 : 3;
}

/** An empty name removes the name. */
function clientNameOf(word: Buffer): string | undefined {
  if (word.length > nameBytesMax)
    throw new CommandError(`ERR a client's name may have ${nameBytesMax} bytes`);
  if (word.some((byte) => byte < 0x21 || byte > 0x7e)) {
    throw new CommandError('ERR Client names cannot contain spaces, newlines or special characters.');
  }
  return word.length === 0 ? undefined : word.toString('latin1');
}
