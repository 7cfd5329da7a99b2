import { nearerByMs } from '@kv/streams';

import type { Contact, Member } from '../health/member.js';
import { nearestOf } from '../health/nearness.js';
import type { EndpointPool } from '../pool/endpoint-pool.js';

/** Narrows the owners of a replica set to the nearest of those that answer. Owners are positions among the members. */
export class NearestOwners {
  readonly #members: readonly Member[];
  readonly #endpoints: Pick<EndpointPool, 'reach'>;
  /** Equal results are one object, because `PreferredNode` tells batches apart by their lists of owners. */
  readonly #lists = new Map<string, readonly number[]>();

  constructor(members: readonly Member[], endpoints: Pick<EndpointPool, 'reach'>) {
    this.#members = members;
    this.#endpoints = endpoints;
  }

  /** Returns `owners` itself if they are equally near, or if none of them can be used. */
  among(owners: readonly number[], except?: Contact): readonly number[] {
    if (this.#areEquallyNear(owners)) return owners;
    const members = this.#members;
    const usable = owners.filter((place) => {
      const contact = this.#endpoints.reach(members[place]!);
      return contact !== undefined && contact.queue !== except?.queue;
    });
    if (usable.length === 0) return owners;
    const nearest = nearestOf(usable.map((place) => members[place]!));
    return this.#shared(usable.filter((place) => nearest.includes(members[place]!)));
  }

  /** Returns whether the round trip to one of the owners is shorter by `nearerByMs` than that to this member. */
  isFar(place: number, owners: readonly number[]): boolean {
    const nearerMs = (this.#members[place]!.roundTrip.ms ?? 0) - nearerByMs;
    if (nearerMs < 0) return false;
    return owners.some((owner) => (this.#members[owner]!.roundTrip.ms ?? Infinity) <= nearerMs);
  }

  /** This runs for every operation, so it allocates nothing. */
  #areEquallyNear(owners: readonly number[]): boolean {
    let inZone = 0;
    let shortestMs = Infinity;
    let longestMs = 0;
    for (const place of owners) {
      const { isInZone, isSlow, roundTrip } = this.#members[place]!;
      if (isSlow) return false;
      const { ms } = roundTrip;
      if (isInZone) inZone += 1;
      shortestMs = Math.min(shortestMs, ms ?? Infinity);
      longestMs = Math.max(longestMs, ms ?? 0);
    }
    return inZone > 0 ? inZone === owners.length : longestMs < shortestMs + nearerByMs;
  }

  #shared(owners: readonly number[]): readonly number[] {
    const name = owners.join();
    if (!this.#lists.has(name)) this.#lists.set(name, owners);
    return this.#lists.get(name)!;
  }
}
