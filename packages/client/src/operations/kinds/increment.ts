import { parseCounter, sumAsNumber } from '@kv/arguments';
import type { KvError, Outcome } from '@kv/errors';
import type { IncrementRequest, IncrementResponse } from '@kv/proto';

import { reserveShare } from '../../limits/load.js';
import { outcomeOf } from '../../nodes/health/failure.js';
import type { Bounds } from '../lifecycle/operation-traits.js';
import { noAnswer } from './entry.js';
import { Update } from './update.js';

/** A run of increments is sent as its last one, with their total (protocol rule *Call order*). They then share its outcome. */
export class Increment extends Update<number | bigint, 'increment'> {
  readonly #by: bigint;
  readonly #isBigInt: boolean;
  readonly #lifetime: number;
  /** The other increments of the run that this one stands for. */
  #earlier: readonly Increment[] = [];
  /** The increment whose latest attempt has this one's amount in its total. */
  #countedBy: Increment | undefined = undefined;
  /** A node has refused a total with this one's amount, so each increment of that run needs its own answer. */
  #goesAlone = false;

  constructor(
    request: IncrementRequest,
    bounds: Bounds,
    { isBigInt, expiresAtMs }: { readonly isBigInt: boolean; readonly expiresAtMs: number | undefined },
  ) {
    super('increment', request, bounds, isBigInt ? sumOf : numberOf);
    this.#by = BigInt(request.by);
    this.#isBigInt = isBigInt;
    this.#lifetime = expiresAtMs ?? request.ttlMs;
    this.expiringAt(expiresAtMs);
  }

  override get outcome(): Outcome {
    const last = this.#countedBy;
    if (last === undefined) return super.outcome;
    return last.outcome === 'unknown' || (last.isAtNode && !last.isUnsent) ? 'unknown' : super.outcome;
  }

  /** Any of them may create the counter, so all need the same lifetime. None may end `unknown` by the shorter timeout of another. */
  override merge(run: readonly this[]): boolean {
    const fits = (each: this): boolean =>
      !each.#goesAlone && each.#lifetime === this.#lifetime && each.bounds.timeoutMs <= this.bounds.timeoutMs;
    const total = run.reduce((sum, each) => sum + each.#by, 0n);
    if (!run.every(fits) || BigInt.asIntN(64, total) !== total) return false;
    // A total of both signs could hide an overflow on the way. Only a caller with a bigint can count that far.
    const hasBothSigns = run.some((each) => each.#by < 0n) && run.some((each) => each.#by > 0n);
    if (hasBothSigns && run.some((each) => each.#isBigInt)) return false;
    this.#earlier = run.slice(0, -1);
    return true;
  }

  /** The total may overflow although most of its parts fit. */
  override lost(error: KvError, nowMs: number): void {
    const isRefused = error.code === 'invalid-argument' && outcomeOf(error) === 'not-applied';
    if (!isRefused || !this.standsForRun || this.mayHaveEffect) {
      super.lost(error, nowMs);
      return;
    }
    if (!this.fail(error, { failure: undefined, avoidsNode: false })) return;
    for (const each of [...this.#earlier, this]) {
      each.#goesAlone = true;
      each.#countedBy = undefined;
    }
    this.#earlier = [];
    this.increment!.by = this.#by.toString();
    if (this.awaitTurn(nowMs)) this.ports.keyOrder.splitRun(this, nowMs);
  }

  /** An increment that has ended is left out of the total. So is one that load has left too little time for an answer. */
  protected override prepare(nowMs: number): number {
    if (this.#earlier.length === 0) return super.prepare(nowMs);
    let total = this.#by;
    for (const each of this.#earlier) {
      const isLate = this.isUnderLoad && each.endsAtMs - nowMs < reserveShare * each.bounds.timeoutMs;
      if (isLate) each.stopInKeyQueue(nowMs);
      each.#countedBy = each.state === 'in-key-queue' ? this : undefined;
      if (each.#countedBy !== undefined) total += each.#by;
    }
    this.increment!.by = total.toString();
    return super.prepare(nowMs);
  }

  protected override responsesOfRun(response: IncrementResponse, run: readonly this[]): IncrementResponse[] {
    let sum = (parseCounter(Buffer.from(response.sum)) ?? 0n) - BigInt(this.increment!.by);
    return run.map((each) => {
      if (each === this || each.#countedBy === this) sum += each.#by;
      return { ...response, sum: sum.toString() };
    });
  }
}

export function sumOf({ sum }: Pick<IncrementResponse, 'sum'>): bigint {
  const counter = parseCounter(Buffer.from(sum));
  if (counter === undefined) throw noAnswer('unknown');
  return counter;
}

function numberOf(response: IncrementResponse): number {
  return sumAsNumber(sumOf(response), 'unknown');
}
