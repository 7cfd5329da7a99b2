import { CommandError, quoted } from '../resp/errors.js';
import { type Entry, stringOf } from '../values/value.js';
import { keywordOf, syntaxError, type Words } from './arguments.js';
import { type KeyCommands, type Planner, type Scope, writer } from './command.js';
import { entryOf, expiryOf, type ExpiryUnit, isExpiryUnit, persisted } from './expiry.js';
import { hints, type Outcome, type Plan, planOf } from './step.js';

/** Returns whether the expiry may be replaced. For a key without an expiry, `currentMs` is `Infinity`. */
type Condition = (currentMs: number, nextMs: number) => boolean;

const conditions = new Map<string, Condition>([
  ['nx', (currentMs) => currentMs === Infinity],
  ['xx', (currentMs) => currentMs !== Infinity],
  ['gt', (currentMs, nextMs) => nextMs > currentMs],
  ['lt', (currentMs, nextMs) => nextMs < currentMs],
]);

export const expireCommands: KeyCommands = {
  expire: writer(-3, expire('ex')),
  pexpire: writer(-3, expire('px')),
  expireat: writer(-3, expire('exat')),
  pexpireat: writer(-3, expire('pxat')),
  persist: writer(2, persist),
  getex: writer(-2, getex),
};

function expire(unit: ExpiryUnit): Planner {
  return ([name, key, time, ...options], { database }) => {
    const required = conditionsOf(options);
    const expiry = expiryOf(time, unit, { command: keywordOf(name), mayBeNegative: true });
    return change(database.keyOf(key), (entry, nowMs) => {
      const nextMs = expiry(nowMs);
      if (!required.every((holds) => holds(entry.expiresAtMs ?? Infinity, nextMs)))
        return { reply: 0, entry };
      return { reply: 1, entry: entryOf(entry.value, nextMs, nowMs) };
    });
  };
}

function persist(words: Words, { database }: Scope): Plan {
  return change(database.keyOf(words[1]), (entry) => ({
    reply: Number(entry.expiresAtMs !== undefined),
    entry: persisted(entry),
  }));
}

function getex(words: Words, { database }: Scope): Plan {
  const { lifetime, time } = getexOptionsOf(words);
  const apply = (entry: Entry, nowMs: number): Outcome => {
    const reply = stringOf(entry);
    if (lifetime === undefined) return { reply, entry };
    if (lifetime === 'persist') return { reply, entry: persisted(entry) };
    // Redis validates the time only after it has found the key.
    const expiry = expiryOf(time, lifetime, { command: 'getex' });
    return { reply, entry: entryOf(entry.value, expiry(nowMs), nowMs) };
  };
  return change(database.keyOf(words[1]), apply, null);
}

/** The plan of a command that leaves an absent key alone. */
function change(key: Buffer, apply: (entry: Entry, nowMs: number) => Outcome, ifAbsent: 0 | null = 0): Plan {
  return planOf({
    key,
    hint: hints.changes,
    apply: (entry, nowMs) => (entry === undefined ? { reply: ifAbsent, entry } : apply(entry, nowMs)),
  });
}

function conditionsOf(options: Words): Condition[] {
  const unknown = options.find((option) => !conditions.has(keywordOf(option)));
  if (unknown !== undefined) throw new CommandError(`ERR Unsupported option ${quoted(unknown)}`);
  const names = new Set(options.map(keywordOf));
  if (names.has('nx') && names.size > 1) {
    throw new CommandError('ERR NX and XX, GT or LT options at the same time are not compatible');
  }
  if (names.has('gt') && names.has('lt')) {
    throw new CommandError('ERR GT and LT options at the same time are not compatible');
  }
  return [...names].map((name) => conditions.get(name)!);
}

function getexOptionsOf(words: Words): {
  lifetime: ExpiryUnit | 'persist' | undefined;
  time: Buffer | undefined;
} {
  let lifetime: ExpiryUnit | 'persist' | undefined;
  let time: Buffer | undefined;
  for (let at = 2; at < words.length; at += 1) {
    const option = keywordOf(words[at]);
    if ((lifetime ?? option) !== option) throw syntaxError();
    if (isExpiryUnit(option) && at + 1 < words.length) time = words[++at];
    else if (option !== 'persist') throw syntaxError();
    lifetime = option;
  }
  return { lifetime, time };
}
