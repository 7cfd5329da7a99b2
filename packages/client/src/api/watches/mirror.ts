import { checkNoOptions, checkReadOptions, listenToMany, nameCall, type NoOptions } from '@kv/arguments';
import { hasCode, KvError, toKvError } from '@kv/errors';
import {
  decodedEvent,
  type EventDecoders,
  type StoredEvent,
  type UnreadableEvent,
  type WatchEvent,
} from '@kv/watch';

import { markSilenceMsMax, mirrorEntryOverheadBytes } from '../../limits.js';
import type { ValueEntry } from '../../operations/kinds/entry.js';
import { isLockEntry } from '../../operations/kinds/lock-entry.js';
import type { Clock, TimePorts } from '../../ports.js';
import { elapsedMs, longAgo, momentOf } from '../../transport/moment.js';
import { MirrorExpiry } from './mirror-expiry.js';

/** Text keys and binary keys can each be given in both forms. */
type LookupKey<K> = K | (K extends string | Uint8Array ? string | Uint8Array : never);

/**
 * A read-only copy of some keys in this process, which a watch keeps current. It answers at once, also in an outage. Values are shared
 * by all readers, so do not change them. Entries come in no particular order. Expired entries are absent, but none expires while
 * the mirror is stale. Reading a value that does not fit the encoding or the schema throws.
 *
 * Once it has ended, every read throws the reason: it was closed, it has outgrown `bytesMax`, or the right to read has gone.
 *
 * Write `Mirror<Value>`, or `Mirror<Value, Key>` if keys are not text.
 */
export interface Mirror<Value = string, K = string> extends Iterable<[key: K, value: Value]>, Disposable {
  /** Returns the value of a key, or `undefined`. Pass the key as for the client's or namespace's `get`, including the mirrored prefix. */
  get(key: LookupKey<K>): Value | undefined;
  getEntry(key: LookupKey<K>): ValueEntry<Value> | undefined;
  has(key: LookupKey<K>): boolean;
  readonly size: number;
  keys(): IterableIterator<K>;
  values(): IterableIterator<Value>;
  entries(): IterableIterator<[key: K, value: Value]>;
  /** Whether changes may be missing, because the mirror cannot follow the cluster at the moment, or its process was frozen. It recovers by itself. */
  readonly isStale: boolean;
  /** While the mirror is stale, this is the time up to which it has every acknowledged write, in Unix milliseconds. */
  readonly staleSinceMs: number | undefined;
  /**
   * Calls the listener after each change of the mirror (`put`, `gone`), when it becomes `stale`, and when it is `synced` again.
   * If the mirror ends by an error, and not on purpose, the last event is `stale` with that error.
   *
   * @returns a function that removes the listener
   */
  onChange(listener: (event: WatchEvent<K, Value>) => void): () => void;
  /** Ends the watch and frees the copy. Calling it again does nothing. */
  close(): void;
}

export interface CheckedMirror<K, V> {
  readonly bytesMax: number;
  /** How long to wait for the first sync. */
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
  readonly decoders: EventDecoders<K, V>;
  /** These return a key's name in the map, from the caller's form of the key and from its stored bytes. */
  readonly nameOfKey: (key: LookupKey<K>) => string;
  readonly nameOfStored: (key: Uint8Array) => string;
}

type Follow = (signal: AbortSignal) => AsyncIterable<Iterable<StoredEvent>>;

interface Held<K, V> extends ValueEntry<V> {
  readonly key: K;
  readonly bytes: number;
}

/** Resolves once the copy is synced. */
export function openMirror<K, V>(
  follow: Follow,
  options: CheckedMirror<K, V>,
  ports: TimePorts,
): Promise<Mirror<V, K>> {
  return new Promise((resolve, reject) => {
    const { signal, timeoutMs } = options;
    if (signal?.aborted === true) throw signal.reason;
    let gap: KvError | undefined;
    const cancel = ports.timers.after(timeoutMs, () => {
      const message = `the mirror was not synced within ${timeoutMs} ms${gap ? `: ${gap.message}` : ''}`;
      mirror.end(new KvError('timeout', message, { cause: gap }));
    });
    const onAbort = (): void => mirror.end(signal!.reason);
    const mirror = new WatchedMirror(options, ports.clock, (reason) => {
      cancel();
      signal?.removeEventListener('abort', onAbort);
      // oxlint-disable-next-line typescript/prefer-promise-reject-errors -- A signal's reason may be anything.
      reject(reason);
    });
    if (signal !== undefined) listenToMany(signal, onAbort);
    const stop = mirror.onChange((event) => {
      if (event.type === 'stale') gap = event.error;
      if (event.type !== 'synced') return;
      stop();
      cancel();
      resolve(mirror);
    });
    void mirror.follow(follow);
  });
}

class WatchedMirror<K, V> implements Mirror<V, K> {
  readonly #options: CheckedMirror<K, V>;
  readonly #clock: Clock;
  readonly #onEnd: (reason: unknown) => void;
  readonly #held = new Map<string, Held<K, V>>();
  readonly #expiry: MirrorExpiry;
  readonly #listeners = new Set<{ readonly listener: (event: WatchEvent<K, V>) => void }>();
  readonly #end = new AbortController();
  #hasEnded = false;
  #bytes = 0;
  /** The copy has been larger than `bytesMax` ever since the last mark. */
  #wasTooLargeAtMark = false;
  #isStale = true;
  #syncedAtMs = 0;
  #lastMarkAt = longAgo;

  constructor(options: CheckedMirror<K, V>, clock: Clock, onEnd: (reason: unknown) => void) {
    this.#options = options;
    this.#clock = clock;
    this.#onEnd = onEnd;
    this.#expiry = new MirrorExpiry(clock);
  }

  get(key: LookupKey<K>, ...rest: NoOptions): V | undefined {
    this.#check(rest, checkReadOptions);
    return this.#find(key)?.value;
  }

  getEntry(key: LookupKey<K>, ...rest: NoOptions): ValueEntry<V> | undefined {
    this.#check(rest, checkReadOptions);
    const held = this.#find(key);
    return held && { value: held.value, version: held.version, expiresAtMs: held.expiresAtMs };
  }

  has(key: LookupKey<K>, ...rest: NoOptions): boolean {
    this.#check(rest, checkReadOptions);
    return this.#find(key) !== undefined;
  }

  get size(): number {
    return this.#copy.size - this.#expiry.countExpired();
  }

  keys(...rest: NoOptions): IterableIterator<K> {
    this.#check(rest, checkReadOptions);
    return this.#living(({ key }) => key);
  }

  values(...rest: NoOptions): IterableIterator<V> {
    this.#check(rest, checkReadOptions);
    return this.#living(({ value }) => value);
  }

  entries(...rest: NoOptions): IterableIterator<[K, V]> {
    this.#check(rest, checkReadOptions);
    return this.#living(({ key, value }) => [key, value]);
  }

  [Symbol.iterator](): IterableIterator<[K, V]> {
    return this.entries();
  }

  get isStale(): boolean {
    // After a thaw the application may ask before the watch has noticed its gap.
    return this.#isStale || elapsedMs(this.#lastMarkAt, this.#clock) > markSilenceMsMax;
  }

  get staleSinceMs(): number | undefined {
    return this.isStale ? this.#syncedAtMs : undefined;
  }

  onChange(listener: (event: WatchEvent<K, V>) => void, ...rest: NoOptions): () => void {
    this.#check(rest, checkNoOptions);
    if (typeof listener !== 'function') throw new TypeError('onChange: a function is needed');
    const registration = { listener };
    this.#listeners.add(registration);
    return () => void this.#listeners.delete(registration);
  }

  close(...rest: NoOptions): void {
    this.#check(rest, checkNoOptions);
    this.end(new KvError('closed', 'the mirror was closed'));
  }

  [Symbol.dispose](): void {
    this.close();
  }

  async follow(follow: Follow): Promise<void> {
    try {
      for await (const events of follow(this.#end.signal))
        for (const event of events) if (!this.#hasEnded) this.#apply(event);
    } catch (error) {
      this.end(error);
    }
  }

  end(reason: unknown): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#isStale = true;
    this.#held.clear();
    this.#expiry.clear();
    nameCall(reason, { operation: 'mirror', prefix: this.#options.decoders.prefix, options: this.#options });
    this.#end.abort(reason);
    this.#onEnd(reason);
    // A deliberate end needs no event, and a listener that reads the mirror would throw in the middle of a shutdown.
    const isWanted = hasCode(reason, 'closed') || this.#options.signal?.aborted === true;
    if (!isWanted) this.#tell({ type: 'stale', error: toKvError(reason) });
    this.#listeners.clear();
  }

  /** Throws once the mirror has ended, so that a copy which will never be current again is not mistaken for a live one. */
  get #copy(): ReadonlyMap<string, Held<K, V>> {
    if (this.#hasEnded) throw this.#end.signal.reason;
    return this.#held;
  }

  #check(rest: readonly unknown[], check: (rest: readonly unknown[]) => void): void {
    try {
      check(rest);
    } catch (error) {
      nameCall(error, { operation: 'mirror', prefix: this.#options.decoders.prefix, options: undefined });
      throw error;
    }
  }

  #find(key: LookupKey<K>): Held<K, V> | undefined {
    const held = this.#copy.get(this.#options.nameOfKey(key));
    return this.#expiry.hasPassed(held?.expiresAtMs) ? undefined : held;
  }

  *#living<Item>(itemOf: (held: Held<K, V>) => Item): IterableIterator<Item> {
    for (const held of this.#copy.values()) if (!this.#expiry.hasPassed(held.expiresAtMs)) yield itemOf(held);
  }

  #apply(stored: StoredEvent): void {
    const event = decodedEvent(stored, this.#options.decoders, 'mirror');
    if (event === undefined) return;
    if (stored.type === 'put' || stored.type === 'gone') {
      const name = this.#options.nameOfStored(stored.key);
      if (stored.type === 'put' && event.type === 'put') {
        const bytes = stored.key.length + stored.value.length + mirrorEntryOverheadBytes;
        if (event.error === undefined) {
          const { key, value, version, expiresAtMs } = event;
          this.#replace(name, { key, value, version, expiresAtMs, bytes });
        } else this.#replace(name, isLockEntry(stored) ? undefined : heldUnreadable(event, bytes));
      } else this.#replace(name, undefined);
    } else if (stored.type === 'synced' && this.#bytes > this.#options.bytesMax) {
      // A mark may follow a put that is newer than the mark, without the delete that made room for it. The next mark has both.
      if (this.#wasTooLargeAtMark) throw this.#outgrown();
      this.#wasTooLargeAtMark = true;
      return;
    } else {
      const wasStale = this.isStale;
      this.#isStale = stored.type === 'stale';
      if (stored.type === 'synced') {
        this.#syncedAtMs = stored.atMs;
        this.#lastMarkAt = momentOf(this.#clock);
        this.#expiry.mark(stored.atMs);
      } else this.#expiry.pause();
      if (!wasStale && !this.#isStale) return;
    }
    this.#tell(event);
  }

  #replace(name: string, next: Held<K, V> | undefined): void {
    const { bytesMax } = this.#options;
    const previous = this.#held.get(name);
    this.#bytes += (next?.bytes ?? 0) - (previous?.bytes ?? 0);
    // Keys have no order, so a mirror that catches up may hold all new keys before it hears that the old ones are gone.
    if (this.#bytes > 2 * bytesMax) throw this.#outgrown();
    if (this.#bytes <= bytesMax) this.#wasTooLargeAtMark = false;
    this.#expiry.count(previous?.expiresAtMs, -1);
    this.#expiry.count(next?.expiresAtMs, 1);
    if (next === undefined) this.#held.delete(name);
    else this.#held.set(name, next);
  }

  #outgrown(): KvError {
    const cost = `each counts as its key and value plus ${mirrorEntryOverheadBytes} bytes`;
    const problem = `the mirrored entries take more than ${this.#options.bytesMax} bytes (${cost})`;
    return new KvError('memory-full', `${problem}: raise bytesMax, or mirror a longer prefix`);
  }

  /** What a listener throws becomes an unhandled rejection, and disturbs neither the mirror nor other listeners. */
  #tell(event: WatchEvent<K, V>): void {
    for (const { listener } of this.#listeners) {
      try {
        listener(event);
      } catch (error) {
        // oxlint-disable-next-line typescript/prefer-promise-reject-errors -- It is passed on as it was thrown.
        void Promise.reject(error);
      }
    }
  }
}

/** The getter throws for every method that reads the value, so that none of them needs a test of its own. */
function heldUnreadable<K>(
  { key, version, expiresAtMs, error }: UnreadableEvent<K>,
  bytes: number,
): Held<K, never> {
  return {
    key,
    version,
    expiresAtMs,
    bytes,
    get value(): never {
      throw error;
    },
  };
}
