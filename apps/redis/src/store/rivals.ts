import { rivalWaitMs } from '../limits.js';
import type { ResolvedPorts } from '../ports.js';

interface Rival {
  readonly losses: number;
  readonly left: Promise<void>;
  readonly leave: () => void;
}

/**
 * Lets the connections that watch one key win in turn. The winner of a round gets its reply first, so it would also win the next. An EXEC
 * therefore waits briefly for a connection that watches one of its keys and has lost more rounds in a row.
 */
export class Rivals {
  readonly #byName = new Map<string, Set<Rival>>();
  readonly #sleep: (ms: number) => Promise<void>;

  constructor(ports: Pick<ResolvedPorts, 'sleep'>) {
    this.#sleep = ports.sleep;
  }

  /** Notes a WATCH of a connection that has lost its last rounds. Returns the function to call when the watch ends. */
  enter(names: readonly string[], losses: number): () => void {
    const { promise: left, resolve: onLeft }: PromiseWithResolvers<void> = Promise.withResolvers();
    const leave = (): void => {
      for (const name of names) {
        const rivals = this.#byName.get(name);
        if (rivals?.delete(rival) === true && rivals.size === 0) this.#byName.delete(name);
      }
      onLeft();
    };
    const rival: Rival = { losses, leave, left };
    for (const name of names) this.#byName.set(name, (this.#byName.get(name) ?? new Set<Rival>()).add(rival));
    return leave;
  }

  /** Resolves when an EXEC may go on. Returns `undefined` if it need not wait. */
  giveWay(names: readonly string[], losses: number): Promise<void> | undefined {
    let first: Rival | undefined;
    for (const name of names) {
      for (const rival of this.#byName.get(name) ?? [])
        if (rival.losses > (first?.losses ?? losses)) first = rival;
    }
    // A rival that lets the time pass loses its place, so an idle connection delays the others only once.
    return first && Promise.race([first.left, this.#sleep(rivalWaitMs)]).then(first.leave);
  }
}
