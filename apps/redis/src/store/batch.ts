import { type ConditionalResult, isKvError } from '@kv/client';

import { isInt64 } from '../commands/arguments.js';
import { applyAll, type Entry } from '../commands/step.js';
import type { Client, Clock } from '../ports.js';
import { bulk } from '../resp/reply.js';
import { type Answers, type Draft, draftOf } from './draft.js';
import { isOverdue, type Job, timeoutMsUntil } from './job.js';

/**
 * Jobs of one key that take effect at one instant. They are applied in a row to the entry that was read, and the result is stored if the
 * key still has that version. Plain SETs and increments need no read, and get an operation of their own kind.
 */
export class Batch {
  readonly #jobs: readonly Job[];
  readonly #key: Buffer;
  readonly #client: Client;
  readonly #clock: Clock;

  constructor(jobs: readonly Job[], client: Client, clock: Clock) {
    this.#jobs = jobs;
    this.#key = jobs[0]!.step.key;
    this.#client = client;
    this.#clock = clock;
  }

  /**
   * Jobs without an answer have had no effect, and belong into a later batch.
   *
   * @throws KvError
   */
  carryOut(): Promise<Answers> {
    if (this.#jobs.every(({ step }) => step.hint.kind === 'overwrites')) return this.#overwrite();
    const by = totalOf(this.#jobs);
    return by === undefined ? this.#compareAndSet() : this.#increment(by);
  }

  /** At `linearizable`, because a quorum write could take effect twice beside a conditional one. */
  async #overwrite(): Promise<Answers> {
    const draft = draftOf(this.#jobs, undefined, this.#clock);
    // A SET whose expiry has passed is a delete.
    if (draft.entry === undefined) return this.#compareAndSet();
    await this.#client.put(this.#key, draft.entry.value, {
      expiresAtMs: draft.entry.expiresAtMs,
      consistency: 'linearizable',
      previous: false,
      timeoutMs: this.#timeoutMs(),
    });
    return draft;
  }

  /** The nodes do the sum, so gateways that share a counter never have to try again. */
  async #increment(by: bigint): Promise<Answers> {
    let sum: bigint;
    try {
      sum = await this.#client.increment(this.#key, by, { timeoutMs: this.#timeoutMs() });
    } catch (error) {
      if (!isKvError(error) || error.code !== 'invalid-argument' || error.outcome !== 'not-applied')
        throw error;
      // The value is no integer, or the total overflows it. The steps know what each of them answers then.
      return this.#compareAndSet();
    }
    const before = { value: bulk(String(sum - by)), expiresAtMs: undefined };
    const steps = this.#jobs.map(({ step }) => step);
    return { jobs: this.#jobs, replies: applyAll(steps, before, this.#clock.nowMs()).reply };
  }

  /** It may begin with a guess, which the condition of a write checks. Replies without a write need what the cluster has. */
  async #compareAndSet(): Promise<Answers> {
    const { seen, step } = this.#jobs[0]!;
    let isGuess = seen !== undefined || step.hint.kind === 'creates';
    let stored = isGuess ? seen : await this.#read();
    for (; ; isGuess = false) {
      const draft = draftOf(this.#jobs, stored, this.#clock);
      const writes = draft.entry !== stored;
      if (!writes && !isGuess) return draft;
      if (this.#hasOverdueJob()) return { jobs: [], replies: [] };
      if (!writes) stored = await this.#read();
      else {
        const result = await this.#replace(stored, draft);
        if (result.applied) return draft;
        stored = result.current;
      }
    }
  }

  #read(): Promise<Entry | undefined> {
    return this.#client.getEntry(this.#key, { timeoutMs: this.#timeoutMs() });
  }

  #replace(stored: Entry | undefined, { entry }: Draft): Promise<ConditionalResult<Uint8Array>> {
    const timeoutMs = this.#timeoutMs();
    const ifVersion = stored?.version;
    if (entry === undefined) {
      return this.#client.delete(this.#key, { ifVersion: ifVersion!, previous: false, timeoutMs });
    }
    if (ifVersion !== undefined && entry.expiresAtMs === stored?.expiresAtMs) {
      return this.#client.put(this.#key, entry.value, {
        ifVersion,
        keepTtl: true,
        previous: false,
        timeoutMs,
      });
    }
    const { expiresAtMs } = entry;
    const options =
      ifVersion === undefined
        ? { ifAbsent: true, expiresAtMs, previous: false, timeoutMs }
        : { ifVersion, expiresAtMs, previous: false, timeoutMs };
    return this.#client.put(this.#key, entry.value, options);
  }

  #hasOverdueJob(): boolean {
    const monotonicMs = this.#clock.monotonicMs();
    return this.#jobs.some(({ turn }) => isOverdue(turn, monotonicMs));
  }

  #timeoutMs(): number {
    let deadlineMs = Infinity;
    for (const { turn } of this.#jobs) deadlineMs = Math.min(deadlineMs, turn.deadlineMs);
    return timeoutMsUntil(deadlineMs, this.#clock.monotonicMs());
  }
}

/** What the jobs add together, if all of them add, and in one direction: then none overflows unless the total does. */
function totalOf(jobs: readonly Job[]): bigint | undefined {
  let total = 0n;
  for (const { step } of jobs) {
    if (step.hint.kind !== 'adds' || total * step.hint.by < 0n) return undefined;
    total += step.hint.by;
  }
  return isInt64(total) ? total : undefined;
}
