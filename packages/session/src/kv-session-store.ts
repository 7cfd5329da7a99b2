import { callbackify } from 'node:util';

import {
  type AnyStore,
  checkNames,
  type Lifetime,
  lifetimeOf,
  lifetimeUntil,
  namesOf,
  PrefixedStore,
} from '@kv/arguments';
import { type SessionData, Store } from 'express-session';

export interface KvSessionStoreOptions {
  /** The key of a session is this prefix followed by its id. Default `session:`. */
  readonly prefix?: string;
  /** How long a session is kept after its last request if its cookie has no expiry. Default one day. */
  readonly ttlMs?: number;
}

const optionNames = namesOf<KvSessionStoreOptions>({ prefix: true, ttlMs: true });
const dayMs = 86_400_000;

/**
 * A session store for express-session, over a `KvClient` or an embedded store. It never closes
 * the client or the store.
 *
 * @example
 * const store = new KvSessionStore(client);
 * app.use(session({ store, secret, resave: false, saveUninitialized: false }));
 */
export class KvSessionStore extends Store {
  readonly #sessions: PrefixedStore;
  readonly #ttlMs: number;

  constructor(store: AnyStore, options: KvSessionStoreOptions = {}) {
    super();
    const { prefix = 'session:', ttlMs = dayMs } = checkNames(options, optionNames);
    this.#sessions = new PrefixedStore(store, prefix);
    this.#ttlMs = ttlMs;
  }

  override get(id: string, callback: Callback<SessionData | undefined>): void {
    answer(callback, async () => {
      const stored = await this.#sessions.get(id);
      return stored === undefined ? undefined : parse(stored);
    });
  }

  override set(id: string, session: SessionData, callback?: Callback): void {
    answer(callback, () => this.#sessions.put(id, JSON.stringify(session), this.#lifetimeOf(session)));
  }

  override touch(id: string, session: SessionData, callback?: Callback): void {
    answer(callback, () => this.#sessions.touch(id, this.#lifetimeOf(session)));
  }

  override destroy(id: string, callback?: Callback): void {
    answer(callback, () => this.#sessions.delete(id));
  }

  override clear(callback?: Callback): void {
    answer(callback, () => this.#sessions.clear());
  }

  override all(callback: Callback<Record<string, SessionData>>): void {
    answer(callback, async () => {
      const sessions: Record<string, SessionData> = {};
      for await (const [id, stored] of this.#sessions.entries()) sessions[id] = parse(stored);
      return sessions;
    });
  }

  override length(callback: Callback<number>): void {
    answer(callback, async () => (await this.#sessions.keys()).length);
  }

  #lifetimeOf({ cookie }: SessionData): Lifetime {
    // eslint-disable-next-line @typescript-eslint/no-deprecated -- `maxAge` is 0 for one that is over, and 0 means for ever
    const { expires } = cookie;
    return expires ? lifetimeUntil(new Date(expires).getTime()) : lifetimeOf(this.#ttlMs);
  }
}

const parse = (stored: string): SessionData => JSON.parse(stored) as SessionData;

type Callback<Result = void> = (error: unknown, result?: Result) => void;

/** Passes the result to the callback. An error that the callback throws is not reported as the store's. */
function answer<Result>(callback: Callback<Result> = ignore, work: () => Promise<Result>): void {
  callbackify(work)(callback);
}

const ignore = (): void => undefined;
