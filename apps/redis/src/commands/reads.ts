import type { Reply } from '../resp/reply.js';
import { type Entry, stringOf, typeOf } from '../values/value.js';
import { type KeyCommand, type KeyCommands, keyPlaces, type Planner, reader } from './command.js';
import { hints, type KeyStep, type Plan, planOf } from './step.js';

type Look = (entry: Entry | undefined, nowMs: number) => Reply;

const byMetadata = { ignoresValue: true };

const exists = ofEachKey((entry) => Number(entry !== undefined), sum, byMetadata);

export const readCommands: KeyCommands = {
  get: ofOneKey(stringOf),
  mget: ofEachKey(stringOrNull, (replies) => replies),
  strlen: ofOneKey((entry) => stringOf(entry)?.length ?? 0),
  exists,
  touch: exists,
  type: ofOneKey((entry) => ({ status: entry === undefined ? 'none' : typeOf(entry.value) })),
  // The cluster decides when a key has expired. If it returns a key that has expired by the gateway's clock, the time left is 0.
  ttl: ofExpiry((atMs, nowMs) => Math.round(Math.max(0, atMs - nowMs) / 1000)),
  pttl: ofExpiry((atMs, nowMs) => Math.round(Math.max(0, atMs - nowMs))),
  expiretime: ofExpiry((atMs) => Math.round(atMs / 1000)),
  pexpiretime: ofExpiry((atMs) => Math.round(atMs)),
};

export function sum(replies: readonly Reply[]): number {
  return replies.filter((reply) => reply === 1).length;
}

function applying(look: Look): KeyStep['apply'] {
  return (entry, nowMs) => ({ reply: look(entry, nowMs), entry });
}

function ofOneKey(look: Look, { ignoresValue = false } = {}): KeyCommand {
  const apply = applying(look);
  return reader(2, (words, { database }) =>
    planOf({ key: database.keyOf(words[1]), apply, hint: hints.reads, ignoresValue }),
  );
}

function ofEachKey(look: Look, combine: Plan['combine'], { ignoresValue = false } = {}): KeyCommand {
  const apply = applying(look);
  const plan: Planner = (words, { database }) => ({
    steps: words
      .slice(1)
      .map((word) => ({ key: database.keyOf(word), apply, hint: hints.reads, ignoresValue })),
    combine,
  });
  return reader(-2, plan, keyPlaces.all);
}

function ofExpiry(look: (atMs: number, nowMs: number) => number): KeyCommand {
  return ofOneKey((entry, nowMs) => {
    if (entry === undefined) return -2;
    return entry.expiresAtMs === undefined ? -1 : look(entry.expiresAtMs, nowMs);
  }, byMetadata);
}

function stringOrNull(entry: Entry | undefined): Reply {
  return entry !== undefined && typeOf(entry.value) === 'string' ? stringOf(entry) : null;
}
