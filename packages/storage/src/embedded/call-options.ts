import {
  checkNames,
  type Condition,
  conditionOf,
  nameOfType,
  namesOf,
  refuseConditions,
  refuseSeconds,
} from '@kv/arguments';
import { KvError } from '@kv/errors';

import { ttlMsMax, updateTimeoutMsDefault, updateTimeoutMsMax } from '../limits.js';
import { integer } from '../options.js';
import type { Clock } from '../ports.js';
import type {
  BatchOperation,
  DeleteIfOptions,
  PutIfAbsentOptions,
  PutIfVersionOptions,
  PutOptions,
  RangeOptions,
  UpdateOptions,
} from './store.js';

const lifetime = { ttlMs: true, expiresAtMs: true } as const;
const lifetimeNames = namesOf<PutOptions>(lifetime);
const putNames = namesOf<PutIfAbsentOptions & PutIfVersionOptions>({
  ...lifetime,
  ifAbsent: true,
  ifVersion: true,
  keepTtl: true,
});
const deleteNames = namesOf<DeleteIfOptions>({ ifVersion: true });
const updateNames = namesOf<UpdateOptions>({ ...lifetime, timeoutMs: true });

/**
 * A delete accepts these names too, because many callers build all operations alike, with an unused value.
 */
const operationNames = namesOf<Extract<BatchOperation<unknown, unknown>, { type: 'put' }>>({
  type: true,
  key: true,
  value: true,
  ttlMs: true,
  expiresAtMs: true,
});

const rangeNames = namesOf<RangeOptions<unknown>>({
  prefix: true,
  gt: true,
  gte: true,
  lt: true,
  lte: true,
  reverse: true,
  limit: true,
});

export function checkRange<Range extends RangeOptions<unknown>>(range: Range): Range {
  return checkNames(range, rangeNames);
}

export function checkOperation(operation: BatchOperation<unknown, unknown>): void {
  for (const name in operation) {
    // Nearly all operations have only these names, and comparing is faster than the set lookup.
    if (name === 'type' || name === 'key' || name === 'value' || operationNames.has(name)) continue;
    refuseConditions(operation, 'batch');
    checkNames(operation, operationNames);
  }
}

/** @throws TypeError unless `items` is an iterable other than a string */
export function listOf<Item>(items: Iterable<Item>, what: string): readonly Item[] {
  if (Array.isArray(items)) return items as Item[];
  if (
    typeof (items as Partial<Iterable<Item>> | null)?.[Symbol.iterator] === 'function' &&
    typeof items !== 'string'
  ) {
    return [...items];
  }
  throw new TypeError(
    `${what}: an array or something else that can be iterated over is needed, not ${nameOfType(items)}`,
  );
}

/** Stands for an expiry that lies in the past. */
export const gone = -1;

/** A delete stores this empty value. */
export const nothing = new Uint8Array(0);

/** @returns when the entry expires, in Unix milliseconds, or 0 for never, or `gone` */
export function expiryOfPut(options: PutOptions, clock: Clock): number {
  return expiryOf(checkNames(options, putNames), clock);
}

export function expiryOfTouch(options: PutOptions, clock: Clock): number {
  return expiryOf(checkNames(options, lifetimeNames), clock);
}

export function expiryOfIncrement(options: PutOptions, clock: Clock): number {
  return changedExpiryOf(checkNames(options, lifetimeNames), clock) ?? 0;
}

/** Like `expiryOf`, but undefined if the options leave the expiry alone. As in the client, `ttlMs: 0` means never. */
export function changedExpiryOf({ ttlMs, expiresAtMs }: PutOptions, clock: Clock): number | undefined {
  if (expiresAtMs === undefined && (ttlMs === undefined || ttlMs === 0)) return ttlMs;
  return expiryOf({ ttlMs, expiresAtMs }, clock);
}

/** `keys.forEach(store.delete, store)` passes an index where the options are. */
export function conditionOfDelete(options: object | number): Condition | undefined {
  return typeof options === 'number' ? undefined : conditionOf(checkNames(options, deleteNames));
}

/** Checks the options and returns a copy, since the call may have to wait for its turn. */
export function checkedUpdateOptions(
  options: UpdateOptions,
  clock: Clock,
): UpdateOptions & { readonly timeoutMs: number } {
  const { ttlMs, expiresAtMs, timeoutMs = updateTimeoutMsDefault } = checkNames(options, updateNames);
  changedExpiryOf(options, clock);
  return {
    ttlMs,
    expiresAtMs,
    timeoutMs: integer('timeoutMs', timeoutMs, { min: 1, max: updateTimeoutMsMax }),
  };
}

export function expiryOf({ ttlMs, expiresAtMs }: PutOptions, clock: Clock): number {
  if (ttlMs === undefined && expiresAtMs === undefined) return 0;
  const now = Math.floor(clock.nowMs());
  if (expiresAtMs === undefined) return now + integer('ttlMs', ttlMs, { min: 1, max: ttlMsMax });
  if (ttlMs !== undefined) {
    throw new KvError('invalid-argument', 'ttlMs, expiresAtMs: give one of them, not both');
  }
  const at = integer('expiresAtMs', expiresAtMs, { min: Number.MIN_SAFE_INTEGER, max: now + ttlMsMax });
  refuseSeconds(at);
  return at > now ? at : gone;
}
