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
  /** For INFO. */
  readonly startedAtMs: number;
  readonly figures: () => {
    readonly port: number;
    readonly connections: number;
    readonly connectionsEver: number;
  };
}

/** What commands have set for one connection. */
export class Session {
  readonly id: number;
  readonly transaction = new Transaction();
  protocol: Protocol = 2;
  name: string | undefined;
  /** A SELECT was refused. Some clients go on after that, and would mix their keys with those of database 0. */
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

  /** No command may be in flight: the store of the old lease may close. */
  use(lease: Lease): void {
    this.#lease.release();
    this.#lease = lease;
  }

  close(): void {
    this.use(this.shared.stores.own);
  }
}
