/**
 * Keeps a rate across all workers. Each start needs one of a row of evenly spaced _instants_. A worker reserves a block of them by
 * moving one shared time forward, and claims a job shortly before its instant.
 */
import { hasCode } from '@kv/errors';

import type { Rate } from '../options.js';
import type { Tables } from '../stored/tables.js';
import type { Roster } from './roster.js';
import type { Sleeper } from './sleeper.js';

export interface PacerOptions {
  readonly tables: Tables;
  readonly roster: Roster;
  readonly pauses: Sleeper;
  readonly freeSlots: () => number;
  /** Is called when a job may be claimed earlier than was known. */
  readonly wake: () => void;
  readonly report: (error: unknown) => void;
}

/** A block covers about this time. */
const blockMs = 50;

/** An instant may be used late by this share of the rate's period, within these bounds. After that it is lost. */
const lateness = { share: 1 / 20, minMs: 2, maxMs: 250 };

/** The spacing makes up for late starts, and for a fifth more, because the workers' estimates of the time differ. */
const slackFactor = 1.2;

/** A job is claimed this long before its instant: so many times the latency, within these bounds. */
const lead = { latencies: 3, minMs: 10, maxMs: 300 };

/** A claimed job goes back if it gets no instant within this time, which is less than a third of the shortest lease. */
const waitMsMax = 600;

/** No block begins further ahead, because it is lost if its worker stops or runs out of jobs. */
const horizonMs = 1_000;

/** One measurement changes an estimate by this share of their difference. */
const sampleWeight = 1 / 4;

const retryMs = 250;

/** The store's time may be corrected during a pause, so none is longer than this. */
const pauseMsMax = 10_000;

/** The stored time has a fixed width, so a full store accepts it. */
const storedLength = 18;

/** A worker crowds out the others if it gets this many times its share of the instants. */
const crowdingFactor = 2;

export class Pacer {
  readonly #options: PacerOptions;
  readonly #lateMs: number;
  readonly #spacingMs: number;
  readonly #instants: number[] = [];
  readonly #waiting: { readonly endMs: number; readonly resolve: (hasInstant: boolean) => void }[] = [];
  /** How many jobs have been chosen, and have neither started nor been given up. */
  #claims = 0;
  #startsSinceBlock = 0;
  #lastInstantMs = 0;
  #lastOwnInstantMs = 0;
  /** About how many spacings lie between two blocks of this worker. */
  #gap = 1;
  #leadMs = lead.minMs;
  #handlerMs: number | undefined;
  #isReserving = false;

  constructor({ max, perMs }: Rate, options: PacerOptions) {
    this.#options = options;
    this.#lateMs = Math.min(Math.max(perMs * lateness.share, lateness.minMs), lateness.maxMs);
    this.#spacingMs = (perMs + slackFactor * this.#lateMs) / max;
  }

  get instantsPerBlock(): number {
    return Math.max(Math.floor(Math.max(blockMs, this.#leadMs) / this.#spacingMs), 1);
  }

  /** Under a slow rate, the worker that is nearest to the store may get all instants. */
  get crowdsOutOthers(): boolean {
    return this.instantsPerBlock === 1 && this.#gap * crowdingFactor < this.#options.roster.size;
  }

  /** Returns the store's time from which the next job may be claimed. It reserves instants, so call it only while a job waits. */
  nextClaimMs(): number {
    return this.#instant(this.#claims) - this.#leadMs;
  }

  noteHandler(durationMs: number): void {
    this.#handlerMs ??= durationMs;
    this.#handlerMs += (durationMs - this.#handlerMs) * sampleWeight;
  }

  /** Counts a job that is being claimed. Returns a function that ends this, and does nothing when it is called again. */
  beginClaim(): () => void {
    let isCounted = true;
    this.#claims += 1;
    return () => {
      if (isCounted) this.#claims -= 1;
      isCounted = false;
      this.#options.wake();
    };
  }

  /** Uses up the next instant, once it has come. Returns `false` if that takes so long that the job should go back. */
  waitForInstant(): Promise<boolean> {
    const endMs = this.#options.tables.ports.clock.monotonicMs() + waitMsMax;
    return new Promise((resolve) => {
      if (this.#waiting.push({ endMs, resolve }) === 1) void this.#serve();
    });
  }

  async #serve(): Promise<void> {
    const { tables, pauses } = this.#options;
    while (this.#waiting.length > 0) {
      const isOver = pauses.isStopped() || tables.ports.clock.monotonicMs() > this.#waiting[0]!.endMs;
      const waitMs = isOver ? 0 : this.#instant(0) - tables.time.nowMs();
      if (waitMs > 0) {
        await pauses.sleep(Math.min(waitMs, lead.minMs));
        continue;
      }
      if (!isOver) {
        this.#instants.shift();
        this.#startsSinceBlock += 1;
      }
      this.#waiting.shift()!.resolve(!isOver);
    }
  }

  #instant(index: number): number {
    const nowMs = this.#options.tables.time.nowMs();
    while (this.#instants[0]! < nowMs - this.#lateMs) this.#instants.shift();
    if (this.#instants.length <= index && !this.#isReserving) void this.#reserve();
    return this.#instants[index] ?? Infinity;
  }

  async #reserve(): Promise<void> {
    const { tables, pauses, report, wake } = this.#options;
    const { clock } = tables.ports;
    const wanted = 2 * (this.#startsSinceBlock + this.#claims);
    const count = Math.max(Math.min(wanted, this.#usableInstants(), this.instantsPerBlock), 1);
    const beganMs = clock.monotonicMs();
    [this.#isReserving, this.#startsSinceBlock] = [true, 0];
    try {
      const block = await this.#reserveBlock(count);
      if (block.length > 0) this.#accept(block);
      this.#leadMs = Math.min(
        Math.max(lead.latencies * (clock.monotonicMs() - beganMs), lead.minMs),
        lead.maxMs,
      );
      if (block.length === 0) await pauses.sleep(this.#pauseAtHorizonMs());
    } catch (error) {
      report(error);
      await pauses.sleep(retryMs);
    }
    this.#isReserving = false;
    wake();
  }

  #accept(block: readonly number[]): void {
    const gap = (block[0]! - this.#lastOwnInstantMs) / this.#spacingMs;
    const gapMax = crowdingFactor * this.#options.roster.size;
    this.#gap += (Math.min(gap, gapMax) - this.#gap) * sampleWeight;
    this.#lastOwnInstantMs = block.at(-1)!;
    this.#instants.push(...block);
  }

  /** Returns how many further instants the free places can use before they are lost. No other worker could use those. */
  #usableInstants(): number {
    const { freeSlots, roster } = this.#options;
    const places = freeSlots() + this.#claims - this.#instants.length;
    // With each job, a place falls behind its next instant by this time.
    const lagMs = (this.#handlerMs ?? Infinity) + roster.latencyMs - places * this.#spacingMs;
    return lagMs > 0 ? places * (1 + Math.floor(this.#lateMs / lagMs)) : Infinity;
  }

  /** The worker that reserves first after this pause gets the next block. */
  #pauseAtHorizonMs(): number {
    const leftMs = this.#lastInstantMs + this.#spacingMs - horizonMs - this.#options.tables.time.nowMs();
    return Math.min(Math.max(leftMs, blockMs), pauseMsMax);
  }

  async #reserveBlock(count: number): Promise<number[]> {
    const { tables, roster } = this.#options;
    let block: number[] = [];
    const move = (stored = '0'): string => {
      block = this.#blockAfter(Number(stored), count, this.#spacingMs);
      return this.#lastInstantMs.toFixed(4).padStart(storedLength);
    };
    const lastMs = this.#lastInstantMs;
    try {
      await tables.rate.update('last', move, { ttlMs: Math.ceil(this.#spacingMs) + 5 * horizonMs });
      return block;
    } catch (error) {
      this.#lastInstantMs = lastMs;
      if (!hasCode(error, 'memory-full')) throw error;
      // A full store must drain, so each worker keeps its share of the rate by itself.
      return this.#blockAfter(lastMs, count, this.#spacingMs * roster.size);
    }
  }

  /** Returns the next instants, or none if they lie beyond the horizon. */
  #blockAfter(lastMs: number, count: number, spacingMs: number): number[] {
    const nowMs = this.#options.tables.time.nowMs();
    // Only a wrong clock can have reserved a later instant.
    const previousMs = Math.min(lastMs, nowMs + 2 * horizonMs);
    const firstMs = Math.max(previousMs + spacingMs, nowMs + this.#leadMs / 2);
    const block = Array.from(
      { length: firstMs > nowMs + horizonMs ? 0 : count },
      (_, n) => firstMs + n * spacingMs,
    );
    this.#lastInstantMs = block.at(-1) ?? previousMs;
    return block;
  }
}
