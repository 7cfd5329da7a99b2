import { ok, type Reply } from '../resp/reply.js';
import { keyOf, keywordOf, syntaxError, valueOf, type Words, wrongArity } from './arguments.js';
import { entryOf, type Expiry, expiryOf, type ExpiryUnit, isExpiryUnit } from './expiry.js';
import { type Entry, type Hint, hints, type Plan, planOf, type Step } from './step.js';

interface SetOptions {
  readonly condition?: 'nx' | 'xx' | undefined;
  /** Makes the command reply with the old value. */
  readonly gets?: boolean;
  readonly expiry?: Expiry | 'keep' | undefined;
}

export function set(words: Words): Plan {
  return planOf(setStep(words[1], words[2], words.length === 3 ? {} : setOptionsOf(words)));
}

export function setnx(words: Words): Plan {
  const step = setStep(words[1], words[2], { condition: 'nx' });
  return { steps: [step], combine: ([reply]) => Number(reply !== null) };
}

export function setex(unit: ExpiryUnit): (words: Words) => Plan {
  return ([name, key, time, value]) =>
    planOf(setStep(key, value, { expiry: expiryOf(time, unit, { command: keywordOf(name) }) }));
}

export function getset(words: Words): Plan {
  return planOf(setStep(words[1], words[2], { gets: true }));
}

export function mset(words: Words): Plan {
  if (words.length % 2 === 0) throw wrongArity('mset');
  const steps: Step[] = [];
  for (let at = 1; at < words.length; at += 2) steps.push(setStep(words[at], words[at + 1], {}));
  return { steps, combine: () => ok };
}

function setStep(keyWord: Buffer | undefined, valueWord: Buffer | undefined, options: SetOptions): Step {
  const key = keyOf(keyWord);
  const value = valueOf(valueWord);
  const { condition, gets = false, expiry } = options;
  const replyTo = (entry: Entry | undefined, plain: Reply): Reply => (gets ? (entry?.value ?? null) : plain);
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
