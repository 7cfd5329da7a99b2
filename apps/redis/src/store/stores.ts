import type { SecurityOptions } from '@kv/client';

import { idleTokenMs, tokensMax } from '../limits.js';
import type { GatewayPorts } from '../ports.js';
import { CommandError } from '../resp/errors.js';
import { Store } from './store.js';

/** A connection's use of a store. */
export interface Lease {
  readonly store: Store;
  release(): void;
}

interface Shared {
  readonly store: Store;
  leases: number;
  idleSinceMs: number;
}

/** The gateway's own store, and one for each token that connections have given in AUTH. */
export class Stores {
  readonly own: Lease;
  readonly #byToken = new Map<string, Shared>();
  readonly #security: SecurityOptions;
  readonly #ports: GatewayPorts;

  /** @throws KvError `invalid-argument` */
  constructor(security: SecurityOptions, ports: GatewayPorts) {
    this.#security = security;
    this.#ports = ports;
    this.own = { store: new Store(ports.connect(security), ports), release: () => undefined };
  }

  /** @throws CommandError; KvError `invalid-argument` for what cannot be a token */
  lease(token: string): Lease {
    const shared = this.#byToken.get(token) ?? this.#open(token);
    shared.leases += 1;
    return {
      store: shared.store,
      release: () => {
        shared.leases -= 1;
        shared.idleSinceMs = this.#ports.clock.monotonicMs();
        // Wrong passwords must not take the places of right ones.
        if (shared.leases === 0 && !shared.store.isAccepted) this.#close(token, shared);
      },
    };
  }

  sweep(monotonicMs: number): void {
    this.own.store.failOverdue(monotonicMs);
    for (const [token, shared] of this.#byToken) {
      shared.store.failOverdue(monotonicMs);
      if (shared.leases === 0 && monotonicMs - shared.idleSinceMs > idleTokenMs) this.#close(token, shared);
    }
  }

  async close(): Promise<void> {
    await Promise.all([this.own, ...this.#byToken.values()].map(({ store }) => store.client.close()));
  }

  #open(token: string): Shared {
    if (this.#byToken.size >= tokensMax) {
      const idle = [...this.#byToken].find(([, { leases }]) => leases === 0);
      if (idle === undefined)
        throw new CommandError(`TRYAGAIN ${tokensMax} different tokens are in use already`);
      this.#close(...idle);
    }
    const store = new Store(this.#ports.connect({ ...this.#security, token }), this.#ports);
    const shared = { store, leases: 0, idleSinceMs: 0 };
    this.#byToken.set(token, shared);
    return shared;
  }

  #close(token: string, { store }: Shared): void {
    this.#byToken.delete(token);
    void store.client.close();
  }
}
