import {
  beforeWrite,
  checkedBy,
  checkedSignal,
  checkNames,
  type Condition,
  conditionOf,
  decodeReplaced,
  nameOfType,
  notApplied,
  onTombstone,
  refuseTouchWithoutTime,
  type TombstoneOption,
  unknown,
} from '@kv/arguments';
import { KvError } from '@kv/errors';
import type { ConsistencyLevel as LevelMessage, DeleteResponse, PutIfResponse, PutResponse } from '@kv/proto';

import { keyBytes, valueBytes } from '../../arguments/bounded-bytes.js';
import type { AnyEncoding, Decoded, Encodable } from '../../arguments/encoding.js';
import { checkedLifetimeMs, expiredTtlMs, type Lifetime } from '../../arguments/lifetime.js';
import {
  deleteOptionNames,
  incrementOptionNames,
  putEntryNames,
  putOptionNames,
  readOptionNames,
  touchOptionNames,
} from '../../arguments/option-names.js';
import { compareMetadata } from '../../operations/fan-out/two-owners.js';
import {
  type ConditionalResult,
  type EntryMetadata,
  metadataOf,
  type PutEntry,
  type ValueEntry,
  valueEntryOf,
  versionOf,
  type WriteResult,
} from '../../operations/kinds/entry.js';
import { Increment } from '../../operations/kinds/increment.js';
import { DeleteMessage, GetMessage, PutMessage } from '../../operations/kinds/messages.js';
import { createOperationIds } from '../../operations/kinds/operation-ids.js';
import { Read, type ReadContext, reportingTombstone } from '../../operations/kinds/read.js';
import { Touch } from '../../operations/kinds/touch.js';
import { type ConditionalWrite, conditionalWrite } from '../../operations/kinds/update.js';
import { receiptOf } from '../../operations/kinds/write-receipt.js';
import { Write } from '../../operations/kinds/write.js';
import type { Operation } from '../../operations/lifecycle/base-operation.js';
import type { Bounds } from '../../operations/lifecycle/operation-traits.js';
import {
  type CallerOptions,
  checkedTimeoutMs,
  type IncrementOptions,
  levelMessageOf,
  type PutOptions,
  type ReadOptions,
  type ResolvedOptions,
  type TouchOptions,
  type WriteOptions,
} from '../../options.js';
import type { SystemPorts } from '../../ports.js';
import { wallClockOf } from '../../transport/moment.js';

/** The options of callers that pass none. Recognising this object saves checking them. */
export const defaultOptions: Readonly<Record<string, never>> = Object.freeze({});

export type OperationPorts = ReadContext<never>['ports'] & SystemPorts;

/** Checks and encodes the caller's arguments, and creates the operation. Each method throws if an argument is wrong. */
export class OperationFactory<K extends AnyEncoding, V extends AnyEncoding> {
  readonly #options: ResolvedOptions<K, V>;
  /** The bounds of all operations that have no signal or time limit of their own. */
  readonly #bounds: Bounds;
  readonly #valueContext: ReadContext<Decoded<V> | undefined>;
  readonly #entryContext: ReadContext<ValueEntry<Decoded<V>> | undefined>;
  readonly #presenceContext: ReadContext<boolean>;
  readonly #metadataContext: ReadContext<EntryMetadata | undefined>;
  readonly #nextOperationId: () => Buffer;
  readonly #nowMs: () => number;

  constructor(options: ResolvedOptions<K, V>, ports: OperationPorts) {
    const { values } = options;
    this.#options = options;
    this.#bounds = { timeoutMs: options.timeoutMs, signal: undefined };
    this.#valueContext = {
      ports,
      decode: ({ found, value }) => (found ? values.decode(value, 'value') : undefined),
    };
    this.#entryContext = {
      ports,
      decode: (entry) => (entry.found ? valueEntryOf(values, entry) : undefined),
    };
    this.#presenceContext = { ports, decode: ({ found }) => found };
    this.#metadataContext = {
      ports,
      decode: (response) => (response.found ? metadataOf(response) : undefined),
      compare: compareMetadata,
    };
    this.#nextOperationId = createOperationIds(ports.random);
    this.#nowMs = wallClockOf(ports.clock);
  }

  get(key: Encodable<K>, options: ReadOptions): Read<Decoded<V> | undefined> {
    return this.#read(key, options, this.#valueContext);
  }

  has(key: Encodable<K>, options: ReadOptions): Read<boolean> {
    return this.#read(key, options, this.#presenceContext, { omitValue: true });
  }

  getEntry(key: Encodable<K>, options: ReadOptions): Read<ValueEntry<Decoded<V>> | undefined> {
    return this.#read(key, options, this.#entryContext);
  }

  getMetadata(key: Encodable<K>, options: ReadOptions): Read<EntryMetadata | undefined> {
    return this.#read(key, options, this.#metadataContext, { omitValue: true });
  }

  put(key: Encodable<K>, value: Encodable<V>, options: PutOptions): Operation<ConditionalResult<Decoded<V>>> {
    try {
      return this.#put(key, value, options, options);
    } catch (error) {
      throw notApplied(error);
    }
  }

  /** Creates the put for one entry of `putMany`. */
  putEntry(
    entry: PutEntry<Encodable<K>, Encodable<V>>,
    options: PutOptions,
  ): Operation<ConditionalResult<Decoded<V>>> {
    if (isPair(entry)) return this.put(entry[0], entry[1], options);
    if (typeof entry !== 'object' || (entry as object | null) === null || Array.isArray(entry)) {
      const what = Array.isArray(entry) ? `an array of ${entry.length}` : nameOfType(entry);
      throw new TypeError(`entries: each is [key, value] or { key, value, ttlMs }, not ${what}`);
    }
    try {
      const { key, value, ttlMs, expiresAtMs } = checkNames(entry, putEntryNames);
      const isOwn = ttlMs !== undefined || expiresAtMs !== undefined;
      return this.#put(key, value, options, isOwn ? { ttlMs, expiresAtMs } : options);
    } catch (error) {
      throw notApplied(error);
    }
  }

  delete(key: Encodable<K>, options: WriteOptions): Operation<ConditionalResult<Decoded<V>>> {
    try {
      return this.deleteStored(keyBytes(this.#options.keys, key), options);
    } catch (error) {
      throw notApplied(error);
    }
  }

  /** Returns `undefined` if the new expiry has passed already. */
  touch(key: Encodable<K>, options: TouchOptions): Touch | undefined {
    return beforeWrite(() => {
      const ttlMs = checkedLifetimeMs(checkNames(options, touchOptionNames), this.#nowMs);
      const keyTouched = keyBytes(this.#options.keys, key);
      refuseTouchWithoutTime(options);
      if (ttlMs === undefined) return undefined;
      const touch = new Touch({ key: keyTouched, ttlMs }, this.#boundsOf(options));
      return touch.expiringAt(options.expiresAtMs);
    });
  }

  increment(key: Encodable<K>, by: number | bigint, options: IncrementOptions): Operation<number | bigint> {
    return beforeWrite(() => {
      const request = {
        key: keyBytes(this.#options.keys, key),
        by: checkedBy(by).toString(),
        ttlMs: checkedLifetimeMs(checkNames(options, incrementOptionNames), this.#nowMs) ?? expiredTtlMs,
        stampAbove: 0,
        stampNotAfter: 0,
      };
      return new Increment(request, this.#boundsOf(options), {
        isBigInt: typeof by === 'bigint',
        expiresAtMs: options.expiresAtMs,
      });
    });
  }

  // This path avoids spreads and closures, because every put pays for them.

  #put(
    key: Encodable<K>,
    value: Encodable<V>,
    options: PutOptions,
    lifetime: Lifetime,
  ): Operation<ConditionalResult<Decoded<V>>> {
    if (options !== defaultOptions) checkNames(options, putOptionNames);
    const keyPut = keyBytes(this.#options.keys, key);
    const valuePut = valueBytes(this.#options.values, value);
    const ttlMs = checkedLifetimeMs(lifetime, this.#nowMs);
    const { expiresAtMs } = lifetime;
    const condition = options === defaultOptions ? undefined : conditionOf(options);
    if (condition !== undefined)
      return this.#writeIf({ key: keyPut, value: valuePut, ttlMs, expiresAtMs }, condition, options);
    const level = this.#writeLevelOf(options);
    const omits = omitsPrevious(options);
    const id = this.#nextOperationId();
    // A put whose expiry has passed is a delete: it leaves neither the new value nor the old one.
    const request =
      ttlMs === undefined
        ? new DeleteMessage(keyPut, level, omits, id)
        : new PutMessage(keyPut, valuePut, level, ttlMs, omits, id);
    if (options.ignoreQuota === true && request instanceof PutMessage) request.ignoreQuota = true;
    return new Write(request, this.#boundsOf(options), this.#decodeWrite).expiringAt(expiresAtMs);
  }

  /** Creates the delete of a key that is encoded already. */
  deleteStored(key: Buffer, options: WriteOptions): Operation<ConditionalResult<Decoded<V>>> {
    const condition =
      options === defaultOptions ? undefined : conditionOf(checkNames(options, deleteOptionNames));
    if (condition !== undefined)
      return this.#writeIf({ key, value: undefined, ttlMs: 0 }, condition, options);
    const request = new DeleteMessage(
      key,
      this.#writeLevelOf(options),
      omitsPrevious(options),
      this.#nextOperationId(),
    );
    return new Write(request, this.#boundsOf(options), this.#decodeWrite);
  }

  #writeIf(
    { key, value, ttlMs, expiresAtMs }: Pick<ConditionalWrite, 'key' | 'value' | 'ttlMs' | 'expiresAtMs'>,
    { ifVersion, presence, keepTtl }: Condition,
    options: PutOptions,
  ): Operation<ConditionalResult<Decoded<V>>> {
    if ((options.consistency ?? 'linearizable') !== 'linearizable') {
      throw new KvError(
        'invalid-argument',
        'consistency: a conditional write is always linearizable; leave the level out',
      );
    }
    const omitPrevious = omitsPrevious(options);
    const { ignoreQuota } = options;
    const replaces = ifVersion !== undefined || presence !== undefined;
    return conditionalWrite(
      { key, value, ttlMs, expiresAtMs, ifVersion, presence, keepTtl, omitPrevious, ignoreQuota },
      this.#boundsOf(options),
      // A fence does not tell which value a write has replaced.
      (response) =>
        this.#decodeConditional(response, omitPrevious || (replaces && response.found === undefined)),
    );
  }

  #read<T>(
    key: Encodable<K>,
    options: ReadOptions & TombstoneOption,
    context: ReadContext<T>,
    { omitValue }: { readonly omitValue: boolean } = withValue,
  ): Read<T> {
    if (options !== defaultOptions) checkNames(options, readOptionNames);
    const request = new GetMessage(keyBytes(this.#options.keys, key), this.#levelOf(options), omitValue);
    const listener = options[onTombstone];
    return new Read(
      request,
      this.#boundsOf(options),
      listener ? reportingTombstone(context, listener) : context,
    );
  }

  #levelOf({ consistency }: ReadOptions): LevelMessage {
    return levelMessageOf(consistency ?? this.#options.consistency);
  }

  #writeLevelOf({ consistency }: WriteOptions): LevelMessage {
    return levelMessageOf(consistency ?? this.#options.writeConsistency);
  }

  #boundsOf({ timeoutMs, signal }: CallerOptions): Bounds {
    if (timeoutMs === undefined && signal === undefined) return this.#bounds;
    return {
      timeoutMs: timeoutMs === undefined ? this.#bounds.timeoutMs : checkedTimeoutMs(timeoutMs),
      signal: checkedSignal(signal),
    };
  }

  readonly #decodeWrite = (response: PutResponse | DeleteResponse): WriteResult<Decoded<V>> => {
    const version = versionOf(response.version, 'unknown');
    return receiptOf(version, response, this.#options.values);
  };

  #decodeConditional(
    { applied, version, found }: PutIfResponse,
    omitPrevious: boolean,
  ): ConditionalResult<Decoded<V>> {
    if (!applied)
      return { applied, current: found && beforeWrite(() => valueEntryOf(this.#options.values, found)) };
    const previous = omitPrevious ? unknown : found && decodeReplaced(found.value, this.#options.values);
    return { applied, version: versionOf(version, 'unknown'), previous };
  }
}

const withValue = { omitValue: false };

function omitsPrevious({ previous = true }: WriteOptions): boolean {
  if (typeof previous !== 'boolean') throw new TypeError('previous: true or false is needed');
  return !previous;
}

function isPair<K, V>(entry: PutEntry<K, V>): entry is readonly [K, V] {
  return Array.isArray(entry) && entry.length === 2;
}
