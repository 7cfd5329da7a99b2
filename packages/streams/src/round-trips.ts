/**
 * For clients and members alike, a node is nearer than another only if its round trip is shorter by at least this. Smaller differences
 * come and go with the load.
 */
export const nearerByMs = 5;

/** Distance gives the same round trip again and again, whereas the delays of load vary. So a node is far only once this many agree. */
const agreeingRoundTrips = 3;

/** A node whose link has become longer counts as far after this many round trips. */
const samplesKept = 16;

/** The distance of a node is the shortest of its recent round trips, because load and pauses only ever make one longer. */
export class Distance {
  /** It is 0 until it is known. */
  roundTripMs = 0;
  isKnown = false;
  readonly #samplesMs: number[] = [];

  /** Returns `roundTripMs` once it is known. Until then it returns the shortest round trip, or `Infinity` if there is none. */
  get estimateMs(): number {
    return this.isKnown ? this.roundTripMs : Math.min(...this.#samplesMs);
  }

  /** Returns `estimateMs` once there are a few round trips, and 0 before. Jitter can keep them from agreeing for a long time. */
  get likelyMs(): number {
    return this.isKnown || this.#samplesMs.length >= agreeingRoundTrips ? this.estimateMs : 0;
  }

  /** @param options.isBusy The caller is under load. That may last, and must not make a node seem to move away. */
  observe(roundTripMs: number, { isBusy = false } = {}): void {
    if (isBusy && this.isKnown && roundTripMs >= this.roundTripMs) return;
    if (this.#samplesMs.push(roundTripMs) > samplesKept) this.#samplesMs.shift();
    const shortestMs = Math.min(...this.#samplesMs);
    const agreeing = this.#samplesMs.filter((sampleMs) => agreesWithShortest(sampleMs, shortestMs));
    const isCertain = shortestMs < nearerByMs || agreeing.length >= agreeingRoundTrips;
    this.isKnown ||= isCertain;
    if (isCertain || shortestMs < this.roundTripMs) this.roundTripMs = shortestMs;
  }
}

export function agreesWithShortest(roundTripMs: number, shortestMs: number): boolean {
  return roundTripMs <= 1 + 1.05 * shortestMs;
}
