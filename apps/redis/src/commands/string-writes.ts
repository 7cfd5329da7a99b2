import { ok, type Reply } from '../resp/reply.js';
import { type Entry, storedString, stringOf } from '../values/value.js';
import { keywordOf, syntaxError, type Words, wrongArity } from './arguments.js';
import { type KeyCommands, keyPlaces, type Planner, type Scope, writer } from './command.js';
import { entryOf, type Expiry, expiryOf, type ExpiryUnit, isExpiryUnit } from './expiry.js';
import { jointStep, runPlanOn } from './joint.js';
import { type Hint, hints, type KeyStep, nameOf, type Plan, planOf } from './step.js';

interface SetOptions {
  readonly condition?: 'nx' | 'xx' | undefined;
  /** Makes the command reply with the old value. */
  readonly gets?: boolean;
  readonly expiry?: Expiry | 'keep' | undefined;
}

export const stringWriteCommands: KeyCommands = {
  set: writer(-3, set),
  setnx: writer(3, setnx),
  setex: writer(4, setex('ex')),
  psetex: writer(4, setex('px')),
  getset: writer(3, getset),
  mset: { ...writer(-3, mset, keyPlaces.pairs), isAtomic: true },
  msetnx: writer(-3, msetnx, keyPlaces.pairs),
};

function set(words: Words, { database }: Scope): Plan {
  return planOf(setStep(database.keyOf(words[1]), words[2], words.length === 3 ? {} : setOptionsOf(words)));
}

function setnx(words: Words, { database }: Scope): Plan {
  const step = setStep(database.keyOf(words[1]), words[2], { condition: 'nx' });
  return { steps: [step], combine: ([reply]) => Number(reply !== null) };
}

function setex(unit: ExpiryUnit): Planner {
  return ([name, key, time, value], { database }) =>
    planOf(
      setStep(database.keyOf(key), value, { expiry: expiryOf(time, unit, { command: keywordOf(name) }) }),
    );
}

function getset(words: Words, { database }: Scope): Plan {
  return planOf(setStep(database.keyOf(words[1]), words[2], { gets: true }));
}

/** Plans a step for each key. A connection joins them, as it does with the commands of a transaction. */
function mset(words: Words, { database }: Scope): Pick<Plan, 'combine'> & { readonly steps: KeyStep[] } {
  if (words.length % 2 === 0) throw wrongArity(keywordOf(words[0]));
  const steps: KeyStep[] = [];
  for (let at = 1; at < words.length; at += 2)
    steps.push(setStep(database.keyOf(words[at]), words[at + 1], {}));
  return { steps, combine: () => ok };
}

function msetnx(words: Words, scope: Scope): Plan {
  const plan = mset(words, scope);
  const uses = plan.steps.map(({ key }) => ({ key, hint: hints.changes }));
  return planOf(
    jointStep(uses, (entries, nowMs) => {
      if (uses.some(({ key }) => entries.get(nameOf(key)) !== undefined)) return 0;
      runPlanOn(entries, plan, nowMs);
      return 1;
    }),
  );
}

function setStep(key: Buffer, valueWord: Buffer | undefined, options: SetOptions): KeyStep {
  const value = storedString(valueWord!);
  const { condition, gets = false, expiry } = options;
  const replyTo = (entry: Entry | undefined, plain: Reply): Reply => (gets ? stringOf(entry) : plain);
  return {
    key,
    hint: hintOf(options),
    apply(entry, nowMs) {
      if (condition === (entry === undefined ? 'xx' : 'nx')) return { reply: replyTo(entry, null), entry };
      const next =
        expiry === 'keep'
          ? { value, expiresAtMs: entry?.expiresAtMs }
          : entryOf(value, expiry?.(nowMs), nowMs);
      return { reply: replyTo(entry, ok), entry: next };
    },
  };
}

function hintOf({ condition, gets = false, expiry }: SetOptions): Hint {
  if (condition === 'nx') return hints.creates;
  return condition === undefined && !gets && expiry !== 'keep' ? hints.overwrites : hints.changes;
}

/** As in Redis, an option may be repeated, but not combined with one that contradicts it. */
function setOptionsOf(words: Words): SetOptions {
  let condition: SetOptions['condition'];
  let gets = false;
  let lifetime: ExpiryUnit | 'keepttl' | undefined;
  let time: Buffer | undefined;
  for (let at = 3; at < words.length; at += 1) {
    const option = keywordOf(words[at]);
    const fitsLifetime = (lifetime ?? option) === option;
    if ((option === 'nx' || option === 'xx') && (condition ?? option) === option) condition = option;
    else if (option === 'get') gets = true;
    else if (option === 'keepttl' && fitsLifetime) lifetime = option;
    else if (isExpiryUnit(option) && fitsLifetime && at + 1 < words.length) {
      lifetime = option;
      time = words[++at];
    } else throw syntaxError();
  }
  if (lifetime === 'keepttl') return { condition, gets, expiry: 'keep' };
  return { condition, gets, expiry: lifetime && expiryOf(time, lifetime, { command: 'set' }) };
}
