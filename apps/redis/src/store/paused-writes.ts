import type { DelayTimers } from '@kv/arguments';

import { keyNameOf, type Plan, usesOf } from '../commands/step.js';
import { pausedWritesMsMax } from '../limits.js';

export interface Pause {
  readonly names: ReadonlySet<string>;
  readonly ended: Promise<void>;
  readonly resume: () => void;
}

/** The keys that the connections of one user do not write for a moment, so that a wave finds them unchanged. Unlike a hold, it needs no call. */
export class PausedWrites {
  readonly #timers: DelayTimers;
  readonly #pauses = new Set<Pause>();

  constructor(timers: DelayTimers) {
    this.#timers = timers;
  }

  /** Keeps writes of these keys from beginning, until `resume` is called or `pausedWritesMsMax` have passed. */
  begin(names: Iterable<string>): Pause {
    const { promise: ended, resolve: onEnded }: PromiseWithResolvers<void> = Promise.withResolvers();
    const resume = (): void => {
      cancel();
      this.#pauses.delete(pause);
      onEnded();
    };
    const pause = { names: new Set(names), ended, resume };
    const cancel = this.#timers.after(pausedWritesMsMax, resume);
    this.#pauses.add(pause);
    return pause;
  }

  /** Returns the end of a pause that concerns a key of this command, if there is one. */
  pauseOf({ steps }: Plan): Promise<void> | undefined {
    for (const { names, ended } of this.#pauses)
      if (steps.some((step) => usesOf(step).some((use) => names.has(keyNameOf(use))))) return ended;
    return undefined;
  }
}
