/** The changed records that one batch has sent, and what a later base says about them (rule *Update retries*). */
import { compareVersions, type Version } from '@kv/hlc';

import { traitsOf } from '../../quorum/update.js';
import type { QueuedUpdate } from './queued-update.js';
import type { Run } from './run-updates.js';

export type Try = Run<QueuedUpdate>;

export class Tries {
  /** The tries are in the order of their versions. */
  #tries: Try[] = [];

  get isEmpty(): boolean {
    return this.#tries.length === 0;
  }

  add(sent: Try): void {
    if (countTry(sent, 1)) this.#tries.push(sent);
  }

  /** Forgets a try that every owner refused, as if it had never been sent. */
  remove(refused: Try): void {
    this.#tries = this.#tries.filter((each) => each !== refused);
    countTry(refused, -1);
  }

  /** Forgets all tries, once no update waits to learn what became of them. */
  clear(): void {
    this.#tries = [];
  }

  /**
   * Returns the try that took effect, or `none`. It returns `in-doubt` if another write has come since, perhaps on top
   * of a try.
   */
  fateBy(base: Version): Try | 'none' | 'in-doubt' {
    const first = this.#tries[0];
    if (first === undefined || compareVersions(base, first.state.version) < 0) return 'none';
    return this.#tries.find(({ state }) => compareVersions(base, state.version) === 0) ?? 'in-doubt';
  }
}

/** Changes the count of each update for which this record is a try, and returns whether there is any. */
function countTry({ changes }: Try, by: 1 | -1): boolean {
  let isTry = false;
  for (const { caller } of changes) {
    if (!traitsOf(caller.request).makesTry) continue;
    caller.tries += by;
    isTry = true;
  }
  return isTry;
}
