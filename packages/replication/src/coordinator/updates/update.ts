/** The updates that are built into a node: pure functions from the state of a key to its next one (rule 27). */
import { addToCounter } from '@kv/arguments';
import { compareVersions, physicalMs, type Version } from '@kv/hlc';
import { isExpired, type RecordView } from '@kv/storage';

/** An entry, or the tombstone in its place. */
export interface KeyState {
  /** The value is undefined if the key is absent, deleted or expired. */
  readonly value: Uint8Array | undefined;
  /** The version's `node` is 0 if no write of the key is known. */
  readonly version: Version;
  /** The expiry in Unix milliseconds, or 0 if the entry never expires. */
  readonly expiresAtMs: number;
  readonly operationId?: Uint8Array | undefined;
}

/** A `ttlMs` of 0 means that the entry never expires. */
export type Update =
  /** A fence always takes a ballot, so no update below its lower bound can take effect afterwards (rule 58). */
  | { readonly kind: 'read'; readonly isFence?: boolean }
  | {
      readonly kind: 'write';
      /** The value is undefined for a delete. */
      readonly value: Uint8Array | undefined;
      readonly ttlMs: number | 'keep';
      /** A write without a condition is the `set` of the protocol's rules. */
      readonly condition?: 'absent' | Version | undefined;
      readonly operationId?: Uint8Array | undefined;
    }
  /** The time to live applies only if the key is created. */
  | { readonly kind: 'increment'; readonly by: bigint; readonly ttlMs: number }
  | { readonly kind: 'touch'; readonly ttlMs: number };

export interface UpdateRequest {
  /** A key has 1 byte to 1 KiB. */
  readonly key: Uint8Array;
  readonly update: Update;
  /** The bounds limit the timestamp of the update's version (rule 11). 0 or undefined means no bound. */
  readonly lowerBound?: number | undefined;
  readonly upperBound?: number | undefined;
  /** If the update changes the key, `before` may come with an empty value. Default false. */
  readonly omitPrevious?: boolean | undefined;
  /** If this is true, the result waits until all owners hold it. Default false. */
  readonly waitsForAll?: boolean | undefined;
  /**
   * The update may take effect twice, as a touch or a plain write may. So it starts over where other updates end as `unknown`. Default
   * false.
   */
  readonly isRepeatable?: boolean | undefined;
}

export interface UpdateResult {
  readonly before: KeyState;
  /** The new state, or undefined if nothing has changed. Its value may come back empty, except after an increment. */
  readonly after: KeyState | undefined;
}

/**
 * @param version the version that the new state gets
 * @returns undefined if the update changes nothing
 * @throws KvError `invalid-argument` if an increment meets no counter, or overflows
 */
export function applyUpdate(update: Update, state: KeyState, version: Version): KeyState | undefined {
  const expiryIn = (ttlMs: number): number => (ttlMs === 0 ? 0 : physicalMs(version.timestamp) + ttlMs);
  switch (update.kind) {
    case 'read':
      return undefined;
    case 'write': {
      const { value, ttlMs, condition, operationId } = update;
      if (!holds(condition, state)) return undefined;
      if (value === undefined) return tombstoneOf(version, operationId);
      const expiresAtMs = ttlMs === 'keep' ? state.expiresAtMs : expiryIn(ttlMs);
      return { value, version, expiresAtMs, operationId };
    }
    case 'increment': {
      const expiresAtMs = state.value === undefined ? expiryIn(update.ttlMs) : state.expiresAtMs;
      return { value: addToCounter(state.value, update.by), version, expiresAtMs };
    }
    case 'touch':
      return state.value && { value: state.value, version, expiresAtMs: expiryIn(update.ttlMs) };
  }
}

export function isFence({ update }: UpdateRequest): boolean {
  return update.kind === 'read' && update.isFence === true;
}

/** An expired record becomes a tombstone of the same version, so that no renewal brings it back to life. */
export function stateOf(record: RecordView, atMs: number): KeyState {
  const { version, expiresAtMs, operationId } = record;
  if (record.tombstone || isExpired(record, atMs)) return tombstoneOf(version, operationId);
  return { value: record.value, version, expiresAtMs, operationId };
}

export function tombstoneOf(version: Version, operationId?: Uint8Array): KeyState {
  return { value: undefined, version, expiresAtMs: 0, operationId };
}

function holds(condition: 'absent' | Version | undefined, { value, version }: KeyState): boolean {
  if (condition === undefined) return true;
  if (condition === 'absent') return value === undefined;
  return value !== undefined && compareVersions(version, condition) === 0;
}
