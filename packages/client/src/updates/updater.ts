/** `update`: reads a key, calls the application's function, and writes its result on condition that the key has not changed. */
import {
  beforeWrite,
  checkedSignal,
  checkNames,
  KeyQueues,
  nameOfType,
  notApplied,
  TimeBudget,
  type WaitBounds,
  type Waits,
} from '@kv/arguments';
import { isKvError, KvError } from '@kv/errors';

import { keyBytes, valueBytes } from '../arguments/bounded-bytes.js';
import type { AnyEncoding, Codec, Decoded, Encodable } from '../arguments/encoding.js';
import { checkedLifetimeMs, type Lifetime, wallClockOf } from '../arguments/lifetime.js';
import { lifetimeOptionNames } from '../arguments/option-names.js';
import type { Bounds } from '../operations/base-operation.js';
import { checkedTimeoutMs, type ResolvedOptions, type UpdateOptions } from '../options.js';
import type { Clock } from '../ports.js';
import type { StoredEntries, StoredEntry } from './stored-entries.js';

/**
 * Computes a key's next value. It gets `undefined` for an absent key, and returns `undefined` to delete the key. It may be called
 * several times.
 */
export type Change<V extends AnyEncoding, Next = Encodable<V> | undefined> = (
  current: Decoded<V> | undefined,
) => Next | PromiseLike<Next>;

export interface UpdaterPorts {
  readonly entries: StoredEntries;
  readonly waits: Waits;
  readonly clock: Clock;
}

/** One call of `update`, checked. */
interface UpdateCall<V extends AnyEncoding> {
  readonly key: Buffer;
  /** The key as a string, for maps. */
  readonly name: string;
  readonly change: Change<V>;
  readonly values: Codec<V>;
  /** The new expiry. Without it the key keeps its current one. */
  readonly lifetime: Lifetime | undefined;
  readonly budget: TimeBudget;
}

export class Updater<K extends AnyEncoding, V extends AnyEncoding> {
  readonly #options: ResolvedOptions<K, V>;
  readonly #ports: UpdaterPorts;
  readonly #queues: KeyQueues;
  /** The key whose function is on the stack. */
  #changing: string | undefined;

  constructor(options: ResolvedOptions<K, V>, ports: UpdaterPorts) {
    this.#options = options;
    this.#ports = ports;
    this.#queues = new KeyQueues(ports);
  }

  /** @param values A typed client passes its own encoding, and still takes turns with all other updates of the client. */
  async update(
    key: Encodable<K>,
    change: Change<V>,
    options: UpdateOptions,
    values = this.#options.values,
  ): Promise<Decoded<V> | undefined> {
    const call = beforeWrite(() => this.#callOf(key, change, options, values));
    const { name } = call;
    // On an idle key the read begins before this call returns, so that `needsDrain` sees it.
    if (!this.#queues.tryEnter(name, call.budget.signal)) {
      const bounds = waitBoundsOf(call, `waited for an earlier update of the key; note that ${nested}`);
      await this.#queues.enter(name, bounds);
    }
    let hasFailed = false;
    try {
      return await this.#loop(call);
    } catch (error) {
      hasFailed = isKvError(error);
      throw error;
    } finally {
      this.#queues.leave(name, { hasFailed });
    }
  }

  #callOf(given: Encodable<K>, change: Change<V>, options: UpdateOptions, values: Codec<V>): UpdateCall<V> {
    const key = keyBytes(this.#options.keys, given);
    if (typeof change !== 'function') {
      throw new TypeError(`update: a function of the current value is needed, not ${nameOfType(change)}`);
    }
    const { ttlMs, expiresAtMs, signal, timeoutMs } = checkNames(options, lifetimeOptionNames);
    const lifetime = ttlMs === undefined && expiresAtMs === undefined ? undefined : { ttlMs, expiresAtMs };
    this.#ttlMsOf(lifetime);
    const name = key.toString('latin1');
    if (name === this.#changing) throw new KvError('invalid-argument', `update: ${nested}`);
    const budget = new TimeBudget(
      {
        timeoutMs: timeoutMs === undefined ? undefined : checkedTimeoutMs(timeoutMs),
        timeoutMsDefault: this.#options.timeoutMs,
        signal: checkedSignal(signal),
      },
      { clock: this.#ports.clock, queues: this.#queues },
    );
    budget.turn = name;
    return { key, name, change, values, lifetime, budget };
  }

  /**
   * Reads, changes and writes until the condition holds. A failed write ends the loop, because after `unknown` its value may be
   * stored.
   */
  async #loop(call: UpdateCall<V>): Promise<Decoded<V> | undefined> {
    const { key, values, lifetime, budget } = call;
    const { entries } = this.#ports;
    let current = await entries.read(key, this.#boundsOf(call, 0)).catch((error: unknown) => {
      throw error === budget.signal?.reason ? error : notApplied(error);
    });
    budget.stage = 'later';
    for (let conflicts = 0; ; conflicts += 1) {
      const next = await this.#next(call, current);
      if (next === undefined && current === undefined) return undefined;
      const value = next === undefined ? undefined : beforeWrite(() => valueBytes(values, next));
      const decoded = value && beforeWrite(() => values.decode(value, 'value'));
      const ifVersion = current?.version;
      const keepTtl = lifetime === undefined && current !== undefined;
      const ttlMs = this.#ttlMsOf(lifetime);
      const write = { key, value, ifVersion, keepTtl, ttlMs, expiresAtMs: lifetime?.expiresAtMs };
      const result = await entries.write(write, this.#boundsOf(call, conflicts));
      if (result.applied) return decoded;
      // No pause follows: the entry of a conflict is the freshest that this client can have.
      current = result.current;
    }
  }

  /** Calls the function. What it throws is passed on to the caller. */
  #next(call: UpdateCall<V>, current: StoredEntry | undefined): ReturnType<Change<V>> {
    const { name, change, values } = call;
    const value = current && beforeWrite(() => values.decode(current.value, 'value'));
    let next: ReturnType<Change<V>>;
    this.#changing = name;
    try {
      next = change(value);
    } finally {
      this.#changing = undefined;
    }
    if (typeof (next as Partial<PromiseLike<unknown>> | null | undefined)?.then !== 'function') return next;
    return this.#ports.waits.forResult<Encodable<V> | undefined>(
      next,
      waitBoundsOf(call, `waited for its function to return; note that ${nested}`),
    );
  }

  #ttlMsOf(lifetime: Lifetime | undefined): number | undefined {
    return lifetime === undefined ? 0 : checkedLifetimeMs(lifetime, wallClockOf(this.#ports.clock));
  }

  /** @throws KvError `timeout` if so little time is left that a write would probably end `unknown` */
  #boundsOf({ budget }: UpdateCall<V>, conflicts: number): Bounds {
    return budget.nextStep(() => {
      const cause =
        conflicts === 0 ? '' : `: the key changed ${conflicts} times between its read and its write`;
      return `update did not succeed within ${budget.timeoutMs} ms${cause}${this.#ports.entries.loadRemark(budget.timeoutMs)}`;
    });
  }
}

const nested = 'the function of an update must not update the same key, because it would wait for itself';

function waitBoundsOf<V extends AnyEncoding>(
  { budget: { signal, endsAtMs, timeoutMs } }: UpdateCall<V>,
  activity: string,
): WaitBounds {
  return { signal, endsAtMs, lateness: () => `update timed out after ${timeoutMs} ms while it ${activity}` };
}
