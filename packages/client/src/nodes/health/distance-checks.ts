/**
 * Keeps a client's preference for near nodes right (protocol rules *Distance* and *Node health*).
 * Operations alone cannot do that. A node that is passed over gets none, so it never shows that it is near after all.
 * And a preferred node answers reads at ONE at once, even while it is cut off from its peers.
 */
import type { KvError } from '@kv/errors';
import type { CheckResponse } from '@kv/proto';
import { nearerByMs } from '@kv/streams';

import { heardMsMax, slowByMs } from '../../limits/health.js';
import type { ClientState } from '../estimates/client-state.js';
import type { Contact, Member } from './member.js';
import { nearestByDistance } from './nearness.js';
import { errorOf, unwell } from './sickness.js';

interface Endpoints {
  readonly client: ClientState;
  check(contact: Contact): Promise<CheckResponse>;
  leave(contact: Contact, cause: KvError): boolean;
}

export class DistanceChecks {
  readonly #endpoints: Endpoints;
  #roundAtMs = -Infinity;

  constructor(endpoints: Endpoints) {
    this.#endpoints = endpoints;
  }

  /** Called now and then while the client is in use. On a local network without zones it calls only nodes whose answers are late. */
  run(members: readonly Member[], nowMs: number): void {
    const farthestMs = Math.max(...members.map(({ roundTrip }) => roundTrip.ms ?? 0));
    const usable = members.filter(({ contact }) => contact !== undefined);
    const due = this.#dueAmong(usable, nowMs);
    this.#endpoints.client.farthestMs = farthestMs < nearerByMs ? 0 : farthestMs;
    for (const member of members) {
      const { roundTrip, contact } = member;
      if (contact === undefined) continue;
      if (roundTrip.takeMeasurement(nowMs) || due.includes(member)) this.#check(contact);
    }
  }

  /** Judges which nodes are slow, and returns the preferred ones. Beside a slow one it returns all, to compare them under the same load. */
  #dueAmong(members: readonly Member[], nowMs: number): readonly Member[] {
    if (nowMs < this.#roundAtMs) return [];
    this.#roundAtMs = nowMs + heardMsMax;
    const preferred = nearestByDistance(members);
    const prefersSome = preferred.length < members.length;
    const fastestMs = Math.min(...members.map(({ roundTrip }) => roundTrip.latestMs));
    for (const member of members) {
      const { ms = Infinity, recentMs } = member.roundTrip;
      // A node of the client's zone is preferred at any distance, so a longer link must not excuse it.
      const usualMs = member.isInZone && ms < Infinity ? 0 : ms;
      member.hasSlowCalls = prefersSome && recentMs > Math.max(usualMs, fastestMs) + slowByMs;
    }
    if (!prefersSome) return [];
    if (preferred.some((member) => member.hasSlowCalls || wasLatelySlow(member))) return members;
    return members.filter((member) => member.hasSlowCalls || preferred.includes(member));
  }

  #check(contact: Contact): void {
    const endpoints = this.#endpoints;
    endpoints.check(contact).then(
      ({ sick, crowded }) => {
        const hasLeft = sick === true && endpoints.leave(contact, errorOf(unwell));
        if (!hasLeft && crowded !== true && contact.member.roundTrip.awaitsConfirmation) this.#check(contact);
      },
      () => undefined, // Late operations find a silent node.
    );
  }
}

function wasLatelySlow({ roundTrip }: Member): boolean {
  const { ms = Infinity, latestMs } = roundTrip;
  return latestMs > ms + slowByMs;
}
