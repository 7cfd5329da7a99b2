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

interface Pooled {
  readonly store: Store;
  leases: number;
  idleSinceMs: number;
}

/** The gateway's own store, and one for each token that connections have given in AUTH. */
export class Stores {
  readonly own: Lease;
  readonly #byToken = new Map<string, Pooled>();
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
    const pooled = this.#byToken.get(token) ?? this.#open(token);
    pooled.leases += 1;
    return {
      store: pooled.store,
      release: () => {
        pooled.leases -= 1;
        pooled.idleSinceMs = this.#ports.clock.monotonicMs();
        // Wrong passwords must not take the places of right ones.
        if (pooled.leases === 0 && !pooled.store.isAccepted) this.#close(token, pooled);
      },
    };
  }

  sweep(monotonicMs: number): void {
    this.own.store.failOverdue(monotonicMs);
    for (const [token, pooled] of this.#byToken) {
      pooled.store.failOverdue(monotonicMs);
      if (pooled.leases === 0 && monotonicMs - pooled.idleSinceMs > idleTokenMs) this.#close(token, pooled);
    }
  }

  async close(): Promise<void> {
    await Promise.all([this.own, ...this.#byToken.values()].map(({ store }) => store.client.close()));
  }

  #open(token: string): Pooled {
    if (this.#byToken.size >= tokensMax) {
      const idle = [...this.#byToken].find(([, { leases }]) => leases === 0);
      if (idle === undefined)
        throw new CommandError(`TRYAGAIN ${tokensMax} different tokens are in use already`);
      this.#close(...idle);
    }
    const store = new Store(this.#ports.connect({ ...this.#security, token }), this.#ports);
    const pooled = { store, leases: 0, idleSinceMs: 0 };
    this.#byToken.set(token, pooled);
    return pooled;
  }

  #close(token: string, { store }: Pooled): void {
    this.#byToken.delete(token);
    void store.client.close();
  }
}
