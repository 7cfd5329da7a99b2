/** The changed records that one batch has sent, and what a later base says about them (rule 31). */
import { compareVersions, type Version } from '@kv/hlc';

import type { QueuedUpdate } from './queued-update.js';
import type { Run } from './run-updates.js';

export type Try = Run<QueuedUpdate>;

export class Tries {
  /** Their versions rise. */
  #tries: Try[] = [];

  get isEmpty(): boolean {
    return this.#tries.length === 0;
  }

  add(sent: Try): void {
    this.#tries.push(sent);
    for (const { caller } of sent.changes) caller.tries += 1;
  }

  /** Every owner has refused it, so it is as if it had never been sent. */
  remove(refused: Try): void {
    this.#tries = this.#tries.filter((each) => each !== refused);
    for (const { caller } of refused.changes) caller.tries -= 1;
  }

  /** Nobody waits for their fate any more. */
  clear(): void {
    this.#tries = [];
  }

  /** The try that took effect; or that none did; or that somebody else has written since, perhaps on top of one. */
  fateBy(base: Version): Try | 'none' | 'in-doubt' {
    const [first] = this.#tries;
    if (first === undefined || compareVersions(base, first.state.version) < 0) return 'none';
    return this.#tries.find(({ state }) => compareVersions(base, state.version) === 0) ?? 'in-doubt';
  }
}
