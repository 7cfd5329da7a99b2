import type { Reply } from '../resp/reply.js';
import { keyOf, type Words } from './arguments.js';
import { type Entry, hints, type Plan, planOf, type Step } from './step.js';

type Look = (entry: Entry | undefined, nowMs: number) => Reply;

const stepsOf = (look: Look): ((key: Buffer | undefined) => Step) => {
  const apply: Step['apply'] = (entry, nowMs) => ({ reply: look(entry, nowMs), entry });
  return (key) => ({ key: keyOf(key), apply, hint: hints.reads });
};

function ofOneKey(look: Look): (words: Words) => Plan {
  const stepOf = stepsOf(look);
  return (words) => planOf(stepOf(words[1]));
}

function ofEachKey(look: Look, combine: Plan['combine']): (words: Words) => Plan {
  const stepOf = stepsOf(look);
  return (words) => ({ steps: words.slice(1).map(stepOf), combine });
}

export function sum(replies: readonly Reply[]): number {
  return replies.filter((reply) => reply === 1).length;
}

/** The cluster decides when a key has expired. If it returns a key that has expired by the gateway's clock, the time left is 0. */
function timeLeft(unitMs: number): Look {
  return (entry, nowMs) => {
    if (entry === undefined) return -2;
    if (entry.expiresAtMs === undefined) return -1;
    return Math.round(Math.max(0, entry.expiresAtMs - nowMs) / unitMs);
  };
}

const value: Look = (entry) => entry?.value ?? null;

export const get = ofOneKey(value);
export const mget = ofEachKey(value, (replies) => replies);
export const strlen = ofOneKey((entry) => entry?.value.length ?? 0);
export const exists = ofEachKey((entry) => Number(entry !== undefined), sum);
export const type = ofOneKey((entry) => ({ status: entry === undefined ? 'none' : 'string' }));
export const ttl = ofOneKey(timeLeft(1000));
export const pttl = ofOneKey(timeLeft(1));
