/** Beyond any of these a run is taken for one that never ends. */
export interface RunBounds {
  readonly eventsMax: number;
  /** Of virtual time. Members probe each other for ever, so a run that waits in vain never runs out of events. */
  readonly timeMsMax: number;
  /** While virtual time stands still, as it does when work is put off to the next turn again and again. */
  readonly eventsAtOnceMax: number;
}

/** What a run ends with when it exceeds its bounds. */
export class EndlessRun extends Error {
  override readonly name = 'EndlessRun';
}

/** Counts the events of a world, and ends a run that would not end by itself. */
export class Watchdog {
  events = 0;
  readonly #bounds: RunBounds;
  #instantMs = 0;
  #eventsAtOnce = 0;

  constructor({
    eventsMax = 20_000_000,
    timeMsMax = Infinity,
    eventsAtOnceMax = Infinity,
  }: Partial<RunBounds>) {
    this.#bounds = { eventsMax, timeMsMax, eventsAtOnceMax };
  }

  /**
   * @param who the process whose event comes next
   * @throws EndlessRun
   */
  count(nowMs: number, who = 'the simulation'): void {
    const { eventsMax, timeMsMax, eventsAtOnceMax } = this.#bounds;
    this.events += 1;
    this.#eventsAtOnce = nowMs === this.#instantMs ? this.#eventsAtOnce + 1 : 1;
    this.#instantMs = nowMs;
    if (this.events > eventsMax) throw new EndlessRun(`more than ${eventsMax} events`);
    if (nowMs > timeMsMax) throw new EndlessRun(`no end after ${timeMsMax / 1_000} s of virtual time`);
    if (this.#eventsAtOnce > eventsAtOnceMax) {
      throw new EndlessRun(
        `time stands still at ${nowMs.toFixed(3)} ms: more than ${eventsAtOnceMax} events, the last one of ${who}`,
      );
    }
  }
}
