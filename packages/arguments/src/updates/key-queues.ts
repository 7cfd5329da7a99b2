import type { TimePorts, WaitBounds, Waits } from './waits.js';

interface Queue {
  /** The calls that wait for the key's turn. */
  readonly waiting: Set<() => void>;
  advancedAtMs: number;
}

/** Lets the calls of one client or store take turns on each key, in order of arrival. An idle key takes no memory. */
export class KeyQueues {
  readonly #ports: Pick<TimePorts, 'clock'> & { readonly waits: Waits };
  /** A queue for each key whose turn is taken. */
  readonly #queues = new Map<string, Queue>();

  constructor(ports: Pick<TimePorts, 'clock'> & { readonly waits: Waits }) {
    this.#ports = ports;
  }

  /** Takes the turn if the key is idle, and returns whether it did. The caller can then go on without yielding. */
  tryEnter(name: string, signal: AbortSignal | undefined): boolean {
    this.#ports.waits.checkNewCall(signal);
    if (this.#queues.has(name)) return false;
    this.#queues.set(name, { waiting: new Set(), advancedAtMs: -Infinity });
    return true;
  }

  /** Resolves when it is the caller's turn, which the caller has to end with `leave`. */
  async enter(name: string, bounds: WaitBounds): Promise<void> {
    if (this.tryEnter(name, bounds.signal)) return;
    const queue = this.#queues.get(name)!;
    await this.#ports.waits.until<undefined>((done) => {
      const wake = (): void => done(undefined);
      queue.waiting.add(wake);
      return () => queue.waiting.delete(wake);
    }, bounds);
  }

  /** @param turn `hasFailed` says that the store has failed the call. A function that throws has had its turn, like one that returns. */
  leave(name: string, { hasFailed } = { hasFailed: false }): void {
    const queue = this.#queues.get(name)!;
    if (!hasFailed) queue.advancedAtMs = this.#ports.clock.monotonicMs();
    const [next] = queue.waiting;
    if (next === undefined) this.#queues.delete(name);
    else {
      queue.waiting.delete(next);
      next();
    }
  }

  /**
   * Returns when a turn on this key last ended without a failure. A time-out that nobody gave counts from then, or the last of a thousand calls at
   * once would fail on a healthy cluster.
   */
  advancedAtMs(name: string): number {
    return this.#queues.get(name)?.advancedAtMs ?? -Infinity;
  }
}
