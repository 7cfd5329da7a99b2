import type { GatewayPorts } from '../ports.js';
import type { Protocol } from '../resp/writer.js';
import { timeoutMsUntil, type Turn } from '../store/job.js';
import type { Store } from '../store/store.js';
import type { Lease, Stores } from '../store/stores.js';
import type { TurnBudget } from '../turn-budget.js';
import type { Cursors } from './cursors.js';
import type { Scripts } from './scripts.js';
import { Transaction } from './transaction.js';

/** What the connections of a gateway have in common. */
export interface Shared {
  readonly ports: GatewayPorts;
  readonly stores: Stores;
  readonly budget: TurnBudget;
  readonly scripts: Scripts;
  readonly cursors: Cursors;
  readonly allowsNonAtomic: boolean;
  /** The monotonic time at which the gateway started, for the uptime in INFO. */
  readonly startedAtMs: number;
  readonly figures: () => {
    readonly port: number;
    readonly connections: number;
    readonly connectionsEver: number;
  };
}

/** The state that a client's commands have set on its connection. */
export class Session {
  readonly id: number;
  readonly transaction = new Transaction();
  protocol: Protocol = 2;
  name: string | undefined;
  /** True after a refused SELECT. Some clients ignore that error, and would mix their keys with those of database 0. */
  hasWrongDatabase = false;
  hasGivenWrongPassword = false;
  hasQuit = false;
  #lease: Lease;

  constructor(
    readonly shared: Shared,
    readonly address: string,
  ) {
    this.id = shared.figures().connectionsEver;
    this.#lease = shared.stores.own;
  }

  get store(): Store {
    return this.#lease.store;
  }

  timeoutMsOf(turn: Turn): number {
    return timeoutMsUntil(turn.deadlineMs, this.shared.ports.clock.monotonicMs());
  }

  /**
   * Asks the cluster about this connection's credentials, unless it is known to accept them.
   *
   * @throws KvError
   */
  async admit(turn: Turn): Promise<void> {
    if (!this.store.isAccepted) await this.store.authenticate(this.timeoutMsOf(turn));
  }

  /** Switches to another store. No command may be in flight, because the old store may close. */
  use(lease: Lease): void {
    this.#lease.release();
    this.#lease = lease;
  }

  close(): void {
    this.use(this.shared.stores.own);
  }
}
