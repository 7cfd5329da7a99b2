import { emitWarning } from 'node:process';

import type { PrefixedStore } from '@kv/arguments';

export type WatchCallback = (event: 'update' | 'remove', key: string) => unknown;

/** The watches of a driver, in the form that unstorage wants: a callback, and no events for what was there before. */
export class ItemWatches {
  readonly #items: PrefixedStore;
  readonly #onError: (error: unknown) => void;
  readonly #open = new Set<AbortController>();

  constructor(items: PrefixedStore, onError: (error: unknown) => void = warn) {
    this.#items = items;
    this.#onError = onError;
  }

  /** Resolves to what ends the watch, once it is synced or has been ended. Rejects if it fails before that. */
  watch(callback: WatchCallback): Promise<() => void> {
    const end = new AbortController();
    const unwatch = (): void => end.abort();
    this.#open.add(end);
    return new Promise((resolve, reject) => {
      let fail: (error: unknown) => void = reject;
      const onSynced = (): void => {
        fail = (error) => this.#report(error);
        resolve(unwatch);
      };
      void this.#follow(callback, { signal: end.signal, onSynced })
        .catch((error: unknown) => (end.signal.aborted ? resolve(unwatch) : fail(error)))
        .finally(() => this.#open.delete(end));
    });
  }

  endAll(): void {
    for (const end of this.#open) end.abort();
  }

  async #follow(
    callback: WatchCallback,
    { signal, onSynced }: { readonly signal: AbortSignal; readonly onSynced: () => void },
  ): Promise<void> {
    let isListed = false;
    for await (const event of this.#items.watch(signal)) {
      // An event may have been on its way when the watch was ended.
      signal.throwIfAborted();
      if (event.type === 'synced' && !isListed) {
        isListed = true;
        onSynced();
      } else if (isListed && 'key' in event) {
        try {
          callback(event.type === 'put' ? 'update' : 'remove', event.key);
        } catch (error) {
          // One listener's mistake must not silence the watch for all.
          this.#onError(error);
        }
      }
    }
  }

  /** Closing the client or the store is an ordinary way to end a watch. */
  #report(error: unknown): void {
    if ((error as { readonly code?: unknown } | undefined)?.code !== 'closed') this.#onError(error);
  }
}

function warn(error: unknown): void {
  emitWarning(`a watch of @kv/unstorage met an error: ${String(error)}`);
}
