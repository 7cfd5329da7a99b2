/** A run that exceeds any of these bounds is considered endless. */
export interface RunBounds {
  readonly eventsMax?: number | undefined;
  /** Limits virtual time. Members probe each other forever, so a stuck run never runs out of events. */
  readonly timeMsMax?: number | undefined;
  /** Limits the events at one instant. It catches work that is put off to the next turn again and again. */
  readonly eventsAtOnceMax?: number | undefined;
}

/** The error that ends a run when it exceeds its bounds. */
export class EndlessRun extends Error {
  override readonly name = 'EndlessRun';
}

/** Counts the events of a world, and ends a run that would not end by itself. */
export class Watchdog {
  events = 0;
  readonly #bounds: Record<keyof RunBounds, number>;
  #instantMs = 0;
  #eventsAtOnce = 0;

  constructor({ eventsMax = 20_000_000, timeMsMax = Infinity, eventsAtOnceMax = Infinity }: RunBounds) {
    this.#bounds = { eventsMax, timeMsMax, eventsAtOnceMax };
  }

  /**
   * Counts one event.
   * @param who The name of the process whose event runs next.
   * @throws EndlessRun if the run exceeds a bound.
   */
  count(nowMs: number, who = 'the simulation'): void {
    const { eventsMax, timeMsMax, eventsAtOnceMax } = this.#bounds;
    this.events += 1;
    this.#eventsAtOnce = nowMs === this.#instantMs ? this.#eventsAtOnce + 1 : 1;
    this.#instantMs = nowMs;
    if (this.events > eventsMax) throw new EndlessRun(`more than ${eventsMax} events (eventsMax)`);
    if (nowMs > timeMsMax) throw new EndlessRun(`no end after ${timeMsMax / 1_000} s of virtual time`);
    if (this.#eventsAtOnce > eventsAtOnceMax) {
      throw new EndlessRun(
        `time stands still at ${nowMs.toFixed(3)} ms: more than ${eventsAtOnceMax} events, the last one of ${who}`,
      );
    }
  }
}
