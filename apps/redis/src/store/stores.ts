import { isKvError } from '@kv/client';

import { idleTokenMs, tokensMax } from '../limits.js';
import type { ClientOptions } from '../ports.js';
import { CommandError } from '../resp/errors.js';
import { timeoutMsUntil } from './job.js';
import { type Login, LoginQueue } from './login-queue.js';
import { Store, type StoreOptions, type StorePorts } from './store.js';

/** Keeps a store open while a connection uses it. */
export interface Lease {
  readonly store: Store;
  release(): void;
}

interface Pooled {
  readonly store: Store;
  leases: number;
  idleSinceMs: number;
  /** False as long as the token was accepted only by a cluster without users, which ignores tokens. */
  isOfUser: boolean;
}

/** Holds the gateway's own store, and one store for each token that the cluster has accepted in AUTH. Wrong passwords are never kept. */
export class Stores {
  readonly own: Lease;
  readonly #byToken = new Map<string, Pooled>();
  readonly #firstLogins = new Map<string, Promise<Lease>>();
  readonly #logins: LoginQueue;
  readonly #clientOptions: ClientOptions;
  readonly #options: StoreOptions;
  readonly #ports: StorePorts;

  /** @throws KvError `invalid-argument` */
  constructor(clientOptions: ClientOptions, options: StoreOptions, ports: StorePorts) {
    this.#options = options;
    this.#clientOptions = clientOptions;
    this.#ports = ports;
    this.#logins = new LoginQueue(ports.clock);
    this.own = { store: new Store(ports.connect(clientOptions), options, ports), release: () => undefined };
    void this.own.store.check();
  }

  /**
   * Resolves with the store of the password's user, or with `undefined` if the cluster has no users.
   *
   * @throws CommandError, KvError
   */
  async logIn(password: string, login: Login): Promise<Lease | undefined> {
    try {
      return await this.#leaseOfUser(password, login);
    } catch (error) {
      if (!(error instanceof UnusableToken)) throw isRefusal(error) ? wrongPassword() : error;
      const { store } = this.own;
      if (store.isRefused) throw error;
      const hasUsers = await store.hasUsers(this.#timeoutMsOf(login)).catch((cause: unknown) => {
        throw isRefusal(cause) ? error : cause;
      });
      if (hasUsers) throw error;
      return undefined;
    }
  }

  /** Leases any store whose credentials the cluster accepts. */
  leaseAccepted(): Lease | undefined {
    if (this.own.store.isAccepted) return this.own;
    const pooled = [...this.#byToken.values()].find(({ store }) => store.isAccepted);
    return pooled && this.#lease(pooled);
  }

  sweep(monotonicMs: number): void {
    this.#logins.failOverdue(monotonicMs);
    this.own.store.sweep(monotonicMs);
    for (const [token, { store, leases, idleSinceMs }] of this.#byToken) {
      if (leases === 0 && (!store.isAccepted || monotonicMs - idleSinceMs > idleTokenMs)) this.#close(token);
      else store.sweep(monotonicMs);
    }
  }

  async close(): Promise<void> {
    await Promise.all([this.own, ...this.#byToken.values()].map(({ store }) => store.client.close()));
  }

  async #leaseOfUser(token: string, login: Login): Promise<Lease | undefined> {
    const lease = await this.#leaseChecked(token, login);
    const pooled = this.#byToken.get(token)!;
    try {
      pooled.isOfUser ||= await lease.store.hasUsers(this.#timeoutMsOf(login));
    } finally {
      if (!pooled.isOfUser) lease.release();
    }
    return pooled.isOfUser ? lease : undefined;
  }

  async #leaseChecked(token: string, login: Login): Promise<Lease> {
    // An application opens many connections with one token at once. They share the client that the first one makes.
    if (this.#firstLogins.has(token)) await this.#firstLogins.get(token)!.catch(() => undefined);
    const pooled = this.#byToken.get(token);
    if (pooled === undefined) {
      const opened = this.#logins.run(login, () => this.#open(token, login));
      this.#firstLogins.set(token, opened);
      return opened.finally(() => this.#firstLogins.delete(token));
    }
    const lease = this.#lease(pooled);
    await pooled.store.authenticate(this.#timeoutMsOf(login)).catch((error: unknown) => {
      lease.release();
      throw error;
    });
    return lease;
  }

  async #open(token: string, login: Login): Promise<Lease> {
    const store = this.#storeOf(token);
    try {
      await store.authenticate(this.#timeoutMsOf(login));
      if (!this.#byToken.has(token)) {
        this.#makeRoom();
        this.#byToken.set(token, { store, leases: 0, idleSinceMs: 0, isOfUser: false });
      }
      return this.#lease(this.#byToken.get(token)!);
    } finally {
      if (this.#byToken.get(token)?.store !== store) void store.client.close();
    }
  }

  #storeOf(token: string): Store {
    try {
      const client = this.#ports.connect({ ...this.#clientOptions, token });
      return new Store(client, { ...this.#options, needsUsers: false }, this.#ports);
    } catch (error) {
      throw isKvError(error) && error.code === 'invalid-argument'
        ? new UnusableToken(wrongPassword().message)
        : error;
    }
  }

  #makeRoom(): void {
    if (this.#byToken.size < tokensMax) return;
    const idle = [...this.#byToken].find(([, { leases }]) => leases === 0);
    if (idle === undefined)
      throw new UnusableToken(`TRYAGAIN ${tokensMax} different tokens are in use already`);
    this.#close(idle[0]);
  }

  #lease(pooled: Pooled): Lease {
    pooled.leases += 1;
    return {
      store: pooled.store,
      release: () => {
        pooled.leases -= 1;
        pooled.idleSinceMs = this.#ports.clock.monotonicMs();
      },
    };
  }

  #close(token: string): void {
    void this.#byToken.get(token)!.store.client.close();
    this.#byToken.delete(token);
  }

  #timeoutMsOf({ turn }: Login): number {
    return timeoutMsUntil(turn.deadlineMs, this.#ports.clock.monotonicMs());
  }
}

/** Thrown when the gateway cannot pass a password on: it is not in the form of a token, or there is no room for another client. */
class UnusableToken extends CommandError {}

function wrongPassword(): CommandError {
  return new CommandError("WRONGPASS the password must be the token of one of the cluster's users");
}

function isRefusal(error: unknown): boolean {
  return isKvError(error) && error.code === 'unauthenticated';
}
