import type { KeySelector, StoredEvent } from '@kv/watch';

import type { StoredEntry } from '../updates/stored-entries.js';
import type { ResumingWatches } from '../watches/resuming-watches.js';

/** A copy of some keys of a lock. It is only a hint: a waiter still has to win the conditional put. */
export class EntryWatch {
  /** The keys are latin1 text. */
  readonly entries = new Map<string, StoredEntry>();
  /** Why the watch was refused or has ended. */
  failure: { readonly error: unknown } | undefined;
  readonly #unsynced: Set<KeySelector>;
  readonly #end = new AbortController();
  readonly #onChange: (key?: Buffer) => void;

  /** @param onChange Gets the key that has changed, or nothing if `isCurrent` or `failure` has. */
  constructor(
    selectors: readonly KeySelector[],
    watches: Pick<ResumingWatches, 'follow'>,
    onChange: (key?: Buffer) => void,
  ) {
    this.#unsynced = new Set(selectors);
    this.#onChange = onChange;
    for (const selector of selectors) void this.#follow(selector, watches);
  }

  get isCurrent(): boolean {
    return this.#unsynced.size === 0;
  }

  get(key: Buffer): StoredEntry | undefined {
    return this.entries.get(key.toString('latin1'));
  }

  close(): void {
    this.#end.abort();
  }

  async #follow(selector: KeySelector, watches: Pick<ResumingWatches, 'follow'>): Promise<void> {
    try {
      for await (const events of watches.follow({ selector, known: [] }, this.#end.signal))
        for (const event of events) if (!this.#end.signal.aborted) this.#hear(selector, event);
    } catch (error) {
      this.failure = { error };
      this.#unsynced.add(selector);
      if (!this.#end.signal.aborted) this.#onChange();
    }
  }

  #hear(selector: KeySelector, event: StoredEvent): void {
    if (event.type === 'stale') this.#unsynced.add(selector);
    if (event.type === 'stale' || (event.type === 'synced' && this.#unsynced.delete(selector)))
      this.#onChange();
    if (event.type !== 'put' && event.type !== 'gone') return;
    const key = Buffer.from(event.key);
    if (event.type === 'gone') this.entries.delete(key.toString('latin1'));
    else {
      const { value, version, expiresAtMs = 0 } = event;
      this.entries.set(key.toString('latin1'), { value: Buffer.from(value), version, expiresAtMs });
    }
    this.#onChange(key);
  }
}
