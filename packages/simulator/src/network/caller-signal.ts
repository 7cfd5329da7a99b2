/**
 * Tells a server whether the caller still waits. It implements only the part of AbortSignal that servers use.
 * Every call has one, and a real AbortSignal would cost more than the rest of the simulated call.
 */
export class CallerSignal {
  aborted = false;
  reason: unknown = undefined;
  #listeners: Set<() => void> | undefined;

  addEventListener(_type: 'abort', listener: () => void): void {
    this.#listeners ??= new Set();
    this.#listeners.add(listener);
  }

  removeEventListener(_type: 'abort', listener: () => void): void {
    this.#listeners?.delete(listener);
  }

  throwIfAborted(): void {
    if (this.aborted) throw this.reason;
  }

  abort(reason: string): void {
    if (this.aborted) return;
    this.aborted = true;
    this.reason = new Error(reason);
    const listeners = this.#listeners;
    this.#listeners = undefined;
    for (const listener of listeners ?? []) listener();
  }

  /** Casts this to the type that the servers' ports expect. */
  asAbortSignal(): AbortSignal {
    return this as unknown as AbortSignal;
  }
}
