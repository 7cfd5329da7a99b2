import type { Plan } from '../commands/step.js';
import { operationMsMin, pipelinedKeysMax } from '../limits.js';
import type { Client, Clock } from '../ports.js';

export interface ThrottleWaiter {
  isReady(): boolean;
  readonly resume: () => void;
}

/** Counts the steps in flight of similar commands. */
interface Lane {
  steps: number;
  movedAtMs: number;
}

/**
 * Holds back bulk work while the client of one user has a long line. That client serves in order, so a few pipelines or commands with
 * many keys could use up the time of everybody's commands, and would themselves be done only in part.
 */
export class Throttle {
  readonly #client: Client;
  readonly #clock: Clock;
  /** A waiter that has had its turn and must wait again goes to the end. */
  readonly #waiters = new Set<ThrottleWaiter>();
  readonly #lanes = new Map<number, Lane>();
  #awaitsDrain = false;

  constructor(client: Client, clock: Clock) {
    this.#clock = clock;
    this.#client = client;
  }

  /**
   * Single commands alone can keep the client's line long for ever, so each lane may always have as much in flight as one pipeline.
   * Writes never get more: they begin with quick reads, so their back pressure would come too late.
   */
  hasRoomFor(plan: Plan): boolean {
    if (plan.steps.length <= 1 || (!this.#client.needsDrain && onlyReads(plan))) return true;
    return (this.#lanes.get(laneOf(plan))?.steps ?? 0) < pipelinedKeysMax;
  }

  /** Returns the function that a command of several steps must call with the number of those that begin, or the negative number of those that end. */
  counterOf(plan: Plan): ((change: number) => void) | undefined {
    if (plan.steps.length <= 1) return undefined;
    const id = laneOf(plan);
    const lane = this.#lanes.get(id) ?? { steps: 0, movedAtMs: 0 };
    this.#lanes.set(id, lane);
    return (change) => {
      if (lane.steps >= pipelinedKeysMax && lane.steps + change < pipelinedKeysMax)
        void Promise.resolve().then(() => this.#resumeReady());
      lane.steps += change;
      lane.movedAtMs = this.#clock.monotonicMs();
    };
  }

  sweep(monotonicMs: number): void {
    // Steps that stand still although the client has room wait for an absent node, and must not hold up others.
    for (const [id, { movedAtMs }] of this.#lanes)
      if (monotonicMs - movedAtMs > operationMsMin && !this.#client.needsDrain) this.#lanes.delete(id);
    this.#resumeReady();
  }

  /** The waiter is asked when the client has drained, when a lane has room again, and at each sweep. */
  wait(waiter: ThrottleWaiter): void {
    this.#waiters.add(waiter);
    if (this.#awaitsDrain || !this.#client.needsDrain) return;
    this.#awaitsDrain = true;
    void this.#client.drained().then(() => {
      this.#awaitsDrain = false;
      this.#resumeReady();
    });
  }

  #resumeReady(): void {
    for (const waiter of [...this.#waiters]) {
      if (waiter.isReady()) {
        this.#waiters.delete(waiter);
        waiter.resume();
      } else this.wait(waiter);
    }
  }
}

/** Reads and writes each have a lane for every power of two of their size, so that no kind of command can crowd out another. */
function laneOf(plan: Plan): number {
  return Math.clz32(plan.steps.length) * (onlyReads(plan) ? 1 : -1);
}

function onlyReads({ steps }: Plan): boolean {
  return steps.every(({ hint }) => hint.kind === 'reads');
}
