import type { WatchEvent } from '@kv/client';

import type { Context } from './context.js';

/**
 * Tells the operator that a damaged partition stops pub/sub. Subscribers are not told, because an error reply ends many applications.
 * Feeds begin and end all the time while the damage lasts, so they share one of these.
 */
export class DamageLog {
  readonly #log: Context['log'];
  #isLogged = false;

  constructor(log: Context['log']) {
    this.#log = log;
  }

  /** Logs damage once, and again only after a watch has worked. */
  note(event: WatchEvent<Uint8Array, Uint8Array>): void {
    if (event.type === 'synced') this.#isLogged = false;
    if (event.type !== 'stale' || event.error.code !== 'corrupt' || this.#isLogged) return;
    this.#isLogged = true;
    this.#log?.(`subscribers get no messages, even if PUBLISH succeeds: ${event.error.message}`);
  }
}
