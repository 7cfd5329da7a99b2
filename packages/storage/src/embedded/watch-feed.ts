/**
 * The pages of an embedded watch from one listing to the next gap, step by step:
 *
 * 1. listen: from then on a write only puts its key into the set of noted keys
 * 2. list: the entries, page by page. It holds no frozen state, which would grow with every write while the reader is away
 * 3. follow: take noted keys out of the set and read them. A mark follows the keys that were noted before it
 *
 * Each step happens only when the reader asks for the next page. So a slow reader costs its noted keys and
 * one page, and skips states. A page is held back until its content is durable. It waits for no later write,
 * or a backlog would shrink by one page for each sync.
 */
import { nextTurn, throwIfAborted } from '@kv/arguments';
import { KvError } from '@kv/errors';
import {
  type KeyName,
  keyNamed,
  type KeySelector,
  nameOf,
  type WatchedEntry,
  type WatchPage,
} from '@kv/watch';

import type { LocalEngine } from '../engine/local-engine.js';
import {
  watchMarkIntervalMs,
  watchNotedBytesMax,
  watchNotedOverheadBytes,
  watchPageBytesMax,
  watchPageKeysMax,
} from '../limits.js';
import { copyOf } from '../memory/records/copies.js';
import type { Clock, Timers } from '../ports.js';
import type { LogPosition } from '../record/log-position.js';
import { isExpired, type RecordView, viewRecords } from '../record/record.js';

export interface WatchFeedParts {
  readonly engine: LocalEngine;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly beforeMark: () => void;
  readonly onEnd: (feed: WatchFeed) => void;
}

export class WatchFeed {
  readonly #selector: KeySelector;
  readonly #parts: WatchFeedParts;
  /**
   * Maps each changed key to the log position of its last change, because a delete leaves no
   * record that has one.
   */
  readonly #noted = new Map<KeyName, LogPosition>();
  readonly #end = new AbortController();
  #notedBytes = 0;
  /** Rejects whatever the feed waits for. */
  #interrupt: ((reason: unknown) => void) | undefined;
  /** Resolves the wait for a change. */
  #wake: (() => void) | undefined;

  constructor(selector: KeySelector, signal: AbortSignal, parts: WatchFeedParts) {
    this.#selector = selector;
    this.#parts = parts;
    signal.addEventListener('abort', () => this.end(signal.reason), { signal: this.#end.signal });
  }

  /**
   * Yields pages until it throws: the reason given to `end`, KvError `overloaded` if too many keys are noted,
   * or an error of the engine.
   */
  async *pages({ pauseMs }: { readonly pauseMs: number }): AsyncGenerator<WatchPage, never> {
    const { engine, clock, beforeMark } = this.#parts;
    const { bytes, isPrefix } = this.#selector;
    try {
      if (pauseMs > 0) await this.#sleep(pauseMs);
      throwIfAborted(this.#end.signal);
      const stopListening = engine.listen(this.#selector, (key) => this.#note(key));
      this.#end.signal.addEventListener('abort', stopListening);
      if (isPrefix) yield* this.#list(bytes);
      else this.#note(nameOf(bytes));
      for (let markDueAtMs = -Infinity; ;) {
        throwIfAborted(this.#end.signal);
        const leftMs = markDueAtMs - clock.monotonicMs();
        if (leftMs <= 0) {
          beforeMark();
          markDueAtMs = clock.monotonicMs() + watchMarkIntervalMs;
          // A time of 0 would mean no mark, and the fake clocks of tests often start at 0.
          const syncedAtMs = Math.max(1, Math.floor(clock.nowMs()));
          yield* this.#readNoted();
          yield { entries: [], gone: [], syncedAtMs };
        } else if (this.#noted.size > 0) yield* this.#readNoted();
        else await this.#sleep(leftMs);
      }
    } finally {
      this.end(undefined);
    }
  }

  wake(): void {
    this.#wake?.();
    this.#wake = undefined;
  }

  /** Frees everything at once, although the reader may learn of it much later. Only the first reason counts. */
  end(reason: unknown): void {
    this.#end.abort(reason);
    this.#noted.clear();
    this.#interrupt?.(this.#end.signal.reason);
    this.#parts.onEnd(this);
  }

  #note(key: KeyName): void {
    const { size } = this.#noted;
    this.#noted.set(key, this.#parts.engine.appended);
    if (this.#noted.size === size) return;
    this.#notedBytes += key.length + watchNotedOverheadBytes;
    if (this.#notedBytes <= watchNotedBytesMax) this.wake();
    else this.end(new KvError('overloaded', 'the watch has fallen too far behind the changes of its keys'));
  }

  async *#list(prefix: Uint8Array): AsyncGenerator<WatchPage, void> {
    const { engine, clock } = this.#parts;
    const bounds = { recordsMax: watchPageKeysMax, bytesMax: watchPageBytesMax, isAlone: true };
    // A key may be missing from the listing because of a delete that came before the listener.
    await this.#until(engine.durable(engine.appended));
    for (let after: Uint8Array | undefined, more = true; more;) {
      await this.#turn();
      engine.throwUnlessAllServed();
      const page = (await this.#until(engine.readRange({ prefix, after }, bounds)))!;
      const records = viewRecords(page.records);
      const nowMs = clock.nowMs();
      after = records.at(-1)?.key.slice();
      more = page.more;
      const entries = records.filter((record) => !isExpired(record, nowMs)).map(entryOf);
      await this.#until(engine.durable(page.position));
      yield { entries, gone: [], syncedAtMs: 0 };
    }
  }

  /**
   * Reads the keys that are noted now. Keys that are noted meanwhile come behind them in the set, so writers
   * cannot hold up a mark.
   */
  async *#readNoted(): AsyncGenerator<WatchPage, void> {
    const { engine, clock } = this.#parts;
    const noted = this.#noted.entries();
    for (let left = this.#noted.size; left > 0;) {
      await this.#turn();
      const entries: WatchedEntry[] = [];
      const gone: Uint8Array[] = [];
      const nowMs = clock.nowMs();
      const leftAfterPage = Math.max(0, left - watchPageKeysMax);
      let latest = 0 as LogPosition;
      for (let bytes = 0; left > leftAfterPage && bytes < watchPageBytesMax; left -= 1) {
        const [name, position] = noted.next().value!;
        this.#noted.delete(name);
        this.#notedBytes -= name.length + watchNotedOverheadBytes;
        if (position > latest) latest = position;
        const key = keyNamed(name);
        const record = engine.peek(key);
        if (record === undefined || isExpired(record, nowMs)) gone.push(key);
        else entries.push(entryOf(record));
        bytes += record?.bytes.length ?? key.length;
      }
      await this.#until(engine.durable(latest));
      yield { entries, gone, syncedAtMs: 0 };
    }
  }

  /**
   * Yields to the event loop. Otherwise a long listing, or a reader that writes the keys it
   * watches, would block it.
   */
  async #turn(): Promise<void> {
    await nextTurn(this.#parts.timers);
    throwIfAborted(this.#end.signal);
  }

  /** Sleeps until the delay has passed or `wake` is called. */
  async #sleep(delayMs: number): Promise<void> {
    const woken = new Promise<void>((resolve) => (this.#wake = resolve));
    const cancel = this.#parts.timers.after(delayMs, () => this.wake());
    await this.#until(woken).finally(cancel);
  }

  /** Waits for the promise or the end of the watch, which must not wait for a disk that hangs. */
  #until<Result>(pending: Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      pending.then(resolve, reject);
      this.#interrupt = reject;
      throwIfAborted(this.#end.signal);
    });
  }
}

/** Copies the bytes, because a record's memory is reused and a reader may keep an entry for long. */
function entryOf({ key, value, version, expiresAtMs }: RecordView): WatchedEntry {
  return { key: copyOf(key, 0, key.length), value: copyOf(value, 0, value.length), version, expiresAtMs };
}
