/** The options of conditional writes. The client and the embedded store read them alike. */
import { nameOfType } from '../encoding/bytes.js';
import { refused } from '../errors/not-applied.js';

/** A version as callers hand it in, also after a trip through JSON. */
export interface VersionFields {
  readonly timestamp: number;
  readonly node: number;
}

/** A checked condition. */
export interface Condition {
  /** The version that the key must have. If it is undefined, the key must be absent. */
  readonly ifVersion: VersionFields | undefined;
  /** The new value expires when the replaced one would have. */
  readonly keepTtl: boolean;
}

interface ConditionOptions {
  readonly ifAbsent?: unknown;
  readonly ifVersion?: unknown;
  readonly keepTtl?: unknown;
  readonly ttlMs?: unknown;
  readonly expiresAtMs?: unknown;
}

/**
 * Returns the condition in the options of a put or delete, or undefined if the write is unconditional. An
 * `ifVersion` that is present but undefined is refused: `{ ifVersion: entry?.version }` would otherwise
 * overwrite whatever another writer has just created.
 *
 * @throws TypeError, or KvError `invalid-argument` for options that contradict each other
 */
export function conditionOf(options: object): Condition | undefined {
  const { ifAbsent, ifVersion } = options as ConditionOptions;
  const keepsTtl = checkedKeepTtl(options);
  const needsAbsence = isSet(ifAbsent, 'ifAbsent');
  if (needsAbsence && ifVersion !== undefined) throw refused('ifAbsent and ifVersion: give only one of them');
  if (!needsAbsence && 'ifVersion' in options) {
    if (ifVersion === undefined || ifVersion === null) {
      throw new TypeError(
        `ifVersion: a version is needed, not ${nameOfType(ifVersion)}; an absent key has none, so put it with ifAbsent: true`,
      );
    }
    return { ifVersion: checkedVersion(ifVersion, 'ifVersion'), keepTtl: keepsTtl };
  }
  if (keepsTtl) throw refused('keepTtl: it needs ifVersion, which names the entry whose expiry is kept');
  return needsAbsence ? ifAbsentCondition : undefined;
}

/** Returns whether an `update` keeps the key's expiry, which it does unless its options say otherwise. */
export function updateKeepsTtl(options: ConditionOptions): boolean {
  const { keepTtl, ttlMs, expiresAtMs } = options;
  return keepTtl === undefined ? ttlMs === undefined && expiresAtMs === undefined : checkedKeepTtl(options);
}

/**
 * Refuses a `touch` without a time. A forgotten option would otherwise make a session last for ever.
 *
 * @throws KvError `invalid-argument` unless the options give an expiry, or remove it with `keepTtl: false`
 */
export function refuseTouchWithoutTime(options: ConditionOptions): void {
  if (!updateKeepsTtl(options)) return;
  throw refused('touch: ttlMs or expiresAtMs is needed; to remove the expiry, give keepTtl: false');
}

/**
 * Refuses conditions in the options of a method that writes many keys or returns no result.
 *
 * @throws KvError `invalid-argument` if the options name a condition
 */
export function refuseConditions(options: unknown, method: string): void {
  if (typeof options !== 'object' || options === null) return;
  const name = ['ifAbsent', 'ifVersion', 'keepTtl'].find((option) => option in options);
  if (name === undefined) return;
  throw refused(`${name}: ${method} takes no conditions; call the store's put or delete for each key`);
}

const ifAbsentCondition: Condition = { ifVersion: undefined, keepTtl: false };

function checkedKeepTtl({ keepTtl, ttlMs, expiresAtMs }: ConditionOptions): boolean {
  const keepsTtl = isSet(keepTtl, 'keepTtl');
  if (keepsTtl && (ttlMs !== undefined || expiresAtMs !== undefined)) {
    throw refused(`keepTtl and ${ttlMs === undefined ? 'expiresAtMs' : 'ttlMs'}: give only one of them`);
  }
  return keepsTtl;
}

function isSet(flag: unknown, name: string): boolean {
  if (flag === undefined || typeof flag === 'boolean') return flag === true;
  throw new TypeError(`${name}: true or false is needed, not ${nameOfType(flag)}`);
}

/**
 * Checks a version and returns a copy, since the caller may change its object while the write is in flight.
 */
export function checkedVersion(version: unknown, option: string): VersionFields {
  const { timestamp, node } = (version ?? {}) as Partial<Record<keyof VersionFields, unknown>>;
  if (typeof timestamp !== 'number' || typeof node !== 'number') {
    const given = typeof version === 'object' && version !== null ? 'another object' : nameOfType(version);
    throw new TypeError(
      `${option}: the version of an entry or of a write is needed, { timestamp, node } with two numbers, not ${given}`,
    );
  }
  if (Number.isSafeInteger(timestamp) && timestamp > 0 && node === node >>> 0) return { timestamp, node };
  throw refused(`${option}: { timestamp: ${timestamp}, node: ${node} } is not a version that a store issues`);
}
