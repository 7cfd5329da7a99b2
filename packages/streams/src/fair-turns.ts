/**
 * Shares the event loop among the connections to a server. Requests are taken as they come until they have cost a budget. Then the
 * loop gets a turn, and the connections that wait are served one piece each, in rotation. So whatever one connection sends, the others
 * wait for a few pieces of it at most.
 */

/** Does one piece of work. Returns its cost, or undefined if there is nothing to do now. */
export type Step = () => number | undefined;

export interface NextTurn {
  /** Calls back in the next turn of the event loop, after I/O. */
  nextTurn(callback: () => void): void;
}

export class FairTurns {
  readonly #costMax: number;
  readonly #timers: NextTurn;
  /** The waiting steps by connection, in the order of their turns. Steps wait only once the budget is spent. */
  readonly #waiting = new Map<object, Set<Step>>();
  #budget: number;
  #isTurnDue = false;

  constructor({ costMax }: { readonly costMax: number }, { timers }: { readonly timers: NextTurn }) {
    this.#costMax = costMax;
    this.#budget = costMax;
    this.#timers = timers;
  }

  /** Repeats the step until it has nothing to do: at once as far as the budget allows, then in later turns. */
  run(connection: object, step: Step): void {
    while (this.#budget > 0 && this.#waiting.size === 0) if (!this.#take(step)) return;
    this.#waiting.set(connection, (this.#waiting.get(connection) ?? new Set<Step>()).add(step));
    this.#askForTurn();
  }

  #take(step: Step): boolean {
    const cost = step();
    this.#budget -= cost ?? 0;
    return cost !== undefined;
  }

  #askForTurn(): void {
    if (this.#isTurnDue) return;
    this.#isTurnDue = true;
    this.#timers.nextTurn(() => this.#turn());
  }

  #turn(): void {
    this.#isTurnDue = false;
    this.#budget = this.#costMax;
    // Deleting a connection and adding it again moves it to the end of the map, where this loop reaches it again.
    for (const [connection, steps] of this.#waiting) {
      if (this.#budget <= 0) break;
      const step = steps.values().next().value!;
      steps.delete(step);
      if (this.#take(step)) steps.add(step);
      this.#waiting.delete(connection);
      if (steps.size > 0) this.#waiting.set(connection, steps);
    }
    if (this.#waiting.size > 0) this.#askForTurn();
  }
}
