import { loneEndpointOutageMs, outageMs } from '../../limits/health.js';

/**
 * Tracks since when no node can be reached. Operations wait through a short outage, which may be a restart. In a long one they fail
 * at once, so that an application is not held up for a whole timeout by each. Times are by the monotonic clock.
 */
export class Outage {
  #knownAtMs = Infinity;
  #confirmedAtMs = -Infinity;

  /**
   * Records that a search reached no node.
   *
   * @param isLoneEndpoint The client has only ever reached one node of a cluster that has several.
   */
  confirm(search: { readonly beganAtMs: number; readonly endedAtMs: number }, isLoneEndpoint: boolean): void {
    const patienceMs = isLoneEndpoint ? loneEndpointOutageMs : outageMs;
    this.#knownAtMs = Math.min(this.#knownAtMs, search.endedAtMs + patienceMs);
    this.#confirmedAtMs = search.beganAtMs;
  }

  /** Ends the outage when a node answers. */
  end(): void {
    this.#knownAtMs = Infinity;
  }

  /** Whether an operation began in a known outage, and all nodes were asked in vain after it began. */
  covers(beganAtMs: number): boolean {
    return this.#knownAtMs <= beganAtMs && beganAtMs <= this.#confirmedAtMs;
  }
}
