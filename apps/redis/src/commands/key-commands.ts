import { type Words, wrongArity } from './arguments.js';
import { decr, decrby, incr, incrby } from './counters.js';
import { del, getdel } from './deletes.js';
import { expire, getex, persist } from './expire.js';
import { exists, get, mget, pttl, strlen, ttl, type } from './reads.js';
import { getset, mset, set, setex, setnx } from './set.js';
import type { Plan } from './step.js';

export interface KeyCommand {
  /** The number of words, including the command's name. As in Redis, -N means at least N. */
  readonly arity: number;
  /** @throws CommandError */
  readonly plan: (words: Words) => Plan;
}

/** The commands on keys. Each is written once, for connections, transactions and scripts. */
export const keyCommands: ReadonlyMap<string, KeyCommand> = new Map(
  Object.entries({
    get: { arity: 2, plan: get },
    mget: { arity: -2, plan: mget },
    strlen: { arity: 2, plan: strlen },
    exists: { arity: -2, plan: exists },
    type: { arity: 2, plan: type },
    ttl: { arity: 2, plan: ttl },
    pttl: { arity: 2, plan: pttl },

    set: { arity: -3, plan: set },
    setnx: { arity: 3, plan: setnx },
    setex: { arity: 4, plan: setex('ex') },
    psetex: { arity: 4, plan: setex('px') },
    getset: { arity: 3, plan: getset },
    mset: { arity: -3, plan: mset },

    incr: { arity: 2, plan: incr },
    incrby: { arity: 3, plan: incrby },
    decr: { arity: 2, plan: decr },
    decrby: { arity: 3, plan: decrby },

    del: { arity: -2, plan: del },
    unlink: { arity: -2, plan: del },
    getdel: { arity: 2, plan: getdel },

    expire: { arity: -3, plan: expire('ex') },
    pexpire: { arity: -3, plan: expire('px') },
    expireat: { arity: -3, plan: expire('exat') },
    pexpireat: { arity: -3, plan: expire('pxat') },
    persist: { arity: 2, plan: persist },
    getex: { arity: -2, plan: getex },
  }),
);

export function fitsArity(arity: number, { length }: Words): boolean {
  return arity < 0 ? length >= -arity : length === arity;
}

/** @throws CommandError */
export function checkArity(name: string, arity: number, words: Words): void {
  if (!fitsArity(arity, words)) throw wrongArity(name);
}
