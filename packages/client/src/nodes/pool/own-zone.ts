import { zonesNamedMs } from '../../limits/routing.js';
import type { Clock } from '../../ports.js';
import { RoundTrip } from '../estimates/round-trip.js';
import type { Cluster } from '../health/health.js';
import type { Member } from '../health/member.js';

interface OwnZonePorts {
  readonly clock: Clock;
  readonly warn: (message: string) => void;
}

/** Finds the members that are in the client's zone. */
export class OwnZone {
  readonly #zone: string | undefined;
  readonly #ports: OwnZonePorts;
  #missingSinceMs: number | undefined;
  #hasWarned = false;

  constructor(zone: string | undefined, ports: OwnZonePorts) {
    this.#zone = zone;
    this.#ports = ports;
  }

  /** Whether no member has named the zone yet, although one may still do so. */
  get isAwaited(): boolean {
    return this.#missingSinceMs !== undefined && !this.#hasWarned;
  }

  /** Gives each node that has answered the zone that the cluster names for it. A node whose zone has changed is measured anew. */
  locate(members: Iterable<Member>, { zones }: Cluster): void {
    for (const member of members) {
      const zone = member.health && zones.get(member.health.id);
      if (zone === undefined || zone === member.zone) continue;
      if (member.zone !== undefined && member.zone !== '') member.roundTrip = new RoundTrip();
      member.zone = zone;
      member.isInZone = zone === this.#zone;
    }
    this.#warnIfUnknown(new Set(zones.values()));
  }

  #warnIfUnknown(zones: ReadonlySet<string>): void {
    if (this.#zone === undefined || this.#hasWarned || zones.size === 0 || zones.has(this.#zone)) {
      this.#missingSinceMs = undefined;
      return;
    }
    const nowMs = this.#ports.clock.monotonicMs();
    this.#missingSinceMs ??= nowMs;
    if (zones.has('') && nowMs - this.#missingSinceMs < zonesNamedMs) return;
    this.#hasWarned = true;
    const named = [...zones].filter((zone) => zone !== '').sort();
    const others = named.length > 0 ? `their zones are ${named.join(', ')}` : 'none was started with --zone';
    this.#ports.warn(
      `zone: no node is in '${this.#zone}', so the client chooses nodes by their latency; ${others}`,
    );
  }
}
