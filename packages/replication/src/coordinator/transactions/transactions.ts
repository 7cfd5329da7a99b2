/** Where commits enter a coordinator. It bounds those in flight, and finishes the transactions that others have left (rule 56). */
import { KvError } from '@kv/errors';
import { isStatusKey } from '@kv/storage';
import { nameOf } from '@kv/watch';

import { commitKeysInFlightMax, commitRetryMs, contendedKeyWeight, leftoversAtOnce } from '../../limits.js';
import type { Caller, RunningOperation } from '../caller.js';
import type { Context } from '../context.js';
import type { CallOptions } from '../requests.js';
import { Commit } from './commit.js';
import type { CheckedCommit, CommitResult } from './commit-request.js';
import { finishFound, runStep } from './status.js';

export class Transactions {
  readonly #newest: () => Context;
  /** A commit counts until its keys are settled, so that work behind the answers cannot pile up. */
  #keysInFlight = 0;
  /** The last commit in flight that writes each key. */
  readonly #writers = new Map<string, Commit>();
  #onIdle: (() => void) | undefined;
  #isSweeping = false;

  /** @param newest returns the context of the newest view */
  constructor(newest: () => Context) {
    this.#newest = newest;
  }

  /** @throws KvError `overloaded`, not applied */
  commit(request: CheckedCommit, options: CallOptions, caller: Caller<CommitResult>): RunningOperation {
    const counted = request.keys.length === 1 ? [] : request.keys;
    const written = counted.filter(({ write }) => write !== undefined).map(({ key }) => nameOf(key));
    const contended = written.filter((name) => this.#writers.get(name)?.isOver === false).length;
    const keys = counted.length + contended * (contendedKeyWeight - 1);
    if (this.#keysInFlight + keys > commitKeysInFlightMax) {
      const facts = { outcome: 'not-applied', retryAfterMs: commitRetryMs } as const;
      throw new KvError('overloaded', 'too many keys of commits are in flight on this node', facts);
    }
    this.#keysInFlight += keys;
    const commit = new Commit(this.#newest(), request, options, caller);
    for (const name of written) this.#writers.set(name, commit);
    void commit.run().then(() => {
      for (const name of written) if (this.#writers.get(name) === commit) this.#writers.delete(name);
      this.#keysInFlight -= keys;
      if (this.#keysInFlight === 0) this.#onIdle?.();
    });
    return commit;
  }

  /** Resolves once all commits have settled their keys, or after this time. A node that stops would otherwise leave those keys blocked. */
  drain(atMostMs: number): Promise<void> {
    if (this.#keysInFlight === 0 || atMostMs <= 0) return Promise.resolve();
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
