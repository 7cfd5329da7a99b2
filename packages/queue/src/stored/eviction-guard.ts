import { refused } from '@kv/arguments';

import type { Ports } from '../ports.js';

/** Nodes can be restarted with other prefixes, so an answer is renewed after this time. */
const rememberedMs = 30_000;

/** Finds out whether the nodes may evict a queue's keys, which would lose jobs without an error. */
export class EvictionGuard {
  readonly #clock: Ports['clock'];
  readonly #ask: () => Promise<readonly string[]>;
  #prefixes: readonly string[] | undefined;
  #askedAtMs = -Infinity;
  #asking: Promise<void> | undefined;

  /** @param ask Returns the evicted prefixes that overlap the queue's. */
  constructor(clock: Ports['clock'], ask: () => Promise<readonly string[]>) {
    this.#clock = clock;
    this.#ask = ask;
  }

  /** Returns nothing if the keys are known to be safe. Otherwise it returns a promise, which rejects unless they are. */
  check(): Promise<void> | undefined {
    if (this.#clock.monotonicMs() - this.#askedAtMs > rememberedMs) {
      this.#asking ??= this.#renew().finally(() => (this.#asking = undefined));
      this.#asking.catch(() => undefined);
    }
    return this.#prefixes?.length === 0 ? undefined : this.#refuseIfEvicted();
  }

  async #renew(): Promise<void> {
    this.#prefixes = await this.#ask();
    this.#askedAtMs = this.#clock.monotonicMs();
  }

  async #refuseIfEvicted(): Promise<void> {
    await this.#asking;
    const [prefix] = this.#prefixes!;
    if (prefix === undefined) return;
    throw refused(
      `a node runs with --evict-prefix '${prefix}', so it may delete the jobs of this queue; ` +
        'narrow that prefix, or put the queue in a namespace outside of it',
      'queue-evictable',
    );
  }
}
