/**
 * Says whose turn it is on each key of a home: that of the key's queue, of a merged commit, or of merged steps (rule *Merged commits*).
 * Safety does not depend on turns, but two ballots of one key would spoil each other.
 */
import type { KeyName } from '@kv/watch';

/** The keys that the commits in the queue wait for. */
export interface AwaitedKeys {
  /** Their queues pause after one batch, so that a commit gets all its keys at once. */
  readonly wanted: ReadonlySet<KeyName>;
  /** These have an intent, which only their queues can end. After each batch, a commit may see whether it is gone. */
  readonly blocked: ReadonlySet<KeyName>;
}

export class KeyTurns {
  /** Is called when a key that a commit may wait for has become free. */
  onFree: () => void = () => undefined;
  readonly #holders = new Map<KeyName, object>();
  #awaited: AwaitedKeys = { wanted: new Set(), blocked: new Set() };
  /** The queues that wait for their turn. */
  readonly #parked = new Map<KeyName, () => void>();

  holderOf(name: KeyName): object | undefined {
    return this.#holders.get(name);
  }

  isWanted(name: KeyName): boolean {
    return this.#awaited.wanted.has(name) || this.#awaited.blocked.has(name);
  }

  /** Returns whether the key's queue waits for its turn. */
  hasQueue(name: KeyName): boolean {
    return this.#parked.has(name);
  }

  take(name: KeyName, holder: object): void {
    this.#holders.set(name, holder);
  }

  /** A queue that waits for one of these keys gets the next turn. */
  release(keys: Iterable<{ readonly name: KeyName }>): void {
    for (const { name } of keys) {
      this.#holders.delete(name);
      if (this.#parked.size > 0) this.#wake(name);
    }
    this.onFree();
  }

  /** Replaces the keys that commits wait for. */
  want(awaited: AwaitedKeys): void {
    this.#awaited = awaited;
    for (const name of this.#parked.keys())
      if (!this.#holders.has(name) && !awaited.wanted.has(name)) this.#wake(name);
  }

  /** Returns undefined if the key's queue may run a batch now. @param hasRun says that it has just run one */
  turnOf(name: KeyName, hasRun: boolean): Promise<void> | undefined {
    if (hasRun && this.isWanted(name)) this.onFree();
    else if (!this.#holders.has(name)) return undefined;
    return new Promise((resolve) => this.#parked.set(name, resolve));
  }

  #wake(name: KeyName): void {
    this.#parked.get(name)?.();
    this.#parked.delete(name);
  }
}
