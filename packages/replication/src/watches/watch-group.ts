import type { KvError } from '@kv/errors';
import { physicalMs } from '@kv/hlc';
import { type KeyName, keyNamed, type KeySelector, nameOf, SelectorIndex } from '@kv/watch';

import type { Coordinator } from '../coordinator/coordinator.js';
import type { Reader } from '../coordinator/reads/reader.js';
import { markIntervalMs } from '../limits.js';
import type { TurnTimers } from '../ports.js';
import { SharedReads } from './shared-reads.js';
import type { Source, SourceListener } from './source.js';

/** What a group needs from each of its watches. */
export interface GroupedWatch {
  readonly selectors: readonly KeySelector[];
  note(key: KeyName): void;
  mark(atMs: number): void;
  end(failure: KvError): void;
}

export interface WatchGroupPorts {
  readonly coordinator: Pick<Coordinator, 'readerAmong' | 'submit'>;
  /** Returns the error that says why this node cannot vouch for a time, or undefined if it can. */
  readonly refusal: () => KvError | undefined;
  readonly timers: TurnTimers;
  /** Called when the last watch has left the group. */
  readonly onEnd: () => void;
}

/** The watches of a node that have the same sources. They share reads, which ask only those sources, and marks (rules 42, 43, 45). */
export class WatchGroup implements SourceListener {
  readonly range: Reader['range'];
  readonly reads: SharedReads;
  readonly #sources: readonly Source[];
  readonly #ports: WatchGroupPorts;
  readonly #reader: Reader;
  readonly #watches = new Set<GroupedWatch>();
  readonly #index = new SelectorIndex<GroupedWatch>();
  #cancelTimer = (): void => undefined;

  constructor(sources: readonly Source[], ports: WatchGroupPorts) {
    this.#sources = sources;
    this.#ports = ports;
    // The queue of a key counts the replies of any owners, so a key that it has answered is read once more (rule 42).
    this.#reader = ports.coordinator.readerAmong(
      sources.map(({ member }) => member),
      { onQueued: (key) => this.onNotice(nameOf(key)) },
    );
    this.range = this.#reader.range;
    this.reads = new SharedReads({
      get: this.#reader.get,
      note: (key) => this.#note(key),
      timers: ports.timers,
    });
    for (const source of sources) source.listeners.add(this);
    this.#markLater();
  }

  /** Adds a watch, and returns a function that removes it. */
  add(watch: GroupedWatch): () => void {
    this.#watches.add(watch);
    for (const selector of watch.selectors) this.#index.add(selector, watch);
    return () => {
      this.#watches.delete(watch);
      for (const selector of watch.selectors) this.#index.delete(selector, watch);
      if (this.#watches.size === 0) this.#end();
    };
  }

  /** Pings all sources. When all have answered, every write that was acknowledged before now has been noted by these watches. */
  mark(watches: Iterable<GroupedWatch>): void {
    const refusal = this.#ports.refusal();
    if (refusal !== undefined) {
      this.onGap(refusal);
      return;
    }
    const atMs = physicalMs(this.#ports.coordinator.submit.serverTime());
    Promise.all(this.#sources.map((source) => source.ping())).then(
      () => {
        this.reads.release();
        for (const watch of watches) watch.mark(atMs);
      },
      () => undefined, // A failed ping has already called `onGap`.
    );
  }

  onNotice(key: KeyName): void {
    this.reads.notice(key);
  }

  onGap(error: KvError): void {
    for (const watch of this.#watches) watch.end(error);
  }

  #note(key: KeyName): void {
    for (const watch of this.#index.matches(keyNamed(key)) ?? []) watch.note(key);
  }

  #markLater(): void {
    this.#cancelTimer = this.#ports.timers.after(markIntervalMs, () => {
      this.#markLater();
      this.mark(this.#watches);
    });
  }

  #end(): void {
    this.#cancelTimer();
    for (const source of this.#sources) source.listeners.delete(this);
    this.#reader.close();
    this.#ports.onEnd();
  }
}
