/**
 * A worker's way through the keys of the due jobs. The front cursor takes the worker's own share. The back cursor follows it, and
 * takes what is still there: the jobs of stuck workers, and jobs that were stored after the front had passed their keys.
 */
import { textOf } from '@kv/arguments';

import { before, earlier, stampOf, stateOf, type StoredJob, timeOf } from '../stored/layout.js';
import type { Entry, Tables } from '../stored/tables.js';
import type { Roster } from './roster.js';

export interface ReadRequest {
  readonly nowMs: number;
  /** Jobs that are due from this time on are not listed. */
  readonly endMs: number;
  /** How many jobs this worker wants from one read. */
  readonly share: number;
  /** How many jobs this worker could start now, beyond those that it has found. */
  readonly idleSlots: number;
  /** Whether the jobs must start in their order, as they must on a lone worker with a concurrency of 1. */
  readonly isSerial: boolean;
  readonly isNew: (key: string) => boolean;
  /** Takes a job that was read with its version. */
  readonly onEntry: (key: string, entry: Entry<StoredJob>) => void;
}

export interface ReadResult {
  readonly keys: readonly string[];
  /** Whether the front has reached the last job that is due. */
  readonly isAtEnd: boolean;
  /** The next read is worthwhile at this time of the store. */
  readonly nextMs: number;
}

/** Most jobs are stored within this time after the time in their key. The back cursor keeps that distance. */
const lateMs = 250;

/** An `add` ends within this time, unless its client has a longer timeout. */
export const lateMsMax = 5_000;

/** The back cursor leaves a job to its first worker for this many reads of the front, and to each further worker for one more. */
const patienceReads = 3;

/** After this many reads of the front, every worker takes a job that is still there. */
const patienceReadsMax = 15;

const keysPerReadMax = 8_192;

export class Cursors {
  back: string;
  #front: string;
  /** The places of the front after its latest reads, the newest first. */
  #fronts: string[] = [];
  /** The front waits while the back cursor finds more than the worker can take. */
  #isBehind = false;
  #isInBacklog = false;
  #keysOfLastRead = new Set<string>();
  readonly #tables: Tables;
  readonly #roster: Roster;

  constructor(tables: Tables, roster: Roster, from: string) {
    this.#tables = tables;
    this.#roster = roster;
    this.#front = this.back = from;
  }

  async read(request: ReadRequest): Promise<ReadResult> {
    if (request.isSerial) return this.#readInOrder(request);
    const { nowMs, isNew } = request;
    const settled = stampOf(nowMs - lateMs);
    const wasClosedUp = this.back === this.#front;
    const { keys, isAtEnd, nextMs } = this.#isBehind
      ? { keys: [], isAtEnd: false, nextMs: 0 }
      : await this.#list(this.#front, request);
    const own = keys.filter((key) => this.#roster.rankFor(key) === 0);
    this.#front = keys.at(-1) ?? this.#front;
    if (isAtEnd && this.#front < settled) this.#front = settled;
    this.#fronts = [this.#front, ...this.#fronts.slice(0, patienceReadsMax)];
    const end = earlier(this.#front, settled);
    // If the front has left nothing to others, the back cursor need not read the same keys again.
    if (wasClosedUp && own.length === keys.length && this.back < end) this.back = end;
    const to = isAtEnd ? end : earlier(end, this.#fronts[patienceReads] ?? '');
    const leftOver = await this.#readBack(to, {
      ...request,
      idleSlots: isAtEnd ? request.idleSlots - own.length : 0,
    });
    const backAtMs = this.back === this.#front ? Infinity : this.back < end ? 0 : nowMs + lateMs;
    return { keys: [...leftOver, ...own.filter(isNew)], isAtEnd, nextMs: Math.min(nextMs, backAtMs) };
  }

  /**
   * A range is no snapshot, so it may show a new job without the one that was added before it. A job is therefore taken only once
   * a read has begun after it was stored, and all reads begin before the jobs that may still be on their way.
   */
  async #readInOrder(request: ReadRequest): Promise<ReadResult> {
    const settled = stampOf(request.nowMs - lateMsMax);
    const { keys, isAtEnd, nextMs } = await this.#list(this.back, request);
    const firstFresh = keys.findIndex((key) => key > settled && !this.#keysOfLastRead.has(key));
    const end = earlier(isAtEnd ? settled : keys.at(-1)!, settled);
    if (this.back < end) this.back = end;
    this.#front = this.back;
    this.#keysOfLastRead = new Set(keys);
    // Another worker may die with one of these jobs, and the sweep finds that job only once the cursor has passed it.
    const unsettled = keys.find((key) => key > this.back);
    const passMs = unsettled === undefined ? Infinity : timeOf(unsettled) + lateMsMax + 1;
    if (firstFresh === -1)
      return { keys: keys.filter(request.isNew), isAtEnd, nextMs: Math.min(nextMs, passMs) };
    return { keys: keys.slice(0, firstFresh).filter(request.isNew), isAtEnd, nextMs: 0 };
  }

  /** Lists the keys of the next due jobs. A lone worker takes all jobs of a backlog, so it reads them whole, which saves a get for each. */
  async #list(after: string, request: ReadRequest): Promise<ReadResult> {
    const { nowMs, endMs, onEntry } = request;
    const { jobs } = this.#tables;
    const options = this.#rangeOptions(request);
    const whole =
      this.#isInBacklog && this.#roster.size === 1
        ? jobs.scan?.({ after, ordered: true, ...options })
        : undefined;
    const keys = [];
    let nextMs = endMs;
    for await (const item of whole ?? jobs.keys({ gt: after, lt: stampOf(endMs), ...options })) {
      const isWhole = typeof item === 'object' && 'version' in item;
      const key = textOf(isWhole ? item.key : item);
      if (timeOf(key) > nowMs) {
        nextMs = Math.min(Math.max(timeOf(key), nowMs + 10), endMs);
        break;
      }
      keys.push(key);
      if (isWhole) onEntry(key, item);
    }
    this.#isInBacklog = keys.length === options.limit;
    return { keys, isAtEnd: !this.#isInBacklog, nextMs: this.#isInBacklog ? 0 : nextMs };
  }

  /** Moves the back cursor towards `to`, and returns the jobs there that this worker should take. */
  async #readBack(to: string, request: ReadRequest): Promise<string[]> {
    this.#isBehind = false;
    if (this.back >= to) return [];
    const { nowMs, share, idleSlots, isNew } = request;
    const range = { gt: this.back, lte: to, ...this.#rangeOptions(request) };
    const entries = await Array.fromAsync(this.#tables.jobs.entries(range), ([key, job]) => ({
      key: textOf(key),
      isFree: stateOf(job).untilMs <= nowMs,
    }));
    const waiting = entries
      .filter(({ key, isFree }) => isFree && isNew(key))
      .map(({ key }) => ({ key, readsLeft: this.#readsLeftFor(key) }))
      .sort((a, b) => a.readsLeft - b.readsLeft);
    const overdue = waiting.filter(({ readsLeft }) => readsLeft <= 0).length;
    const keys = waiting.map(({ key }) => key);
    const [firstLeft] = keys.splice(Math.min(Math.max(overdue, idleSlots), share)).sort();
    if (firstLeft === undefined) this.back = entries.length === range.limit ? entries.at(-1)!.key : to;
    else if (before(firstLeft) > this.back) this.back = before(firstLeft);
    this.#isBehind = overdue > share;
    return keys;
  }

  /** Returns after how many more reads of the front it is this worker's turn to take a job that was passed. */
  #readsLeftFor(key: string): number {
    const rank = this.#roster.rankFor(key);
    const passed = this.#fronts.filter((front) => key <= front).length;
    return rank === 0 ? -Infinity : Math.min(patienceReads + rank, patienceReadsMax) - passed;
  }

  /** Each of several workers reads all keys, so it asks only one replica. The sweep finds the jobs that this replica lacks. */
  #rangeOptions({ share }: ReadRequest) {
    const { size } = this.#roster;
    const { read, hint } = this.#tables.options;
    return { limit: Math.min(Math.max(16, share * size), keysPerReadMax), ...(size === 1 ? read : hint) };
  }
}
