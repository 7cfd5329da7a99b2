/** The entry point `@kv/session/fastify`. It imports neither express-session nor Fastify. */
import type { AnyStore } from '@kv/arguments';
import { KvError } from '@kv/errors';

import { answer, type Callback } from './callbacks.js';
import { systemClock } from './clock.adapter.js';
import { type KvSessionStoreOptions, resolveOptions } from './options.js';
import { Sessions, type StorableSession } from './sessions.js';

export type KvFastifySessionStoreOptions = Omit<KvSessionStoreOptions, 'touchAfterMs'>;

/**
 * A session store for `@fastify/session`, over a `KvClient` or an embedded store. It never closes the client or
 * the store.
 *
 * @example
 * await app.register(fastifyCookie);
 * await app.register(fastifySession, { store: new KvFastifySessionStore(client), secret });
 */
export class KvFastifySessionStore {
  readonly #sessions: Sessions;

  constructor(store: AnyStore, options: KvFastifySessionStoreOptions = {}) {
    const resolved = resolveOptions(options);
    if (resolved.touchAfterMs > 0) {
      throw new KvError(
        'invalid-argument',
        'touchAfterMs: @fastify/session never touches a session; give it rolling: false to save only changed sessions',
      );
    }
    this.#sessions = new Sessions(store, resolved, systemClock);
  }

  /** `Session` stands for Fastify's type, to which an application adds its own fields. */
  get<Session>(id: string, callback: Callback<Session | undefined>): void {
    answer(callback, () => this.#sessions.get(id) as Promise<Session | undefined>);
  }

  /** Stores a new session. */
  set(id: string, session: StorableSession, callback: Callback): void {
    answer(callback, () => this.#sessions.create(id, session));
  }

  /** Replaces a stored session. It fails with the code `ENOENT` if that has ended, or has another generation. */
  compareAndSet(id: string, generation: string, session: StorableSession, callback: Callback): void {
    answer(callback, async () => {
      if (await this.#sessions.replace(id, session, generation)) return;
      const message = 'the session was destroyed or regenerated, or has expired; let the user log in again';
      throw Object.assign(new Error(message), { code: 'ENOENT' });
    });
  }

  destroy(id: string, callback: Callback): void {
    answer(callback, () => this.#sessions.destroy(id));
  }

  /** Ends all sessions. */
  clear(callback: Callback): void {
    answer(callback, () => this.#sessions.clear());
  }
}
