import type { LoopDelay, NodePorts } from '@kv/node';

import type { Cpu, ScheduledEvent } from './simulated-process.js';
import { labels, type World } from './world.js';

/** These equal the intervals of the node's `systemLoopDelay`. */
const sampleMs = 10;
const windowMs = 100;

/**
 * Events that become due while this CPU is busy wait, and then run in the phases
 * of Node's event loop: timers, then I/O, then immediates.
 */
export class SimulatedCpu implements Cpu {
  readonly #world: World;
  readonly #costFactor: number;
  readonly #waitingByPhase: ScheduledEvent[][] = [[], [], []];
  #phase = 0;
  /** The rest of the current phase, with the next event last. */
  #current: ScheduledEvent[] = [];
  #isLooping = false;
  #busyUntilMs = 0;

  constructor(world: World, costFactor = 1) {
    this.#world = world;
    this.#costFactor = costFactor;
  }

  get aheadMs(): number {
    return Math.max(0, this.#busyUntilMs - this.#world.nowMs);
  }

  spend(costMs: number): void {
    this.#busyUntilMs = this.#world.nowMs + this.aheadMs + costMs * this.#costFactor;
  }

  enqueue(event: ScheduledEvent): void {
    const phase = event.label === labels.timer ? 0 : event.label === labels.turn ? 2 : 1;
    this.#waitingByPhase[phase]!.push(event);
    if (!this.#isLooping) this.#step();
  }

  readonly #step = (): void => {
    const { aheadMs } = this;
    const event = aheadMs > 0 ? undefined : this.#next();
    this.#isLooping = aheadMs > 0 || event !== undefined;
    // The cost of an event is known only after its promise reactions, so the next step looks again.
    if (this.#isLooping) this.#world.post(aheadMs, { label: labels.world }, this.#step);
    if (event?.process?.isAlive === true) event.callback?.();
  };

  #next(): ScheduledEvent | undefined {
    const phases = this.#waitingByPhase;
    for (let tried = 0; tried < phases.length && this.#current.length === 0; tried += 1) {
      this.#phase = (this.#phase + 1) % phases.length;
      this.#current = phases[this.#phase]!.splice(0).reverse();
    }
    return this.#current.pop();
  }
}

/** Reports how late a repeating timer has been on average, since the previous window of readings. */
export function simulatedLoopDelay({ clock, timers }: Pick<NodePorts, 'clock' | 'timers'>): LoopDelay {
  let lateMs = 0;
  let samples = 0;
  let latestMs = 0;
  let windowEndsMs = 0;
  const sample = (): void => {
    const dueMs = clock.monotonicMs() + sampleMs;
    timers.after(sampleMs, () => {
      lateMs += Math.max(0, clock.monotonicMs() - dueMs);
      samples += 1;
      sample();
    });
  };
  sample();
  return {
    currentMs: () => {
      if (clock.monotonicMs() < windowEndsMs) return latestMs;
      if (samples > 0) latestMs = lateMs / samples;
      lateMs = 0;
      samples = 0;
      windowEndsMs = clock.monotonicMs() + windowMs;
      return latestMs;
    },
  };
}
