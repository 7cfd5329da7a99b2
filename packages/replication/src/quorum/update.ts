/** The updates that are built into a node: pure functions from the state of a key to its next one (rule *Accept*). */
import { addToCounter, isPresent, parseCounter, type Presence } from '@kv/arguments';
import { compareVersions, physicalMs, type Version, zeroTimestamp } from '@kv/hlc';
import { type EntryState, isExpired, readIntent, type RecordView, type TransactionId } from '@kv/storage';

export interface KeyState extends EntryState {
  readonly operationId?: Uint8Array | undefined;
  /** The entry that replaces this one if its transaction commits (rule *Intents*). */
  readonly intent?: { readonly id: TransactionId; readonly after: EntryState } | undefined;
}

/** A key passes this condition if it is absent, or if it has a value of this version. */
export type Condition = 'absent' | Version;

/** A put, a delete, or an increment of a commit. */
export interface Change {
  /** The value is undefined for a delete. */
  readonly value: Uint8Array | undefined;
  readonly ttlMs: number | 'keep';
  /** The value is an amount to add, as decimal text. The time to live applies only if the key is created (rule *Commit increments*). */
  readonly isIncrement?: boolean | undefined;
  /** A write without a condition is the `set` of the protocol's rules. */
  readonly condition?: Condition | Presence | undefined;
}

/** A `ttlMs` of 0 means that the entry never expires. */
export type Update =
  /** A fence always takes a ballot, so no update below its lower bound can take effect afterwards (rule *Fences*). */
  | { readonly kind: 'read'; readonly isFence?: boolean }
  | (Change & { readonly kind: 'write'; readonly operationId?: Uint8Array | undefined })
  /** The time to live applies only if the key is created. */
  | { readonly kind: 'increment'; readonly by: bigint; readonly ttlMs: number }
  | { readonly kind: 'touch'; readonly ttlMs: number }
  | TransactionStep;

/**
 * The updates that a commit is made of (rules *Prepare*, *Confirm*, *Decide* and *Settle*).
 * The key of `decide` and `close` is that of the transaction's status.
 */
export type TransactionStep = { readonly id: TransactionId } & (
  | (Change & { readonly kind: 'prepare'; readonly room?: Room | undefined })
  /** `look` reads a key that is only checked, and `confirm` one that was prepared. */
  | { readonly kind: 'look' | 'confirm' }
  /** The value lists the written keys. */
  | { readonly kind: 'decide'; readonly value: Uint8Array }
  | { readonly kind: 'close' }
  | { readonly kind: 'settle'; readonly isCommitted: boolean }
);

/** Says where a commit frees more than it stores (rule *Making room*). */
export interface Room {
  /** It does so under the quota of the prepared key. */
  readonly isInQuota: boolean;
  /** It does so on these owners of the key. */
  readonly members: number[];
}

/** How queues and forwarding treat one kind of update. */
interface Traits {
  /**
   * Says when the next owner gets an update that the previous one may have applied: `never`, after a `failure`, or already after a
   * short `silence`.
   */
  readonly resentAfter: 'never' | 'failure' | 'silence';
  /**
   * A change by this update gives the entry a new version,
   * so it is a try and cannot simply run again (rules *Update retries* and *Intents*).
   */
  readonly makesTry: boolean;
  /**
   * Says what the update does about another transaction's intent (rule *Blocked keys*).
   * One that `ends` intents frees waiting updates and memory, so it runs first, and also on a full store.
   */
  readonly atIntent: 'waits' | 'passes' | 'ends';
  /** The result needs a version even if the key has no record (rule *Confirm*). */
  readonly needsVersion: boolean;
}

const traits: Readonly<Record<Update['kind'], Traits>> = {
  read: { resentAfter: 'silence', makesTry: false, atIntent: 'waits', needsVersion: false },
  write: { resentAfter: 'never', makesTry: true, atIntent: 'waits', needsVersion: false },
  increment: { resentAfter: 'never', makesTry: true, atIntent: 'waits', needsVersion: false },
  touch: { resentAfter: 'never', makesTry: true, atIntent: 'waits', needsVersion: false },
  prepare: { resentAfter: 'never', makesTry: false, atIntent: 'waits', needsVersion: false },
  look: { resentAfter: 'silence', makesTry: false, atIntent: 'waits', needsVersion: true },
  confirm: { resentAfter: 'silence', makesTry: false, atIntent: 'passes', needsVersion: false },
  decide: { resentAfter: 'never', makesTry: true, atIntent: 'waits', needsVersion: false },
  close: { resentAfter: 'silence', makesTry: true, atIntent: 'waits', needsVersion: false },
  settle: { resentAfter: 'failure', makesTry: false, atIntent: 'ends', needsVersion: false },
};

export function traitsOf({ update }: UpdateRequest): Traits {
  return traits[update.kind];
}

export interface UpdateRequest {
  /** A key has 1 byte to 1 KiB. */
  readonly key: Uint8Array;
  readonly update: Update;
  /** The operation id for the receipt of the change (rule *Receipts*). It is not stored in the record. */
  readonly receiptId?: Uint8Array | undefined;
  /** The bounds limit the timestamp of the update's version (rule *Bounds*). 0 or undefined means no bound. */
  readonly lowerBound?: number | undefined;
  readonly upperBound?: number | undefined;
  /** If the update changes the key, `before` may come with an empty value. Default false. */
  readonly omitPrevious?: boolean | undefined;
  /** If this is true, the result waits until all owners hold it. Default false. */
  readonly waitsForAll?: boolean | undefined;
  /**
   * The update may take effect twice, as a plain write may. So it starts over where other updates end as `unknown`. Default
   * false.
   */
  readonly isRepeatable?: boolean | undefined;
  /** Lets the update pass a full quota (rule *Quotas*). Default false. */
  readonly ignoreQuota?: boolean | undefined;
}

export interface UpdateResult {
  readonly before: KeyState;
  /** The new state, or undefined if nothing has changed. Its value may come back empty, except after an increment. */
  readonly after: KeyState | undefined;
  /** The length of the value in `before`, if another member has answered. */
  readonly beforeBytes?: number | undefined;
  /** A conditional write has failed, and the home does not know `before` as the result of another one (rule *Holds for commits*). */
  readonly lostToBlindWrite?: boolean | undefined;
}

/**
 * @param version the version that the new state gets
 * @returns undefined if the update changes nothing
 * @throws KvError `invalid-argument` if an increment meets no counter, or overflows
 */
export function applyUpdate(update: Update, state: KeyState, version: Version): KeyState | undefined {
  switch (update.kind) {
    case 'read':
    case 'look':
    case 'confirm':
      return undefined;
    case 'write':
      return holds(update.condition, state) ? changed(state, update, version) : undefined;
    case 'increment':
      return incremented(state, update, version);
    case 'touch':
      return state.value && { value: state.value, version, expiresAtMs: expiryOf(update.ttlMs, version) };
    case 'prepare':
      if (hasIntentOf(update.id, state) || !holds(update.condition, state)) return undefined;
      return withIntent(state, { id: update.id, after: changed(state, update, version) });
    case 'decide':
      return isOpen(update.id, state) ? { value: update.value, version, expiresAtMs: 0 } : undefined;
    case 'close': {
      // The id lies below every try of `decide`, which thus learns that it has not taken effect (rule *Decide*).
      const { timestamp, node } = update.id;
      return isOpen(update.id, state) ? tombstoneOf({ timestamp, node }) : undefined;
    }
    case 'settle':
      if (!hasIntentOf(update.id, state)) return undefined;
      return update.isCommitted ? state.intent!.after : withIntent(state, undefined);
  }
}

/** Returns whether the update has to wait for the transaction whose intent the key has (rule *Blocked keys*). */
export function waitsForIntent(update: Update, state: KeyState): boolean {
  if (state.intent === undefined || traits[update.kind].atIntent !== 'waits') return false;
  return update.kind !== 'prepare' || !hasIntentOf(update.id, state);
}

export function hasIntentOf(id: TransactionId, { intent }: KeyState): boolean {
  return intent !== undefined && compareVersions(intent.id, id) === 0;
}

/** Returns whether the update adds to a counter, by itself or as the write of a commit. */
export function addsToCounter(update: Update): boolean {
  if (update.kind === 'write' || update.kind === 'prepare') return update.isIncrement === true;
  return update.kind === 'increment';
}

export function isFence({ update }: UpdateRequest): boolean {
  return update.kind === 'read' && update.isFence === true;
}

/** An expired record becomes a tombstone of the same version, so that no renewal brings it back to life. */
export function stateOf(record: RecordView, atMs: number): KeyState {
  if (record.hasIntent) return stateOfIntent(record, atMs);
  const { version, expiresAtMs, operationId } = record;
  if (record.tombstone || isExpired(record, atMs)) return tombstoneOf(version, operationId);
  return { value: record.value, version, expiresAtMs, operationId };
}

/** Both entries are judged for expiry, so an update that has waited for the settle never sees one that has expired (rule *Settle*). */
export function stateOfIntent(
  record: Pick<RecordView, 'value' | 'version'> & Pick<KeyState, 'operationId'>,
  atMs: number,
): KeyState {
  const { id, before, after } = readIntent(record);
  const judged = (entry: EntryState): EntryState =>
    entry.expiresAtMs !== 0 && entry.expiresAtMs <= atMs ? tombstoneOf(entry.version) : entry;
  const { value, version, expiresAtMs } = judged(before);
  return {
    value,
    version,
    expiresAtMs,
    operationId: record.operationId,
    intent: { id, after: judged(after) },
  };
}

export function tombstoneOf(version: Version, operationId?: Uint8Array): KeyState {
  return { value: undefined, version, expiresAtMs: 0, operationId };
}

export const nothingKnown = tombstoneOf({ timestamp: zeroTimestamp, node: 0 });

export function holds(condition: Change['condition'], { value, version }: EntryState): boolean {
  if (condition === undefined) return true;
  if (condition === 'absent') return value === undefined;
  if ('digest' in condition) return isPresent(condition, value);
  return value !== undefined && compareVersions(version, condition) === 0;
}

function changed(
  state: KeyState,
  { value, ttlMs, isIncrement, operationId }: Change & Pick<KeyState, 'operationId'>,
  version: Version,
): KeyState {
  if (value === undefined) return tombstoneOf(version, operationId);
  if (ttlMs === 'keep') return { value, version, expiresAtMs: state.expiresAtMs, operationId };
  if (isIncrement === true) return incremented(state, { by: parseCounter(value)!, ttlMs }, version);
  return { value, version, expiresAtMs: expiryOf(ttlMs, version), operationId };
}

function incremented(
  state: KeyState,
  { by, ttlMs }: { readonly by: bigint; readonly ttlMs: number },
  version: Version,
): KeyState {
  const expiresAtMs = state.value === undefined ? expiryOf(ttlMs, version) : state.expiresAtMs;
  return { value: addToCounter(state.value, by), version, expiresAtMs };
}

function expiryOf(ttlMs: number, { timestamp }: Version): number {
  return ttlMs === 0 ? 0 : physicalMs(timestamp) + ttlMs;
}

function withIntent(
  { value, version, expiresAtMs, operationId }: KeyState,
  intent: KeyState['intent'],
): KeyState {
  return { value, version, expiresAtMs, operationId, intent };
}

/** A status is open until something above the transaction's id is written, or the purge floor passes that id (rule *Decide*). */
function isOpen(id: TransactionId, { value, version }: KeyState): boolean {
  return value === undefined && compareVersions(version, id) < 0;
}

/** One update of a batch. */
export interface Step<Caller> {
  readonly caller: Caller;
  /** The version that the new entry gets, if the update makes one. */
  readonly version: Version;
}

/** A step that has changed the state of its key. */
export interface AppliedStep<Caller> extends Step<Caller> {
  readonly before: KeyState;
  readonly after: KeyState;
}
