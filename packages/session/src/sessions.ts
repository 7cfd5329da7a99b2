/**
 * The stored sessions, for both frameworks. A session is the JSON of its data under its id.
 *
 * A save must not create a session again that a logout has deleted. So it is a put on the condition that the key is present,
 * which takes one round trip. Fastify's saves also need a certain generation. They add the digest of the value that this process
 * saw last, and a refusal tells whether the generation still lives.
 */
import {
  type AnyStore,
  type Lifetime,
  lifetimeOf,
  lifetimeUntil,
  PrefixedStore,
  type PutIfResult,
  type TextEntry,
} from '@kv/arguments';
import { isKvError, KvError } from '@kv/errors';

import type { Clock } from './clock.adapter.js';
import type { ResolvedOptions } from './options.js';
import { type Put, putIfPresent } from './put-if-present.js';
import { regenerates, type Save, SaveQueue } from './save-queue.js';

/** The fields of a session that the store reads. */
export interface StorableSession {
  readonly cookie: {
    readonly expires?: Date | string | null | undefined;
    readonly originalMaxAge?: number | null | undefined;
  };
}

/** The state in which this process last saw a session. Other processes may have changed it since. */
interface Seen {
  readonly digest: string;
  readonly generation: string;
  readonly expiresAtMs: number | undefined;
}

/** This bounds the memory of `Seen` records to about 3 MB. A session without a record costs Fastify's save one more read. */
const seenSessionsMax = 10_000;
/** A regeneration gives up after it has lost to this many saves of other processes, so that they cannot hold its request for ever. */
const rivalsMax = 100;
/** A save is repeated this often after an outcome of `unknown`. An outage must not hold it for many timeouts. */
const unknownRetriesMax = 2;
/** A stored expiry can be this much later than the wanted one, because clocks differ and writes take time. */
const expiryErrorMs = 1_000;

export class Sessions {
  readonly #store: PrefixedStore;
  readonly #options: ResolvedOptions;
  readonly #clock: Clock;
  readonly #seen = new Map<string, Seen>();
  readonly #saves = new SaveQueue((id, save) => this.#write(id, save));

  constructor(store: AnyStore, options: ResolvedOptions, clock: Clock) {
    this.#store = new PrefixedStore(store, options.prefix);
    if (store.getEntry === undefined) {
      throw new TypeError('store: it lacks getEntry; pass the client, namespace or store without a wrapper');
    }
    this.#options = options;
    this.#clock = clock;
  }

  async get(id: string): Promise<object | undefined> {
    // The store keeps the order of calls, but has not yet been given a save that waits or tries again.
    const saving = this.#saves.pending(id);
    if (saving !== undefined) await saving;
    const entry = await this.#store.getEntry(id);
    return entry && this.#load(id, entry);
  }

  /** Stores a new session. */
  async create(id: string, session: StorableSession): Promise<void> {
    const save = this.#saveOf(id, session, undefined);
    await this.#store.put(id, save.value, save.lifetime);
    this.#seen.delete(id);
  }

  /** Stores the session only while its key exists, and has the generation if one is given. Returns false otherwise. */
  replace(id: string, session: StorableSession, ifGeneration?: string): Promise<boolean> {
    return this.#saves.add(id, this.#saveOf(id, session, ifGeneration));
  }

  async touch(id: string, session: StorableSession): Promise<void> {
    const lifetime = this.#lifetimeOf(session);
    // A save that still waits would replace the expiry of this later touch.
    const saving = this.#saves.pending(id, 'not-applied');
    if (saving !== undefined) await saving;
    const expiresAtMs = this.#expiryOf(lifetime);
    if (this.#addsTooLittle(id, session, expiresAtMs)) return;
    await this.#store.touch(id, lifetime);
    const seen = this.#seen.get(id);
    if (seen !== undefined) this.#seen.set(id, { ...seen, expiresAtMs });
  }

  destroy(id: string): Promise<void> {
    return this.#store.delete(id);
  }

  clear(): Promise<void> {
    return this.#store.clear();
  }

  async *entries(): AsyncGenerator<[id: string, session: object], void, undefined> {
    for await (const [id, value] of this.#store.entries()) yield [id, JSON.parse(value) as object];
  }

  async count(): Promise<number> {
    return (await this.#store.keys()).length;
  }

  async #write(id: string, save: Save): Promise<boolean> {
    let ifDigest: string | undefined;
    if (save.ifGeneration !== undefined) {
      ifDigest = await this.#digestToReplace(id, save);
      if (ifDigest === undefined) return false;
    }
    const doubts: KvError[] = [];
    for (let rivals = 0; rivals < rivalsMax; rivals += 1) {
      const result = await this.#put({ id, value: save.value, lifetime: save.lifetime, ifDigest }, doubts);
      if (result.applied) {
        this.#noteSaved(id, save, result.digest);
        return true;
      }
      const { current } = result;
      if (current === undefined || !this.#mayReplace(id, save, current)) return false;
      // Another save took effect during this one, and counts as having overwritten it. So saves never starve each other.
      if (rivals > 0 && !regenerates(save)) return true;
      ifDigest = current.digest;
    }
    const message = `other requests saved the session during each of ${rivalsMax} attempts to regenerate it`;
    throw new KvError('timeout', message, { outcome: 'not-applied' });
  }

  /** Makes one attempt, and repeats it while its outcome is unknown. `doubts` collects those errors for the whole save. */
  async #put(put: Put, doubts: KvError[]): Promise<PutIfResult> {
    for (;;) {
      try {
        const result = await putIfPresent(this.#store, put);
        const isOwn = doubts.length > 0 && !result.applied && result.current?.value === put.value;
        return isOwn ? { applied: true, digest: result.current.digest } : result;
      } catch (error) {
        // After an outcome of `unknown`, a later error's `not-applied` would be untrue.
        if (!isRepeatable(error) || doubts.length === unknownRetriesMax) throw doubts[0] ?? error;
        doubts.push(error);
      }
    }
  }

  /** Returns undefined if the session has ended. */
  async #digestToReplace(id: string, save: Save): Promise<string | undefined> {
    const seen = this.#seen.get(id);
    if (seen !== undefined && accepts(save, seen.generation)) return seen.digest;
    const entry = await this.#store.getEntry(id);
    return entry !== undefined && this.#mayReplace(id, save, entry) ? entry.digest : undefined;
  }

  #mayReplace(id: string, save: Save, entry: TextEntry): boolean {
    return accepts(save, generationOf(id, this.#load(id, entry)));
  }

  #load(id: string, { value, digest, expiresAtMs = Infinity }: TextEntry): object {
    const session = JSON.parse(value) as object;
    this.#note(id, { digest, generation: generationOf(id, session), expiresAtMs });
    return session;
  }

  #noteSaved(id: string, { generation, lifetime }: Save, digest: string): void {
    this.#note(id, { digest, generation, expiresAtMs: this.#expiryOf(lifetime) });
  }

  #note(id: string, seen: Seen): void {
    if (this.#seen.size >= seenSessionsMax) this.#seen.clear();
    this.#seen.set(id, seen);
  }

  #addsTooLittle(id: string, { cookie }: StorableSession, expiresAtMs: number | undefined): boolean {
    const { touchAfterMs, ttlMs } = this.#options;
    const seen = this.#seen.get(id);
    if (expiresAtMs === undefined || seen?.expiresAtMs === undefined) return false;
    if (expiresAtMs === seen.expiresAtMs) return true;
    // Beyond half of the lifetime, skipping could end the session of a user who is active.
    const lifetimeMs = cookie.expires ? (cookie.originalMaxAge ?? Infinity) : ttlMs;
    const addedMs = expiresAtMs - seen.expiresAtMs;
    return addedMs > -expiryErrorMs && addedMs < Math.min(touchAfterMs, lifetimeMs / 2);
  }

  #saveOf(id: string, session: StorableSession, ifGeneration: string | undefined): Save {
    const value = JSON.stringify(session);
    return {
      value,
      lifetime: this.#lifetimeOf(session),
      ifGeneration,
      generation: generationOf(id, session),
    };
  }

  #lifetimeOf({ cookie: { expires } }: StorableSession): Lifetime {
    return expires ? lifetimeUntil(new Date(expires).getTime()) : lifetimeOf(this.#options.ttlMs);
  }

  /** Returns undefined without `touchAfterMs`. Nothing else needs the clock, which a simulation may not read. */
  #expiryOf({ expiresAtMs, ttlMs = Infinity }: Lifetime): number | undefined {
    if (this.#options.touchAfterMs === 0) return undefined;
    return expiresAtMs ?? this.#clock.nowMs() + ttlMs;
  }
}

/** Fastify's `regenerate` keeps the key, and changes this field. A session without the field has its id as its generation. */
function generationOf(id: string, session: object): string {
  const { __fastifySessionMetadata: metadata } = session as {
    __fastifySessionMetadata?: { generation?: string };
  };
  return metadata?.generation ?? id;
}

function accepts({ ifGeneration }: Save, generation: string): boolean {
  return ifGeneration === undefined || ifGeneration === generation;
}

/** A conditional put can end `unknown` if a plain write races it, such as a logout. It is safe to repeat, because it cannot bring a session back. After a timeout, though, the request has waited long enough. */
function isRepeatable(error: unknown): error is KvError {
  return isKvError(error) && error.outcome === 'unknown' && error.code !== 'timeout';
}
