import type { Lifetime } from '@kv/arguments';
import { isKvError, KvError, type Outcome } from '@kv/errors';

/** A save of a session that is already stored. */
export interface Save {
  readonly value: string;
  readonly lifetime: Lifetime;
  /** The generation that the stored session must have. If it is undefined, any generation is replaced. */
  readonly ifGeneration: string | undefined;
  /** The generation of the new value. */
  readonly generation: string;
}

interface Turn {
  save: Save;
  hasBegun: boolean;
  readonly result: Promise<boolean>;
}

/**
 * Runs this process's saves of one session in order, so that a retry never overwrites a later save. Of the saves
 * that wait, only the last is written, since it would overwrite the others anyway.
 */
export class SaveQueue {
  readonly #write: (id: string, save: Save) => Promise<boolean>;
  readonly #lastTurns = new Map<string, Turn>();

  constructor(write: (id: string, save: Save) => Promise<boolean>) {
    this.#write = write;
  }

  add(id: string, save: Save): Promise<boolean> {
    const last = this.#lastTurns.get(id);
    if (last?.hasBegun === false && supersedes(save, last.save)) {
      last.save = save;
      return last.result;
    }
    const begin = (): Promise<boolean> => {
      turn.hasBegun = true;
      return this.#write(id, turn.save);
    };
    const written = last === undefined ? this.#write(id, save) : endOf(last, 'not-applied').then(begin);
    const result = written.finally(() => {
      if (this.#lastTurns.get(id) === turn) this.#lastTurns.delete(id);
    });
    const turn: Turn = { save, hasBegun: last === undefined, result };
    this.#lastTurns.set(id, turn);
    return result;
  }

  /**
   * Returns a promise for the end of the session's present saves, or undefined if there are none. It rejects only in an outage.
   *
   * @param outcome is that of the waiting call's error
   */
  pending(id: string, outcome?: Outcome): Promise<unknown> | undefined {
    const last = this.#lastTurns.get(id);
    return last && endOf(last, outcome);
  }
}

/** In an outage the waiting calls fail together with the save. Otherwise each would add its own timeout to the wait. */
function endOf({ result }: Turn, outcome: Outcome | undefined): Promise<unknown> {
  return result.catch((cause: unknown) => {
    if (!isKvError(cause) || (cause.code !== 'unavailable' && cause.code !== 'timeout')) return;
    throw new KvError(
      cause.code,
      'the call has waited for an earlier save of its session, which has failed',
      { outcome, cause },
    );
  });
}

/** Returns whether the save ends the generation that it replaces, as Fastify's `regenerate` does. */
export function regenerates({ ifGeneration, generation }: Save): boolean {
  return ifGeneration !== undefined && ifGeneration !== generation;
}

function supersedes(later: Save, earlier: Save): boolean {
  return later.ifGeneration === earlier.ifGeneration && !regenerates(earlier) && !regenerates(later);
}
