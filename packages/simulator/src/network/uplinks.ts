import type { Border } from './link.js';

/** The headers of IP, TCP and HTTP/2 add about this much to a message. */
export const headerBytes = 80;

interface Uplink {
  readonly bytesPerMs: number;
  /** The times at which the traffic from the zone, and that to the zone, will have passed. */
  readonly freeAtMs: Record<keyof Border, number>;
}

/**
 * The lines that connect each zone to the others. All hosts of a zone share one unbounded queue in each direction. There is no congestion
 * control, so a bulk transfer delays other connections more than it would with TCP.
 */
export class Uplinks {
  /** The bytes that have passed between any two zones. */
  carriedBytes = 0;
  readonly #limitedByZone = new Map<string | undefined, Uplink>();

  /** Limits the bandwidth of a zone, which is otherwise infinite. */
  limit(zone: string, mbitPerSecond: number): void {
    this.#limitedByZone.set(zone, { bytesPerMs: (mbitPerSecond * 1_000) / 8, freeAtMs: { from: 0, to: 0 } });
  }

  /** Queues a message, and returns the milliseconds until its last byte has passed. */
  carry(border: Border, { bytes, nowMs }: { readonly bytes: number; readonly nowMs: number }): number {
    const wireBytes = bytes + headerBytes;
    this.carriedBytes += wireBytes;
    let passedAtMs = nowMs;
    for (const side of ['from', 'to'] as const) {
      const uplink = this.#limitedByZone.get(border[side]);
      if (uplink === undefined) continue;
      passedAtMs = Math.max(passedAtMs, uplink.freeAtMs[side]) + wireBytes / uplink.bytesPerMs;
      uplink.freeAtMs[side] = passedAtMs;
    }
    return passedAtMs - nowMs;
  }
}
