/** Reads the next jobs of a lane. Every read begins at the lane's first job, so it also finds the jobs whose leases have ended. */
import { nextTurn, textOf } from '@kv/arguments';

import { jobBytesMax } from '../../limits.js';
import { lengthOf } from '../../stored/fronts.js';
import { before, endOf, inLane, stateOf, timeOf } from '../../stored/layout.js';
import type { Candidate } from '../lease.js';
import type { LaneContext } from './context.js';

export interface LaneRequest {
  readonly nowMs: number;
  /** The read begins at this `DUE-UNIQUE`. */
  readonly from: string;
  /** In an ordered lane, a job with a later key may be shown without an earlier one that is on its way. */
  readonly settled: string | undefined;
  /** The keys of jobs that are known to have been stored before the read. */
  readonly stored: readonly string[];
  /** The other workers that take jobs from the lane. */
  readonly rivals: readonly string[];
  /** What earlier reads have shown of the jobs that cannot be taken, by their keys. The read updates it. */
  readonly held: Map<string, HeldJob>;
}

export interface HeldJob {
  /** No worker takes the job before this time, unless a mark announces that it is back. It is 0 for a job of this worker. */
  readonly untilMs: number;
  readonly isRunning: boolean;
  readonly length: number;
}

/** A job is listed by its key alone if it is known to be held, or is gone. */
type Listed = Candidate | string;

export interface LaneResult {
  readonly found: Candidate[];
  /** No job lies before this key. It is undefined if the lane is empty. */
  readonly firstKey: string | undefined;
  /** A job other than those that were found or run here may be free from this time on. */
  readonly nextMs: number;
  /** How many jobs of the lane run on other workers. */
  readonly runningElsewhere: number;
}

const shareMin = 4;
const shareMax = 256;

/** The first read takes at most this many jobs, because their size and their speed are unknown. */
const firstShareMax = 16;

/** The next read may take this many times the jobs that were taken from the last one. */
const shareGrowth = 4;

/** A read ends once its free jobs have this length. */
const foundLengthMax = jobBytesMax;

/** Reading only keys pays if each job of this worker would otherwise bring along this many bytes of the jobs of others. */
const wastedLengthMin = 2_048;

/** A read begins with the keys if the held jobs have this many bytes, beyond what listing their keys costs. */
const heldLengthMin = 16_384;
const listedKeyLength = 256;

/** An ordered lane whose first job runs is read again after this time, if its slot is free. */
const runningHeadMs = 250;

export class LaneReader {
  /** The keys of the jobs that this worker has taken, and whose turns have not ended. */
  readonly running = new Set<string>();
  readonly #context: LaneContext;
  readonly #lane: string;
  /** A job that this worker has passed over counts as held until this time. */
  readonly #passedOver = new Map<string, number>();
  #share: number;
  #held = 0;
  #jobLength = 1;
  #keysOfLastRead: readonly string[] = [];
  /** The jobs up to this key have been left to their first workers for long enough. */
  #overdueKey = '';
  #nextOverdue = { key: '', atMs: -Infinity };

  constructor(context: LaneContext, lane: string, announced: number) {
    this.#context = context;
    this.#lane = lane;
    // One more job than was announced shows whether the lane ends there.
    this.#share = Math.min(Math.max(announced + 1, shareMin), firstShareMax);
  }

  /** Adapts the size of the next read to the number of jobs that were taken from the last one. */
  adaptShare(taken: number, isUsedUp: boolean): void {
    const share = isUsedUp ? Math.max(this.#share, shareGrowth * taken) : taken;
    this.#share = Math.max(Math.min(share, shareMax, Math.floor(foundLengthMax / this.#jobLength)), shareMin);
  }

  passOver(key: string, untilMs: number): void {
    this.#passedOver.set(key, untilMs);
  }

  get hasPassedOver(): boolean {
    return this.#passedOver.size > 0;
  }

  async read(request: LaneRequest): Promise<LaneResult> {
    const { nowMs, from, rivals, held, settled, stored } = request;
    for (const [key, untilMs] of this.#passedOver) if (untilMs <= nowMs) this.#passedOver.delete(key);
    const own = new Set(this.running);
    for (const key of stored) held.delete(key);
    for (const [key, { untilMs }] of held) if (untilMs <= nowMs && !own.has(key)) held.delete(key);
    const after = inLane(this.#lane, before(from));
    const limit = Math.max(this.#held + own.size, held.size) + this.#share * (rivals.length + 1);
    const isTimeForOverdue = nowMs >= this.#nextOverdue.atMs;
    if (!isTimeForOverdue && rivals.length * this.#jobLength >= wastedLengthMin) {
      const result = await this.#readOwnShare(request, own, { gt: after, limit });
      if (result.found.length > 0) return result;
    }
    const heldLength = held.values().reduce((sum, { length }) => sum + length - listedKeyLength, 0);
    const skipsHeld = settled === undefined && heldLength >= heldLengthMin;
    const jobs = skipsHeld ? this.#entriesUnlessHeld(request, after, limit) : this.#entries(after, limit);
    const result = await this.#readWhole(request, own, jobs, limit);
    if (isTimeForOverdue) {
      this.#overdueKey = this.#nextOverdue.key;
      this.#nextOverdue = { key: result.found.at(-1)?.key ?? '', atMs: nowMs + this.#context.timing.staleMs };
    }
    const found = this.#shareOf(result.found, rivals);
    return { ...result, found, nextMs: found.length < result.found.length ? 0 : result.nextMs };
  }

  async #readWhole(
    request: LaneRequest,
    own: ReadonlySet<string>,
    jobs: AsyncIterable<Listed>,
    limit: number,
  ): Promise<LaneResult> {
    const { nowMs, settled } = request;
    const isOrdered = settled !== undefined;
    const stored = new Set(isOrdered ? [...request.stored, ...this.#keysOfLastRead] : []);
    const keys = [];
    const stillHeld = new Map<string, HeldJob>();
    const found: Candidate[] = [];
    let [nextMs, length, held, runningElsewhere] = [Infinity, 0, 0, 0];
    let isBlocked = false;
    for await (const job of jobs) {
      const key = typeof job === 'string' ? job : job.key;
      const state = typeof job === 'string' ? request.held.get(key) : this.#heldOf(job, own);
      keys.push(key);
      if (state === undefined) continue;
      const { untilMs: freeMs, isRunning } = state;
      if (own.has(key) || (freeMs > nowMs && timeOf(key) <= nowMs)) stillHeld.set(key, state);
      if (own.has(key)) continue;
      if (freeMs > nowMs || typeof job === 'string') {
        // The end of an ordered job frees the next one, which may be long before the end of its lease.
        nextMs = Math.min(nextMs, freeMs, isOrdered && isRunning ? nowMs + runningHeadMs : Infinity);
        isBlocked = timeOf(key) > nowMs || (isOrdered && holdsBackLane(job as Candidate));
        if (isBlocked) break;
        held += 1;
        if (isRunning) runningElsewhere += 1;
        continue;
      }
      // A range is no snapshot, so a fresh job and those behind it wait for a read that begins after it was stored.
      if (isOrdered && job.key > settled && !stored.has(job.key)) nextMs = 0;
      if (nextMs > 0) found.push(job);
      length += state.length;
      if (length >= foundLengthMax) break;
    }
    if (!isBlocked && (keys.length === limit || length >= foundLengthMax)) nextMs = 0;
    if (found.length > 0) this.#jobLength = length / found.length;
    this.#held = held;
    request.held.clear();
    for (const [key, state] of stillHeld) request.held.set(key, state);
    this.#keysOfLastRead = isOrdered ? keys : [];
    return { found, firstKey: keys[0], nextMs, runningElsewhere };
  }

  /** Lists only keys, and then gets the jobs for which this worker is the first. */
  async #readOwnShare(
    { nowMs, rivals, held }: LaneRequest,
    own: ReadonlySet<string>,
    range: { readonly gt: string; readonly limit: number },
  ): Promise<LaneResult> {
    const { tables, roster } = this.#context;
    const { laneJobs, options } = tables;
    const keys = await this.#keys(range);
    const jobs = await Promise.all(
      keys.map(async (key) => {
        if (own.has(key) || held.has(key) || timeOf(key) > nowMs || roster.rankFor(key, rivals) > 0)
          return [];
        const entry = await laneJobs.getEntry(key, options.read);
        return entry === undefined ? [] : [{ ...entry, key }];
      }),
    );
    const found = jobs.flat().filter((job) => this.#freeMsOf(job) <= nowMs);
    return { found, firstKey: keys[0], nextMs: 0, runningElsewhere: rivals.length };
  }

  /** Returns the overdue jobs, and those of the others for which this worker has its best rank. */
  #shareOf(jobs: Candidate[], rivals: readonly string[]): Candidate[] {
    if (rivals.length === 0) return jobs;
    const ranked = jobs.map((job) => ({ job, rank: this.#context.roster.rankFor(job.key, rivals) }));
    const best = ranked.reduce((lowest, { rank }) => Math.min(lowest, rank), Infinity);
    // Each worker begins with other overdue jobs.
    const overdue = ranked.filter(({ job }) => job.key <= this.#overdueKey).sort((a, b) => a.rank - b.rank);
    const fresh = ranked.filter(({ job, rank }) => job.key > this.#overdueKey && rank === best);
    return [...overdue, ...fresh].map(({ job }) => job);
  }

  #freeMsOf({ key, value }: Candidate): number {
    return Math.max(timeOf(key), stateOf(value).untilMs, this.#passedOver.get(key) ?? 0);
  }

  #heldOf(job: Candidate, own: ReadonlySet<string>): HeldJob {
    const { key, value } = job;
    const untilMs = own.has(key) ? 0 : this.#freeMsOf(job);
    return { untilMs, isRunning: stateOf(value).holder !== '', length: lengthOf(key, value) };
  }

  #keys(range: { readonly gt: string; readonly limit: number }): Promise<string[]> {
    const { laneJobs, options } = this.#context.tables;
    return Array.fromAsync(laneJobs.keys({ ...range, lt: endOf(this.#lane), ...options.read }), textOf);
  }

  /** Lists the keys, and then gets only the jobs that are not known to be held. */
  async *#entriesUnlessHeld({ nowMs, held }: LaneRequest, gt: string, limit: number): AsyncGenerator<Listed> {
    const { laneJobs, options } = this.#context.tables;
    const keys = await this.#keys({ gt, limit });
    // The first job that is not due ends the read.
    const wanted = keys.filter((_, index) => index === 0 || timeOf(keys[index - 1]!) <= nowMs);
    yield* await Promise.all(
      wanted.map(async (key) => {
        const entry = held.has(key) ? undefined : await laneJobs.getEntry(key, options.read);
        return entry === undefined ? key : { ...entry, key };
      }),
    );
  }

  async *#entries(after: string, limit: number): AsyncGenerator<Candidate> {
    const { laneJobs, options, ports, time } = this.#context.tables;
    const prefix = inLane(this.#lane, '');
    if (laneJobs.scan !== undefined) {
      for await (const { key, value, version } of laneJobs.scan({
        prefix,
        after,
        ordered: true,
        limit,
        ...options.read,
      })) {
        time.observe(version);
        yield { key: textOf(key), value, version };
      }
      return;
    }
    // A store in memory answers without a turn of the event loop, so a backlog would hold up the whole process.
    await nextTurn(ports.timers);
    let count = 0;
    for await (const key of laneJobs.keys({ gt: after, lt: endOf(this.#lane) })) {
      const entry = await laneJobs.getEntry(textOf(key), options.read);
      if (entry === undefined) continue;
      yield { key: textOf(key), value: entry.value, version: entry.version };
      if ((count += 1) === limit) return;
    }
  }
}

/** A job that runs or waits for its retry holds back an ordered lane. One that has ended in place does not. */
function holdsBackLane({ value }: Candidate): boolean {
  return stateOf(value).phase === 'open';
}
