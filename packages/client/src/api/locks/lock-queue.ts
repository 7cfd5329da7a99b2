/**
 * The queue of a lock: each waiting client stores one _place_, and the keys of the places sort by arrival. The queue only says who tries
 * next, so failures here are ignored.
 *
 * Each turn leaves the tombstone of a place, and a range has to pass those that are not purged yet. While a node is away they are not
 * purged at all. So a client remembers where the queue started when it last looked, and reads from there.
 */
import { plusMs, type Timestamp, type Version, zeroTimestamp } from '@kv/hlc';

import {
  lockQueueLookBackMs,
  lockQueueReadMax,
  lockQueueStartMarginMs,
  lockQueueStartsMax,
  placeTtlMs,
} from '../../limits.js';
import { isLockEntry } from '../../operations/kinds/lock-entry.js';
import type { Bounds } from '../../operations/lifecycle/operation-traits.js';
import type { RangeOptions } from '../../options.js';
import type { Ranges } from '../ranges/ranges.js';
import { Claim, type ClaimPorts } from './claim.js';
import type { LockKeys } from './lock-keys.js';
import { idOf } from './lock-value.js';

export interface Place {
  readonly key: Buffer;
  /** The id of the waiting call, which its permit will have too. */
  readonly id: string;
  readonly version: Version;
}

export interface LockQueuePorts extends ClaimPorts {
  readonly ranges: Ranges<'binary', 'binary'>;
  /** For each lock's name, the arrival time from which this client reads the queue. The name that was used last comes last. */
  readonly queueStarts: Map<string, Timestamp>;
}

export class LockQueue {
  readonly #keys: LockKeys;
  readonly #bounds: () => Bounds;
  readonly #ports: LockQueuePorts;

  /** @param bounds Returns the bounds of one request. */
  constructor(keys: LockKeys, bounds: () => Bounds, ports: LockQueuePorts) {
    this.#keys = keys;
    this.#bounds = bounds;
    this.#ports = ports;
  }

  /** Returns a place that is not stored yet. `arrivedAt` is a node's time, so the clocks of clients play no part in the order. */
  newPlace(arrivedAt: number, value: Buffer): Claim {
    const key = this.#keys.place(arrivedAt, idOf(value));
    return new Claim(key, { ttlMs: placeTtlMs, minHoldMs: 0, value }, this.#ports);
  }

  /** Stores or extends a place. */
  async keep(place: Claim): Promise<void> {
    if (this.#keys.hasQueue) await place.keep(this.#bounds());
  }

  /** Returns this place, if it is stored, and the nearest ones ahead of it, the earliest first. After a failure it returns undefined. */
  async upTo(place: Claim): Promise<Place[] | undefined> {
    const places = (await this.#read({ lte: place.key, reverse: true, limit: lockQueueReadMax }))?.reverse();
    const firstArrivedAt = this.#keys.arrivedAtOf((places?.[0] ?? place).key);
    if (places === undefined) {
      const start = plusMs(firstArrivedAt, -lockQueueLookBackMs);
      if (start > this.#start) this.#start = start;
    } else if (places.length < lockQueueReadMax)
      this.#start = plusMs(firstArrivedAt, -lockQueueStartMarginMs);
    return places;
  }

  /** Returns whether a call other than the one with this id waits. */
  async hasOthers(id: string): Promise<boolean> {
    const places = await this.#read({ limit: 2 });
    return places?.some((place) => place.id !== id) === true;
  }

  /** Returns the first places of the queue, as far as they are ahead of this one. */
  async headBefore(place: Claim): Promise<Place[]> {
    const head = (await this.#read({ limit: lockQueueReadMax })) ?? [];
    return head.filter(({ key }) => key.compare(place.key) < 0);
  }

  async delete(key: Buffer, ifVersion: Version): Promise<void> {
    const write = { key, value: undefined, ttlMs: 0, ifVersion, keepTtl: false };
    await this.#ports.entries.write(write, this.#bounds()).catch(() => undefined);
  }

  get #start(): Timestamp {
    return this.#ports.queueStarts.get(this.#keys.name.toString('latin1')) ?? zeroTimestamp;
  }

  set #start(arrivedAt: Timestamp) {
    const { queueStarts } = this.#ports;
    const name = this.#keys.name.toString('latin1');
    queueStarts.delete(name);
    queueStarts.set(name, arrivedAt);
    if (queueStarts.size > lockQueueStartsMax) queueStarts.delete(queueStarts.keys().next().value!);
  }

  async #read(part: Pick<RangeOptions<'binary'>, 'lte' | 'reverse' | 'limit'>): Promise<Place[] | undefined> {
    if (!this.#keys.hasQueue) return [];
    const range = {
      ...part,
      ...this.#bounds(),
      prefix: this.#keys.queue,
      gte: this.#keys.place(this.#start, ''),
    };
    const places: Place[] = [];
    try {
      for await (const entry of this.#ports.ranges.between({ ...range, consistency: 'quorum' })) {
        const { key, value, version } = entry;
        if (isLockEntry(entry)) places.push({ key: Buffer.from(key), id: idOf(value), version });
      }
      return places;
    } catch {
      return undefined;
    }
  }
}
