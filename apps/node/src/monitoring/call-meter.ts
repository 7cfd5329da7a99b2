/**
 * Counts calls, their failures and their latencies, and logs the slow ones. It counts in plain arrays that a scrape reads: an operation
 * takes a few microseconds in all, too few for a metrics library to look up its labels.
 */
import { type ErrorCode, toKvError } from '@kv/errors';
import type { OperationName } from '@kv/proto';
import { hashKey } from '@kv/storage';

import { throttledWarnings } from '../common/throttled-log.js';
import { recentRefusalMs, slowLinesPerSecondMax } from '../limits.js';
import type { NodePorts } from '../ports.js';
import type { ClientCall, UserMeter } from './user-meter.js';

export const latencyBoundsMs: readonly number[] = [
  0.1, 0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000,
];

/** A histogram of durations. */
export interface Durations {
  /** The count in each bucket of `latencyBoundsMs`. One more bucket counts the durations that were longer. */
  readonly latencies: Float64Array;
  sumMs: number;
}

export function countDuration(durations: Durations, durationMs: number): void {
  let bucket = 0;
  while (bucket < latencyBoundsMs.length && durationMs > latencyBoundsMs[bucket]!) bucket += 1;
  durations.latencies[bucket]! += 1;
  durations.sumMs += durationMs;
}

/** The totals of one kind of call since the node started. */
export interface CallTotals extends Durations {
  readonly service: 'kv' | 'cluster' | 'replica';
  readonly name: string;
  readonly errors: Map<ErrorCode, number>;
  /** The number of calls that were refused for load. */
  refusals: number;
  lastRefusalAtMs: number;
}

export interface MeteredCall extends ClientCall {
  readonly beganAtMs: number;
  /** Aborts if the caller gives the call up. */
  readonly signal?: AbortSignal | undefined;
}

type CallMeterPorts = Pick<NodePorts, 'clock' | 'logger'> & { readonly users?: UserMeter };

export class CallMeter {
  /** Counts the gets that found a value, and those that found none. */
  readonly gets = { hits: 0, misses: 0 };
  readonly #totals = new Map<string, CallTotals>();
  readonly #slowMs: number;
  readonly #clock;
  readonly #warn;
  readonly #users;

  /** @param options a `slowMs` of 0 turns the log of slow calls off */
  constructor({ slowMs }: { readonly slowMs: number }, ports: CallMeterPorts) {
    this.#slowMs = slowMs === 0 ? Infinity : slowMs;
    this.#clock = ports.clock;
    this.#users = ports.users;
    this.#warn = throttledWarnings(slowLinesPerSecondMax, ports);
  }

  all(): readonly CallTotals[] {
    return [...this.#totals.values()];
  }

  nowMs(): number {
    return this.#clock.monotonicMs();
  }

  totalsOf(service: CallTotals['service'], name: string): CallTotals {
    const id = `${service}.${name}`;
    const totals = this.#totals.get(id) ?? {
      service,
      name,
      latencies: new Float64Array(latencyBoundsMs.length + 1),
      sumMs: 0,
      errors: new Map(),
      refusals: 0,
      lastRefusalAtMs: -Infinity,
    };
    this.#totals.set(id, totals);
    return totals;
  }

  /** Counts a call that has just ended. `code` is its error, if it failed. */
  record(totals: CallTotals, call: MeteredCall, code?: ErrorCode): void {
    if (call.principal?.isUnmetered === true && (code === undefined || call.signal?.aborted === true)) return;
    const durationMs = this.nowMs() - call.beganAtMs;
    countDuration(totals, durationMs);
    if (code !== undefined) totals.errors.set(code, (totals.errors.get(code) ?? 0) + 1);
    // An export gets this code when it has to wait for its turn, which says nothing about the load.
    if (code === 'overloaded' && totals.name !== 'export') this.countRefusal(totals);
    if (totals.service === 'kv') this.#users?.count(totals.name as OperationName, call, code);
    if (durationMs >= this.#slowMs) this.#logSlow(totals, call, { durationMs: Math.round(durationMs), code });
  }

  /** Counts a refusal for load. `record` does so for a call that ends as `overloaded`. */
  countRefusal(totals: CallTotals): void {
    totals.refusals += 1;
    totals.lastRefusalAtMs = this.nowMs();
  }

  wasRefusedRecently({ lastRefusalAtMs }: CallTotals): boolean {
    return this.nowMs() - lastRefusalAtMs < recentRefusalMs;
  }

  /** @param isHit undefined for an operation that does not count as a get */
  countGet(isHit: boolean | undefined): void {
    if (isHit === true) this.gets.hits += 1;
    else if (isHit === false) this.gets.misses += 1;
  }

  /** Measures the work, and returns the work's own promise, so that measuring does not delay the caller. */
  time<T>(totals: CallTotals, facts: Omit<MeteredCall, 'beganAtMs'>, work: () => Promise<T>): Promise<T> {
    const call = {
      beganAtMs: this.nowMs(),
      key: facts.key,
      principal: facts.principal,
      signal: facts.signal,
    };
    const result = work();
    result.then(
      () => this.record(totals, call),
      (error: unknown) => this.record(totals, call, toKvError(error).code),
    );
    return result;
  }

  #logSlow({ service, name }: CallTotals, { key, principal }: MeteredCall, facts: object): void {
    const who = principal?.identity();
    // The log gets only a hash, because the key may be a secret such as the id of a session.
    const keyHash = key && hashKey(key).toString(16).padStart(8, '0');
    this.#warn(
      { service, call: name, ...facts, keyHash, user: who?.kind === 'user' ? who.name : undefined },
      'slow operation',
    );
  }
}
