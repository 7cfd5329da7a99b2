import type { Plan } from '../commands/step.js';
import type { Turn } from '../commands/turn.js';
import { commitRoundTrips, pipelinedKeysMax, sharedWaveMsMin } from '../limits.js';
import type { Wave } from '../store/wave.js';
import type { Command } from './next-wave.js';
import type { Slot } from './pipeline.js';

/** Lends a shared wave the time of its first command, and counts its work against the limits of the gateway until `release`. */
export class SharedWave implements Wave {
  readonly plans: readonly Plan[];
  readonly turn: Turn;
  readonly bytes: number;
  readonly #slot: Slot;
  readonly #uncountSteps: (() => void)[] = [];
  #heldBytes = 0;
  #isReleased = false;

  constructor(commands: readonly Command[], { mayBeSplit }: { readonly mayBeSplit: boolean }) {
    const { slot, store } = commands[0]!;
    this.#slot = slot;
    this.plans = commands.map(({ plan }) => plan);
    this.bytes = commands.reduce((sum, command) => sum + command.slot.bytes, 0);
    this.turn = mayBeSplit ? shortened(slot, store.farthestRoundTripMs) : slot;
    for (const plan of this.plans) {
      const countSteps = store.throttle.counterOf(plan);
      if (countSteps === undefined) continue;
      const steps = Math.min(plan.steps.length, pipelinedKeysMax);
      countSteps(steps);
      this.#uncountSteps.push(() => countSteps(-steps));
    }
  }

  renew(): void {
    this.#slot.renew();
  }

  /** Reads may still answer after their wave has failed. */
  hold(bytes: number): boolean {
    if (this.#isReleased || !this.#slot.pipeline.holdIfRoom(this.#slot, bytes)) return false;
    this.#heldBytes += bytes;
    return true;
  }

  release(): void {
    this.#isReleased = true;
    this.#slot.pipeline.hold(this.#slot, -this.#heldBytes);
    for (const uncount of this.#uncountSteps) uncount();
  }
}

/** Leaves the last third of the time to the commands of a wave that fails. A commit between regions needs all of the time. */
function shortened(slot: Slot, roundTripMs: number): Turn {
  const { pipeline, deadlineMs, mayWait } = slot;
  const isFar = commitRoundTrips * roundTripMs > sharedWaveMsMin / 2;
  const reserveMs = isFar ? 0 : (deadlineMs - pipeline.clock.monotonicMs()) / 3;
  // All earlier commands have taken effect, so a delete of this wave need not wait for anything.
  return {
    pipeline,
    deadlineMs: deadlineMs - reserveMs,
    mayWait,
    isFirst: true,
    wakeWhenFirst: () => undefined,
  };
}
