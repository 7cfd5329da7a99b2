import type { KeyEvent } from '@kv/arguments';

export type WatchCallback = (event: 'update' | 'remove', key: string) => unknown;

/** A write of this driver: a value, or undefined for a removal. */
export interface OwnWrite {
  readonly key: string;
  readonly value: string | undefined;
}

type Change = Extract<KeyEvent, { readonly key: string }>;

/** An own write whose echo has not come from the store. */
interface PendingEcho extends OwnWrite {
  /** What the store has told of the key instead. */
  told: Change['type'] | undefined;
  /** Since the write has ended. */
  marks: number;
}

/**
 * One watch in the form that unstorage wants: a callback, and no events for what was there before.
 *
 * Without a driver's watch, unstorage tells its own writes before they resolve, and applications rely on that. So these are told at once
 * here too, also where the store refuses watches, and their echo from the store is left out.
 */
export class ItemWatch {
  readonly #callback: WatchCallback;
  readonly #onError: (error: unknown) => void;
  readonly #end = new AbortController();
  /** The latest one of each key. */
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

  /** @returns what is to be called when the write has ended */
  beginWrite(write: OwnWrite): (outcome: { readonly hasFailed: boolean }) => void {
    const awaited: PendingEcho = { ...write, told: undefined, marks: -Infinity };
    if (this.#isFollowing) this.#awaited.set(write.key, awaited);
    return ({ hasFailed }) => {
      awaited.marks = 0;
      // A write that failed may have taken effect, and its echo may have been left out already.
      if (hasFailed && (!this.#isFollowing || this.#awaited.delete(write.key))) return;
      this.#tell(write.value === undefined ? 'remove' : 'update', write.key);
    };
  }

  end(): void {
    this.#end.abort();
  }

  async #follow(events: AsyncIterable<KeyEvent>, onStarted: () => void): Promise<void> {
    // After a `stale` at the start nobody knows what was there before, so everything is told.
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

  /** The second mark after a write vouches for it. If its echo is still missing, another writer came between, so the store's word is told last. */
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
