import { isKvError } from '@kv/client';

import { oldNodesMs } from '../limits.js';
import type { Clock } from '../ports.js';

/** Remembers that a node of release 0.16 has refused a newer call, so that only a few commands pay for such a refusal. */
export class OldNodes {
  readonly #clock: Clock;
  #refusedAtMs = -Infinity;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** While this is true, waves use only the calls of release 0.16. */
  get arePresent(): boolean {
    return this.#clock.monotonicMs() - this.#refusedAtMs < oldNodesMs;
  }

  /** Returns whether the error is such a refusal. */
  noteRefusal(error: unknown): boolean {
    if (!isKvError(error) || (error.code !== 'unimplemented' && error.reason !== 'unknown-operation'))
      return false;
    this.#refusedAtMs = this.#clock.monotonicMs();
    return true;
  }
}
