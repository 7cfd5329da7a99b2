import type { KeyEvent } from '@kv/arguments';

export type WatchCallback = (event: 'update' | 'remove', key: string) => unknown;

/** A write made through this driver. The value is undefined for a removal. */
export interface OwnWrite {
  readonly key: string;
  readonly value: string | undefined;
}

type Change = Extract<KeyEvent, { readonly key: string }>;

/** A write of this driver that the store's watch has not reported back yet. */
interface PendingEcho extends OwnWrite {
  /** The last event that the store reported for the key instead of the echo. */
  told: Change['type'] | undefined;
  /** The number of `synced` events since the write ended. */
  marks: number;
}

/**
 * One watch in the form that unstorage expects: it calls a callback, and does not report the items that
 * existed before.
 *
 * If a driver has no watch, unstorage reports its own writes before they resolve, and
 * applications rely on that. So this class also reports them at once, even if the store refuses
 * watches, and drops their echo from the store.
 */
export class ItemWatch {
  readonly #callback: WatchCallback;
  readonly #onError: (error: unknown) => void;
  readonly #end = new AbortController();
  /** Holds the latest pending write of each key. */
  readonly #awaited = new Map<string, PendingEcho>();
  #isFollowing = true;

  constructor(callback: WatchCallback, onError: (error: unknown) => void) {
    this.#callback = callback;
    this.#onError = onError;
  }

  /** Resolves once the store's watch is synced, is stale, or has ended. */
  start(watch: (signal: AbortSignal) => AsyncIterable<KeyEvent>): Promise<void> {
    return new Promise((resolve) => {
      void this.#follow(watch(this.#end.signal), resolve)
        .catch((error: unknown) => {
          // Closing the client or the store is an ordinary way to end a watch.
          const isClosed = (error as { readonly code?: unknown } | undefined)?.code === 'closed';
          if (!isClosed && !this.#end.signal.aborted) this.#onError(error);
        })
        .finally(() => {
          this.#isFollowing = false;
          this.#awaited.clear();
          resolve();
        });
    });
  }

  /** Notes that a write begins. The caller must call the returned function when the write has ended. */
  beginWrite(write: OwnWrite): (outcome: { readonly hasFailed: boolean }) => void {
    const awaited: PendingEcho = { ...write, told: undefined, marks: -Infinity };
    if (this.#isFollowing) this.#awaited.set(write.key, awaited);
    return ({ hasFailed }) => {
      awaited.marks = 0;
      // A failed write may have taken effect, so report it if its echo has already been dropped.
      if (hasFailed && (!this.#isFollowing || this.#awaited.delete(write.key))) return;
      this.#tell(write.value === undefined ? 'remove' : 'update', write.key);
    };
  }

  end(): void {
    this.#end.abort();
  }

  async #follow(events: AsyncIterable<KeyEvent>, onStarted: () => void): Promise<void> {
    // After a `stale` at the start it is unknown which items existed before, so all of them are reported.
    let hasStarted = false;
    for await (const event of events) {
      if (event.type === 'synced') this.#settleOldWrites();
      if (!('key' in event)) {
        hasStarted = true;
        onStarted();
      } else if (hasStarted && !this.#isEcho(event))
        this.#tell(event.type === 'put' ? 'update' : 'remove', event.key);
    }
  }

  #isEcho({ type, key, value }: Change): boolean {
    const awaited = this.#awaited.get(key);
    if (awaited === undefined) return false;
    const isSame = awaited.value === undefined ? type === 'gone' : value === awaited.value;
    if (isSame && awaited.told === undefined) return this.#awaited.delete(key);
    awaited.told = type;
    return false;
  }

  /**
   * The second `synced` event after a write is sure to cover it. If its echo is still missing, another writer
   * came in between, so the store's state is reported last.
   */
  #settleOldWrites(): void {
    for (const awaited of this.#awaited.values()) {
      const { key, value, told } = awaited;
      awaited.marks += 1;
      if (awaited.marks < 2) continue;
      this.#awaited.delete(key);
      const exists = told === 'put';
      if (exists !== (value !== undefined)) this.#tell(exists ? 'update' : 'remove', key);
    }
  }

  #tell(event: 'update' | 'remove', key: string): void {
    try {
      if (!this.#end.signal.aborted) this.#callback(event, key);
    } catch (error) {
      // One listener's mistake must not silence the watch for all.
      this.#onError(error);
    }
  }
}
