import { nameOf, type Plan, usesOf } from '../commands/step.js';
import { contestedMsMin, contestedTimeFactor, pausedWritesMsMax } from '../limits.js';
import type { ResolvedPorts } from '../ports.js';

export interface Pause {
  readonly names: ReadonlySet<string>;
  readonly ended: Promise<void>;
  readonly resume: () => void;
}

/** The keys that the connections of one user keep out of their shared commits for a while, because others write or read them. */
export class HotKeys {
  readonly #ports: Pick<ResolvedPorts, 'clock' | 'timers'>;
  readonly #contestedUntilMsByName = new Map<string, number>();
  readonly #pauses = new Set<Pause>();

  constructor(ports: Pick<ResolvedPorts, 'clock' | 'timers'>) {
    this.#ports = ports;
  }

  /** Notes keys that other writers keep changing. Commands on them run alone, so that they share the batches of their keys' queues. */
  noteContested(names: readonly string[], lostMs: number): void {
    const untilMs = this.#ports.clock.monotonicMs() + Math.max(contestedMsMin, contestedTimeFactor * lostMs);
    for (const name of names) this.#contestedUntilMsByName.set(name, untilMs);
  }

  isContested(plan: Plan): boolean {
    return this.#contestedUntilMsByName.size > 0 && usesAny(plan, this.#contestedUntilMsByName);
  }

  /** Keeps writes of these keys from beginning, until `resume` is called or `pausedWritesMsMax` have passed. */
  pauseWrites(names: Iterable<string>): Pause {
    const { promise: ended, resolve: onEnded }: PromiseWithResolvers<void> = Promise.withResolvers();
    const resume = (): void => {
      cancel();
      this.#pauses.delete(pause);
      onEnded();
    };
    const pause = { names: new Set(names), ended, resume };
    const cancel = this.#ports.timers.after(pausedWritesMsMax, resume);
    this.#pauses.add(pause);
    return pause;
  }

  /** Returns the end of a pause that concerns a key of this command, if there is one. */
  pauseOf(plan: Plan): Promise<void> | undefined {
    for (const { names, ended } of this.#pauses) if (usesAny(plan, names)) return ended;
    return undefined;
  }

  sweep(monotonicMs: number): void {
    for (const [name, untilMs] of this.#contestedUntilMsByName)
      if (monotonicMs > untilMs) this.#contestedUntilMsByName.delete(name);
  }
}

function usesAny({ steps }: Plan, names: Pick<ReadonlySet<string>, 'has'>): boolean {
  return steps.some((step) => usesOf(step).some(({ key }) => names.has(nameOf(key))));
}
