/** The argument and the result of `commit`. The client and the embedded store read them alike. */
import { isKvError, type KvError } from '@kv/errors';

import { nameOfType } from '../encoding/bytes.js';
import type { Replaced } from '../encoding/replaced.js';
import { beforeWrite, notApplied, refused } from '../errors/not-applied.js';
import { commitKeysMax } from '../limits.js';
import { conditionOf, type VersionFields } from '../options/conditions.js';
import { checkNames, namesOf } from '../options/option-names.js';
import { checkedBy } from '../updates/counters.js';
import { errorOfItem, type GivenKey, placeOf, typeErrorAt } from './places.js';
import { commitTooLarge } from './too-large.js';

/** The key must have this version, or be absent, deleted or expired. */
export type CommitCheck<Key> = { readonly key: Key } & (
  { readonly ifVersion: VersionFields } | { readonly ifAbsent: true }
);

/** Without any of these options the value never expires. */
export interface WriteLifetime {
  readonly ttlMs?: number | undefined;
  /** The expiry in Unix milliseconds. A time in the past deletes the key. */
  readonly expiresAtMs?: number | undefined;
  /** The new value expires when the replaced one would have. Default false. */
  readonly keepTtl?: boolean | undefined;
}

/** The expiry applies only if the increment creates the key. */
export type IncrementLifetime = Omit<WriteLifetime, 'keepTtl'>;

export type CommitWrite<Key, Value> =
  | ({ readonly type: 'put'; readonly key: Key; readonly value: Value } & WriteLifetime)
  | { readonly type: 'delete'; readonly key: Key }
  /** An absent key counts as 0, and `by` defaults to 1. */
  | ({
      readonly type: 'increment';
      readonly key: Key;
      readonly by?: number | bigint | undefined;
    } & IncrementLifetime);

/** A commit has up to 1,024 keys, each with at most one check and one write. */
export interface Commit<Key, Value> {
  readonly checks?: Iterable<CommitCheck<Key>> | undefined;
  readonly writes?: Iterable<CommitWrite<Key, Value>> | undefined;
}

export type CommitResult<Key, Version> =
  /** `versions` has the new version of each write, in their order. If there are increments, `sums` has the sum of each. */
  | { readonly applied: true; readonly versions: Version[]; readonly sums?: bigint[] }
  /** Nothing has changed. `failedKeys` has at least one of the keys whose check does not hold. */
  | { readonly applied: false; readonly failedKeys: Key[] };

/** A key's bytes as a string, for maps. */
export type KeyName = string;

export interface EncodedCheck extends GivenKey {
  readonly key: Buffer;
  /** The version is undefined if the key must be absent. */
  readonly ifVersion: VersionFields | undefined;
}

export interface EncodedWrite extends WriteLifetime, GivenKey {
  readonly key: Buffer;
  /** The value is undefined for a delete. */
  readonly value: Buffer | undefined;
  /** The value is an amount to add, as decimal text. */
  readonly isIncrement?: boolean;
}

export interface EncodedCommit {
  readonly checks: ReadonlyMap<KeyName, EncodedCheck>;
  readonly writes: ReadonlyMap<KeyName, EncodedWrite>;
  /** Asks for the entries of the checked keys with a refusal. A store may ignore it. */
  readonly wantsEntries?: boolean;
}

export interface Encoders<Key, Value> {
  /** The prefix that `encodeKey` adds. Errors name it. */
  readonly prefix?: string | undefined;
  /** Both return bytes of their own, and throw if a limit is exceeded. */
  encodeKey(key: Key): Buffer;
  encodeValue(value: Value, replaced?: Replaced): Buffer;
  /** Checks the lifetime, and returns the expiry in Unix milliseconds, 0 for never, or undefined if it has passed. */
  expiryOf(lifetime: WriteLifetime): number | undefined;
}

const commitNames = namesOf<Commit<unknown, unknown>>({ checks: true, writes: true });
export const conditionNames = ['ifVersion', 'ifAbsent', 'ifPresent', 'ifDigest'];
const checkFields = new Set(['key', 'ifVersion', 'ifAbsent']);
export const lifetimeNames = namesOf<WriteLifetime>({ ttlMs: true, expiresAtMs: true, keepTtl: true });
export const incrementNames = namesOf<IncrementLifetime>({ ttlMs: true, expiresAtMs: true });
const writeFields = new Set(['type', 'key', 'value', ...lifetimeNames]);
const incrementFields = new Set(['type', 'key', 'by', ...incrementNames]);

/** Checks and encodes a commit. Its errors are `not-applied`. */
export function encodeCommit<Key, Value>(
  commit: Commit<Key, Value>,
  encoders: Encoders<Key, Value>,
): EncodedCommit {
  beforeWrite(() => checkNames(commit, commitNames));
  const { prefix } = encoders;
  const keys = new CommitKeys();
  const checks = new Map<KeyName, EncodedCheck>();
  const writes = new Map<KeyName, EncodedWrite>();
  forEachItem(commit.checks, { list: 'checks', prefix }, (check) => {
    const condition = conditionOf(checkNames(check, checkFields));
    if (condition === undefined) throw refused('a check needs ifVersion or ifAbsent: true');
    const key = encoders.encodeKey(check.key);
    const name = keys.add(key);
    if (checks.has(name)) throw refused('a commit has at most one check of each key');
    checks.set(name, { key, ifVersion: condition.ifVersion, givenKey: check.key, prefix });
  });
  forEachItem(commit.writes, { list: 'writes', prefix }, (item) => {
    refuseOptions(item, conditionNames, 'a write takes no condition; add it to the checks');
    if (item.type === 'delete') refuseOptions(item, lifetimeNames, 'a delete takes no expiry');
    const write = encodeWrite(checkNames(item, fieldsOfWrite(item)), encoders);
    const name = keys.add(write.key);
    if (writes.has(name)) throw refused('a commit has at most one write of each key');
    writes.set(name, write);
  });
  return { checks, writes };
}

/** The type decides which fields a write may have, so a wrong type is refused before any field. */
function fieldsOfWrite({ type }: { readonly type: unknown }): ReadonlySet<string> {
  if (type === 'put' || type === 'delete') return writeFields;
  if (type === 'increment') return incrementFields;
  const given = typeof type === 'string' ? `'${type}'` : nameOfType(type);
  throw refused(`type: a write of a commit is 'put', 'delete' or 'increment', not ${given}`);
}

export function encodeWrite<Key, Value>(
  write: CommitWrite<Key, Value>,
  encoders: Encoders<Key, Value>,
  replacedAt?: (key: Buffer) => Replaced | undefined,
): EncodedWrite {
  const givenKey = write.key;
  const { prefix } = encoders;
  const key = encoders.encodeKey(givenKey);
  if (write.type === 'delete') return { key, value: undefined, givenKey, prefix };
  if (write.type === 'increment') {
    const { by = 1, ttlMs, expiresAtMs } = write;
    const value = Buffer.from(checkedBy(by).toString());
    encoders.expiryOf(write);
    return { key, value, isIncrement: true, ttlMs, expiresAtMs, givenKey, prefix };
  }
  const { ttlMs, expiresAtMs, keepTtl = false } = write;
  if (typeof keepTtl !== 'boolean')
    throw new TypeError(`keepTtl: true or false is needed, not ${nameOfType(keepTtl)}`);
  if (keepTtl && (ttlMs ?? expiresAtMs) !== undefined)
    throw refused('keepTtl, ttlMs and expiresAtMs: give only one of them');
  const value = encoders.encodeValue(write.value, replacedAt?.(key));
  return encoders.expiryOf(write) === undefined
    ? { key, value: undefined, givenKey, prefix }
    : { key, value, ttlMs, expiresAtMs, keepTtl, givenKey, prefix };
}

/** Counts the different keys of a commit. */
export class CommitKeys {
  readonly #names = new Set<KeyName>();

  /** Returns the key's name. @throws KvError `invalid-argument` if the key is one too many */
  add(key: Buffer): KeyName {
    const name = key.toString('latin1');
    if (this.#names.size === commitKeysMax && !this.#names.has(name))
      throw commitTooLarge(commitKeysMax, 'keys, including those that are only read or checked');
    this.#names.add(name);
    return name;
  }
}

/** Refuses options that would otherwise be ignored. An undefined `ifVersion` counts too, as it does for `conditionOf`. */
export function refuseOptions(options: unknown, names: Iterable<string>, reason: string): void {
  if (!isObject(options)) return;
  const given = options as Record<string, unknown>;
  for (const name of names) {
    const isSet = name === 'ifVersion' ? name in given : (given[name] ?? false) !== false;
    if (isSet) throw refused(`${name}: ${reason}`);
  }
}

/** An error names the key of its item, and its place, as in `writes[3]`. */
function forEachItem<Item extends { readonly key: unknown }>(
  items: Iterable<Item> | undefined = [],
  { list, prefix }: { readonly list: 'checks' | 'writes'; readonly prefix: string | undefined },
  take: (item: Item) => void,
): void {
  if (!isObject(items) || !(Symbol.iterator in items))
    throw new TypeError(`${list}: an array is needed, not ${nameOfType(items)}`);
  let index = 0;
  for (const item of items) {
    if (!isObject(item)) throw new TypeError(`${list}: each must be an object, not ${nameOfType(item)}`);
    try {
      take(item);
    } catch (error) {
      throw errorAt(placeOf(list, index), error, { givenKey: item.key, prefix });
    }
    index += 1;
  }
}

function errorAt(place: string, error: unknown, item: GivenKey): unknown {
  if (isKvError(error)) return errorOfItem(notApplied(error) as KvError, place, item);
  return typeErrorAt(place, error) ?? error;
}

function isObject(value: unknown): boolean {
  return typeof value === 'object' && value !== null;
}
