import { checkNoOptions, checkReadOptions, type NoOptions } from '@kv/arguments';
import { KvError } from '@kv/errors';

import type { LocalEngine } from '../engine/local-engine.js';
import type { Found, FrozenState } from '../memory/frozen-state.js';
import type { ReadableMemory } from '../memory/readable-memory.js';
import type { Clock, Timers } from '../ports.js';
import { listOf, type RangeOptions } from './call-options.js';
import type { AnyEncoding, DecodedBy, EncodableBy } from './encodings.js';
import { RangeReader } from './range-reader.js';
import type { KvView } from './store.js';
import type { StoreCodecs, ValueDecoder } from './store-codecs.js';
import type { Entries } from './store-entries.js';
import { entryAt, type ValueEntry } from './stored-entry.js';

/** A frozen state of the engine with encodings and a clock. */
export class EmbeddedView<
  KeyEncoding extends AnyEncoding,
  ValueEncoding extends AnyEncoding,
> implements KvView<KeyEncoding, ValueEncoding> {
  readonly #engine: LocalEngine;
  readonly #codecs: StoreCodecs<KeyEncoding, ValueEncoding>;
  readonly #clock: Clock;
  readonly #ranges: RangeReader<KeyEncoding, ValueEncoding>;
  #state: FrozenState | undefined;

  constructor(
    engine: LocalEngine,
    codecs: StoreCodecs<KeyEncoding, ValueEncoding>,
    ports: { readonly clock: Clock; readonly timers: Timers },
  ) {
    this.#engine = engine;
    this.#codecs = codecs;
    this.#clock = ports.clock;
    this.#ranges = new RangeReader({
      codecs,
      ...ports,
      open: (scan) => engine.viewAt(this.#opened(), scan),
    });
    this.#state = engine.frozenState();
    this.#state.retain();
  }

  get(key: EncodableBy<KeyEncoding>, ...rest: NoOptions): DecodedBy<ValueEncoding> | undefined {
    return this.#read('get', key, valueAt<ValueEncoding>, rest);
  }

  getEntry(
    key: EncodableBy<KeyEncoding>,
    ...rest: NoOptions
  ): ValueEntry<DecodedBy<ValueEncoding>> | undefined {
    return this.#read('getEntry', key, entryAt<ValueEncoding>, rest);
  }

  getMany(
    keys: Iterable<EncodableBy<KeyEncoding>>,
    ...rest: NoOptions
  ): (DecodedBy<ValueEncoding> | undefined)[] {
    this.#codecs.naming('getMany', () => checkReadOptions(rest));
    return this.#codecs.readEach(listOf(keys, 'keys'), (key) =>
      this.#read('getMany', key, valueAt<ValueEncoding>),
    );
  }

  has(key: EncodableBy<KeyEncoding>, ...rest: NoOptions): boolean {
    return this.#read('has', key, () => true, rest) ?? false;
  }

  entries(
    range?: RangeOptions<EncodableBy<KeyEncoding>>,
  ): Entries<[key: DecodedBy<KeyEncoding>, value: DecodedBy<ValueEncoding>]> {
    return this.#ranges.entries(range);
  }

  keys(range?: RangeOptions<EncodableBy<KeyEncoding>>): Entries<DecodedBy<KeyEncoding>> {
    return this.#ranges.keys(range);
  }

  values(range?: RangeOptions<EncodableBy<KeyEncoding>>): Entries<DecodedBy<ValueEncoding>> {
    return this.#ranges.values(range);
  }

  close(...rest: NoOptions): void {
    this.#codecs.naming('close', () => checkNoOptions(rest));
    this.#state?.release();
    this.#state = undefined;
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /** Returns undefined for an absent key. */
  #read<Result>(
    operation: string,
    key: EncodableBy<KeyEncoding>,
    resultAt: (memory: ReadableMemory, location: number, codecs: ValueDecoder<ValueEncoding>) => Result,
    rest: NoOptions = [],
  ): Result | undefined {
    try {
      checkReadOptions(rest);
      const found = this.#find(key);
      return found === undefined ? undefined : resultAt(found.memory, found.location, this.#codecs);
    } catch (error) {
      throw this.#codecs.named(error, operation, key);
    }
  }

  #find(key: EncodableBy<KeyEncoding>): Found | undefined {
    this.#codecs.loadKey(key, this.#engine.memory);
    const found = this.#engine.findLoadedAt(this.#opened());
    if (found === undefined) return undefined;
    const expiresAtMs = found.memory.expiryAt(found.location);
    return expiresAtMs !== 0 && expiresAtMs <= this.#clock.nowMs() ? undefined : found;
  }

  #opened(): FrozenState {
    if (this.#state === undefined) throw new KvError('closed', 'the view was closed');
    return this.#state;
  }
}

function valueAt<ValueEncoding extends AnyEncoding>(
  memory: ReadableMemory,
  location: number,
  codecs: ValueDecoder<ValueEncoding>,
): DecodedBy<ValueEncoding> {
  return codecs.decodeValueAt(memory, location);
}
