import { parseCounter, sumAsNumber, untraced } from '@kv/arguments';
import { factsOf, isKvError, KvError } from '@kv/errors';
import type { IncrementRequest, IncrementResponse } from '@kv/proto';

import { lateOperationMs } from '../limits/health.js';
import { noAnswer } from './entry.js';
import type { Bounds } from './operation-traits.js';
import { Update } from './update.js';

/** A run of increments is sent as its first one, with their total (protocol rule 80). They then share its outcome. */
export class Increment extends Update<number | bigint, 'increment'> {
  readonly #by: bigint;
  /** The increment that was last sent in this one's place. */
  #merged: Increment | undefined = undefined;

  constructor(request: IncrementRequest, bounds: Bounds, { isBigInt }: { readonly isBigInt: boolean }) {
    super('increment', request, bounds, isBigInt ? sumOf : numberOf);
    this.#by = BigInt(request.by);
  }

  /** No increment may end `unknown` by the signal or the shorter timeout of another. */
  override merge(run: readonly this[]): this | undefined {
    const { signal, timeoutMs } = this.bounds;
    if (run.some(({ bounds }) => bounds.timeoutMs !== timeoutMs)) return undefined;
    if (signal !== undefined && run.some(({ bounds }) => bounds.signal !== signal)) return undefined;
    const total = run.reduce((sum, each) => sum + each.#by, 0n);
    if (BigInt.asIntN(64, total) !== total) return undefined;
    this.increment!.by = total.toString();
    for (const each of run.slice(1)) each.#merged = this;
    return this;
  }

  protected override responsesOfRun(response: IncrementResponse, run: readonly this[]): IncrementResponse[] {
    let sum = (parseCounter(Buffer.from(response.sum)) ?? 0n) - BigInt(this.increment!.by);
    return run.map((each) => ({ ...response, sum: (sum += each.#by).toString() }));
  }

  override failRun(error: unknown, run: readonly this[]): void {
    if (isKvError(error) && error.outcome === 'not-applied') return;
    for (const each of run.slice(1)) each.abort(() => copyOf(error));
  }

  /** While its amount is in flight, an increment must not time out as `not-applied`. */
  override due(nowMs: number): void {
    if (this.state !== 'in-line' || (this.#merged?.state ?? 'over') === 'over') super.due(nowMs);
    else this.ports.schedule.set(this, nowMs + lateOperationMs, nowMs);
  }
}

/** Each call adds its own callers to its error. */
function copyOf(error: unknown): unknown {
  if (!isKvError(error)) return error;
  return untraced(() => new KvError(error.code, error.message, factsOf(error)));
}

function sumOf({ sum }: IncrementResponse): bigint {
  const counter = parseCounter(Buffer.from(sum));
  if (counter === undefined) throw noAnswer('unknown');
  return counter;
}

function numberOf(response: IncrementResponse): number {
  return sumAsNumber(sumOf(response), 'unknown');
}
