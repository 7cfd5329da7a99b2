/** Where commits enter a coordinator. It also finishes the transactions that others have left (rule 56). */
import { isStatusKey } from '@kv/storage';

import { leftoversAtOnce } from '../../limits.js';
import type { Caller, RunningOperation } from '../caller.js';
import type { Context } from '../context.js';
import type { CallOptions } from '../requests.js';
import { Commit } from './commit.js';
import type { CheckedCommit, CommitResult } from './commit-request.js';
import { finishFound, runStep } from './status.js';

export class Transactions {
  readonly #newest: () => Context;
  /** A commit counts until its keys are settled. */
  #inFlight = 0;
  #onIdle: (() => void) | undefined;
  #isSweeping = false;

  /** @param newest returns the context of the newest view */
  constructor(newest: () => Context) {
    this.#newest = newest;
  }

  commit(request: CheckedCommit, options: CallOptions, caller: Caller<CommitResult>): RunningOperation {
    this.#inFlight += 1;
    const commit = new Commit(this.#newest(), request, options, caller);
    void commit.run().then(() => {
      this.#inFlight -= 1;
      if (this.#inFlight === 0) this.#onIdle?.();
    });
    return commit;
  }

  /** Resolves once all commits have settled their keys, or after this time. A node that stops would otherwise leave those keys blocked. */
  drain(atMostMs: number): Promise<void> {
    if (this.#inFlight === 0 || atMostMs <= 0) return Promise.resolve();
    return new Promise((resolve) => {
      const cancel = this.#newest().timers.after(atMostMs, resolve);
      this.#onIdle = () => {
        cancel();
        resolve();
      };
    });
  }

  /** Ends the transactions of these intents and statuses. A read of an intent's key does that. The next purge round finds what fails now. */
  async sweep(keys: readonly Uint8Array[]): Promise<void> {
    if (this.#isSweeping) return;
    this.#isSweeping = true;
    const end = (key: Uint8Array): Promise<unknown> =>
      isStatusKey(key)
        ? finishFound(this.#newest(), key)
        : runStep(this.#newest(), { key, update: { kind: 'read' } });
    for (let first = 0; first < keys.length; first += leftoversAtOnce)
      await Promise.allSettled(keys.slice(first, first + leftoversAtOnce).map(end));
    this.#isSweeping = false;
  }
}
