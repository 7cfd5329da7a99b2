import type { Scope } from '../commands/command.js';
import type { Turn } from '../commands/turn.js';
import type { Database } from '../database.js';
import type { ResolvedPorts } from '../ports.js';
import type { Pubsub } from '../pubsub/pubsub.js';
import type { Link, Subscriber } from '../pubsub/subscriber.js';
import { CommandError } from '../resp/errors.js';
import type { Protocol } from '../resp/writer.js';
import type { Statistics } from '../statistics.js';
import { timeoutMsUntil } from '../store/job.js';
import type { KeptCollections } from '../store/kept-collections.js';
import type { QuorumMonitor } from '../store/quorum-monitor.js';
import { retrying } from '../store/retries.js';
import type { Store } from '../store/store.js';
import type { Lease, Stores } from '../store/stores.js';
import type { TurnBudget } from '../turn-budget.js';
import type { Cursors } from './cursors.js';
import type { Scripts } from './scripts.js';
import type { ServerTime } from './server-time.js';
import { Transaction } from './transaction.js';

/** What the connections of a gateway have in common. */
export interface Shared {
  readonly ports: ResolvedPorts;
  readonly stores: Stores;
  readonly kept: KeptCollections;
  readonly quorum: QuorumMonitor;
  readonly pubsub: Pubsub;
  readonly budget: TurnBudget;
  readonly scripts: Scripts;
  readonly cursors: Cursors;
  readonly databases: readonly Database[];
  readonly time: ServerTime;
  readonly statistics: Statistics;
  readonly allowsNonAtomic: boolean;
  readonly isUnordered: boolean;
  readonly connectionsMax: number;
  readonly waitMsMax: number;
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
  hasAskedForInfo = false;
  /** It is true until the client names another library with CLIENT SETINFO. */
  mayBePhpRedis = true;
  /** EXEC sets this for its own slot in the pipeline. See `Slot.errorCopies`. */
  errorCopies = 0;
  /** Each command sets this for its own slot in the pipeline. See `Turn.mayWait`. */
  waitMs = 0;
  /** SELECT replaces the object, so a command that has been planned stays in its database. */
  scope: Scope;
  /** It is `undefined` while the connection has no subscription. */
  subscriber: Subscriber | undefined;
  #lease: Lease;
  #abandonment: AbortController | undefined;

  constructor(
    readonly shared: Shared,
    readonly address: string,
    readonly link: Link,
  ) {
    this.id = shared.figures().connectionsEver;
    this.scope = {
      database: shared.databases[0]!,
      budget: shared.budget,
      randomInteger: shared.ports.randomInteger,
    };
    this.#lease = shared.stores.own;
  }

  /** Is aborted when the connection closes. It ends the commands that have no deadline. */
  get signal(): AbortSignal {
    return (this.#abandonment ??= new AbortController()).signal;
  }

  get store(): Store {
    return this.#lease.store;
  }

  get heldBytes(): number {
    return this.transaction.heldBytes + (this.subscriber?.heldBytes ?? 0);
  }

  /** A RESP2 client could not tell replies from messages, so it may send only a few commands while it is subscribed. */
  get isInSubscriberMode(): boolean {
    return this.subscriber !== undefined && this.protocol === 2;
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
    if (!this.store.isAccepted)
      await this.retrying(turn, () => this.store.authenticate(this.timeoutMsOf(turn)));
  }

  retrying<T>(turn: Turn, work: (turn: Turn) => Promise<T>): Promise<T> {
    return retrying(this.shared.ports.timers, turn, work);
  }

  /** Switches to another store. No command may be in flight, because the old store may close. */
  use(lease: Lease): void {
    this.#lease.release();
    this.#lease = lease;
  }

  abandon(): void {
    this.#abandonment?.abort(new CommandError('UNKNOWN the connection has closed'));
  }

  unsubscribeAll(): void {
    this.subscriber?.clear();
    this.subscriber = undefined;
  }

  /** Restores the state of a new connection, which also frees all that a closed one holds. No command may be in flight. */
  reset(): void {
    this.transaction.take();
    this.unsubscribeAll();
    this.use(this.shared.stores.own);
    this.protocol = 2;
    this.name = undefined;
    this.hasWrongDatabase = false;
    this.scope = { ...this.scope, database: this.shared.databases[0]! };
  }
}
