/** The options of conditional writes. The client and the embedded store read them alike. */
import { sha256 } from '../adapters/sha256.adapter.js';
import { nameOfType } from '../encoding/bytes.js';
import { refused } from '../errors/not-applied.js';

/** A version as callers hand it in, also after a trip through JSON. */
export interface VersionFields {
  readonly timestamp: number;
  readonly node: number;
}

/** The options of a write that needs the key to have a value, of any version. */
export interface IfPresentOptions {
  /** Writes only if the key has a value. A key that was deleted or has expired has none. */
  readonly ifPresent: true;
  /** The stored bytes must also have this SHA-256 digest, in hexadecimal. A touch changes the version, but not the digest. */
  readonly ifDigest?: string;
}

/** The condition that a key has a value. */
export interface Presence {
  /** The SHA-256 digest that the value must have, in lower-case hexadecimal. If it is undefined, any value passes. */
  readonly digest: string | undefined;
}

/** A checked condition. If it has neither a version nor a presence, the key must be absent. */
export interface Condition {
  readonly ifVersion: VersionFields | undefined;
  readonly presence?: Presence | undefined;
  /** The new value expires when the replaced one would have. */
  readonly keepTtl: boolean;
}

interface ConditionOptions {
  readonly ifAbsent?: unknown;
  readonly ifVersion?: unknown;
  readonly ifPresent?: unknown;
  readonly ifDigest?: unknown;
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
  if ('ifPresent' in options || 'ifDigest' in options) {
    if (needsAbsence || 'ifVersion' in options)
      throw refused(`ifPresent and ${needsAbsence ? 'ifAbsent' : 'ifVersion'}: give only one of them`);
    return { ifVersion: undefined, presence: presenceOf(options), keepTtl: keepsTtl };
  }
  if (needsAbsence && ifVersion !== undefined) throw refused('ifAbsent and ifVersion: give only one of them');
  if (!needsAbsence && 'ifVersion' in options) {
    if (ifVersion === undefined || ifVersion === null) {
      throw new TypeError(
        `ifVersion: a version is needed, not ${nameOfType(ifVersion)}; an absent key has none, so put it with ifAbsent: true`,
      );
    }
    return { ifVersion: checkedVersion(ifVersion, 'ifVersion'), keepTtl: keepsTtl };
  }
  if (keepsTtl) throw refused('keepTtl: it needs ifVersion or ifPresent, so that there is an expiry to keep');
  return needsAbsence ? ifAbsentCondition : undefined;
}

/** Returns whether a key with this value passes the condition. An absent key has the value `undefined`. */
export function isPresent({ digest }: Presence, value: Uint8Array | undefined): boolean {
  return value !== undefined && (digest === undefined || sha256(value) === digest);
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
  const name = ['ifAbsent', 'ifVersion', 'ifPresent', 'ifDigest', 'keepTtl'].find(
    (option) => option in options,
  );
  if (name === undefined) return;
  throw refused(`${name}: ${method} takes no conditions; call the store's put or delete for each key`);
}

const ifAbsentCondition: Condition = { ifVersion: undefined, keepTtl: false };

/** An option that is given as undefined is refused, because the write would silently get a weaker condition. */
function presenceOf(options: ConditionOptions): Presence {
  const { ifPresent, ifDigest } = options;
  if (!('ifPresent' in options)) throw refused('ifDigest: it needs ifPresent: true');
  if (ifPresent !== true) {
    const given = ifPresent === false ? 'false' : nameOfType(ifPresent);
    throw new TypeError(
      `ifPresent: true is needed, not ${given}; to write without a condition, leave it out`,
    );
  }
  if (!('ifDigest' in options)) return { digest: undefined };
  if (typeof ifDigest !== 'string')
    throw new TypeError(`ifDigest: a string is needed, not ${nameOfType(ifDigest)}`);
  if (/^[0-9a-f]{64}$/i.test(ifDigest)) return { digest: ifDigest.toLowerCase() };
  throw refused('ifDigest: a SHA-256 digest of 64 hexadecimal digits is needed');
}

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
