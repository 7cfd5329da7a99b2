import type { Turn } from '../commands/turn.js';
import { loginsAtOnceMax } from '../limits.js';
import type { Clock } from '../ports.js';
import { CommandError } from '../resp/errors.js';
import { isOverdue } from './job.js';

export interface Login {
  /** Logins in the same lane wait for each other. A flooded lane does not delay the other lanes. */
  readonly lane: string;
  readonly turn: Turn;
}

interface Waiter {
  readonly turn: Turn;
  readonly resolve: () => void;
  readonly reject: (error: CommandError) => void;
}

/**
 * Bounds how many new passwords are checked at one time. Lanes take turns. Within a lane the newest login goes first, because a backlog of
 * wrong passwords would otherwise use up the time of everybody behind it.
 */
export class LoginQueue {
  readonly #lanes = new Map<string, Waiter[]>();
  readonly #clock: Clock;
  #running = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** @throws CommandError if the login's time runs out while it waits */
  async run<T>({ lane, turn }: Login, check: () => Promise<T>): Promise<T> {
    if (this.#running < loginsAtOnceMax) this.#running += 1;
    else {
      const waiters = this.#lanes.get(lane) ?? [];
      this.#lanes.set(lane, waiters);
      await new Promise<void>((resolve, reject) => waiters.push({ turn, resolve, reject }));
    }
    try {
      return await check();
    } finally {
      this.#handOver();
    }
  }

  failOverdue(monotonicMs: number): void {
    for (const [lane, waiters] of this.#lanes) {
      while (waiters.length > 0 && isOverdue(waiters[0]!.turn, monotonicMs))
        waiters.shift()!.reject(new CommandError('TRYAGAIN too many passwords are being checked'));
      if (waiters.length === 0) this.#lanes.delete(lane);
    }
  }

  #handOver(): void {
    this.failOverdue(this.#clock.monotonicMs());
    const [first] = this.#lanes;
    if (first === undefined) {
      this.#running -= 1;
      return;
    }
    const [lane, waiters] = first;
    waiters.pop()!.resolve();
    this.#lanes.delete(lane);
    if (waiters.length > 0) this.#lanes.set(lane, waiters);
  }
}
