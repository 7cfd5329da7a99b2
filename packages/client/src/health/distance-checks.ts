/**
 * Keeps a client's preference for near nodes right. Operations alone cannot do that. A node that is passed over gets none, so it never shows
 * that it is near after all. And a preferred node answers reads at ONE at once, even while it is cut off from its peers.
 */
import { nearerByMs } from '@kv/streams';

import type { EndpointPool } from '../discovery/endpoint-pool.js';
import { heardMsMax, slowByMs } from '../limits.js';
import type { Contact, Member } from './member.js';
import { nearestOf } from './nearness.js';

export class DistanceChecks {
  readonly #endpoints: Pick<EndpointPool, 'status' | 'blame' | 'alternativeTo'>;
  #roundAtMs = -Infinity;

  constructor(endpoints: Pick<EndpointPool, 'status' | 'blame' | 'alternativeTo'>) {
    this.#endpoints = endpoints;
  }

  /** Called now and then while the client is in use. On a local network without zones it calls only nodes whose answers are late. */
  run(members: readonly Member[], nowMs: number): void {
    const farthestMs = Math.max(...members.map(({ base }) => base.queue.roundTrip.ms ?? 0));
    const usable = members.filter(({ contact }) => contact !== undefined);
    const due = this.#dueAmong(usable, nowMs);
    for (const member of members) {
      const { base, contact } = member;
      base.queue.farthestMs = farthestMs < nearerByMs ? 0 : farthestMs;
      member.isSlow ||= member.stalls.isSlowAt(nowMs);
      if (contact === undefined) continue;
      if (base.queue.roundTrip.takeMeasurement(nowMs) || due.includes(member)) this.#check(contact);
    }
  }

  /** Judges which nodes are slow, and returns the preferred ones. Beside a slow one it returns all, to compare them under the same load. */
  #dueAmong(members: readonly Member[], nowMs: number): readonly Member[] {
    if (nowMs < this.#roundAtMs) return [];
    this.#roundAtMs = nowMs + heardMsMax;
    for (const member of members) member.isSlow = false;
    const preferred = nearestOf(members);
    if (preferred.length === members.length) return [];
    const fastestMs = Math.min(...members.map(({ base }) => base.queue.roundTrip.latestMs));
    for (const member of members) {
      const { ms = Infinity, recentMs } = member.base.queue.roundTrip;
      // A node of the client's zone is preferred at any distance, so a longer link must not excuse it.
      const usualMs = member.isInZone && ms < Infinity ? 0 : ms;
      member.isSlow = recentMs > Math.max(usualMs, fastestMs) + slowByMs;
    }
    if (preferred.some((member) => member.isSlow || wasLatelySlow(member))) return members;
    return members.filter((member) => member.isSlow || preferred.includes(member));
  }

  #check(contact: Contact): void {
    const endpoints = this.#endpoints;
    endpoints.status(contact).then(
      ({ sick }) => {
        if (sick === true && endpoints.alternativeTo(contact) !== undefined) endpoints.blame(contact);
        else if (contact.queue.roundTrip.awaitsConfirmation) this.#check(contact);
      },
      () => undefined, // Late operations find a silent node.
    );
  }
}

function wasLatelySlow({ base }: Member): boolean {
  const { ms = Infinity, latestMs } = base.queue.roundTrip;
  return latestMs > ms + slowByMs;
}
