import type { KvError } from '@kv/errors';
import type { FenceRequest, FenceResponse } from '@kv/proto';

import { operationOverheadBytes } from '../../limits/load.js';
import { attemptsMax } from '../../nodes/health/failure.js';
import type { Contact } from '../../nodes/health/member.js';
import { Part } from './part.js';

export type Verdict =
  /** The responses are in the order of the written keys. */
  | { readonly kind: 'applied'; readonly responses: readonly FenceResponse[] }
  | { readonly kind: 'not-applied'; readonly serverTime: number }
  | { readonly kind: 'unknown' }
  /** Some fences have failed, and may be sent again. */
  | { readonly kind: 'failed'; readonly error: KvError };

/**
 * The fences that find out what became of one attempt of an update:
 * one for each key that it writes (protocol rules *Fences*, *Tracing* and *Commit fences*).
 */
export class Fences {
  /** Says why the outcome is not known yet. */
  doubt = 'no time was left to ask the nodes for it';
  readonly #responses: Map<FenceRequest, FenceResponse | undefined>;
  readonly #inFlight = new Set<Part>();

  constructor(keys: readonly Buffer[], attempt: Omit<FenceRequest, 'key'>) {
    this.#responses = new Map(keys.map((key) => [{ key, ...attempt }, undefined]));
  }

  /** Sends the fences that are not answered yet, and reports once each has been answered or has failed. */
  send(contact: Contact, timeoutMs: number, onVerdict: (verdict: Verdict, nowMs: number) => void): void {
    let error: KvError | undefined;
    const partOver = (part: Part, nowMs: number): void => {
      if (!this.#inFlight.delete(part)) return;
      error ??= part.error;
      this.#responses.set(part.fence!, part.result?.fence);
      if (this.#inFlight.size === 0) onVerdict(this.#judge(error), nowMs);
    };
    this.doubt = 'no node has reported it in time';
    for (const [fence, response] of this.#responses) {
      const bytes = operationOverheadBytes + fence.key.length;
      if (response === undefined)
        this.#inFlight.add(new Part({ timeoutMs, bytes, partOver }, { fence }, contact));
    }
    for (const part of this.#inFlight) contact.queue.add(part);
  }

  withdraw(): void {
    for (const part of this.#inFlight) part.withdraw();
    this.#inFlight.clear();
  }

  #judge(error: KvError | undefined): Verdict {
    const responses = [...this.#responses.values()].filter((response) => response !== undefined);
    const applied = responses.filter(({ version }) => version !== undefined).length;
    const cleared = responses.find(({ notApplied }) => notApplied);
    if (applied === this.#responses.size) return { kind: 'applied', responses };
    if (cleared !== undefined && applied === 0)
      return { kind: 'not-applied', serverTime: cleared.serverTime };
    if (cleared !== undefined) return this.#unknown('the answers about its keys contradict each other');
    const unsure = responses.find(({ version }) => version === undefined);
    const isHopeless = applied > 0 && unsure !== undefined;
    if (error !== undefined && attemptsMax(error) === Infinity && !isHopeless)
      return { kind: 'failed', error };
    return this.#unknown(unsure?.reason ?? error?.message ?? 'the node gave no reason');
  }

  #unknown(doubt: string): Verdict {
    this.doubt = doubt;
    return { kind: 'unknown' };
  }
}
