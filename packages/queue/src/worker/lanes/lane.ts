/**
 * What a worker knows of one lane. While the lane only waits, that is its marks. From a read until shortly after, it is also _open_:
 * it has a few jobs in memory, and knows which of them run here.
 */
import { placementOf } from '../../stored/lanes.js';
import { earlier, inLane, type Mark, stampOf, timeOf, withoutLane } from '../../stored/layout.js';
import { lateMsMax } from '../cursors.js';
import type { Candidate } from '../lease.js';
import type { Outcome } from '../turn.js';
import type { LaneContext } from './context.js';
import type { Group } from './group.js';
import { LaneMarks } from './lane-marks.js';
import { type HeldJob, LaneReader, type LaneResult } from './lane-reader.js';

/** Takes a change of a lane's marks that goes on in the background. */
export type Tidy = (lane: Lane, writing: Promise<void>) => void;

/** The jobs of one read, and what has become of them. */
interface Batch {
  found: Candidate[];
  taken: number;
  /** If the lane had no job but those that were found or run here, these marks can be deleted once all are gone. */
  lastMarks: readonly string[] | undefined;
}

/** A job that was passed over, because of the jobs that run here, is left to the other workers for this long. */
const passedOverMs = 2_000;

/** A read that has failed is repeated after this time. */
export const retryMs = 500;

export class Lane {
  readonly name: string;
  readonly priority: number;
  readonly group: Group<Lane>;
  readonly marks: LaneMarks;
  /** The wait list in which the lane waits for its turn, and the monotonic time since which it does. */
  waitList: Set<Lane> | undefined;
  sinceMs = 0;
  cancelTimer: (() => void) | undefined;
  isReading = false;
  /** About how many of the lane's jobs run on other workers, as the last read or claim has shown. */
  runningElsewhere = 0;
  /** While the end of an ordered job is being stored, this tells whether the next job may start afterwards. */
  ending: Promise<boolean> | undefined;
  readonly #context: LaneContext & { readonly tidy: Tidy };
  #reader: LaneReader | undefined;
  #batch: Batch | undefined;
  /** This outlasts the reader, so that the next job does not bring all running jobs along. */
  #held: Map<string, HeldJob> | undefined;
  /** How many jobs the last read has left, or the read in flight is expected to find. */
  #backlog = 0;
  /** A watch reports marks in any order, so the read of an ordered lane begins no later than here. */
  #settled = '';
  #isDrained = false;

  constructor(context: LaneContext & { readonly tidy: Tidy }, name: string, group: Group<Lane>) {
    this.#context = context;
    this.name = name;
    this.priority = placementOf(name).priority;
    this.group = group;
    this.marks = new LaneMarks(context.tables, name);
  }

  get hasJob(): boolean {
    return this.#batch !== undefined && this.#batch.found.length > 0;
  }

  /** The store's time from which the lane wants a turn. */
  get dueMs(): number {
    if (this.hasJob || this.isReading) return 0;
    return this.marks.size > 0 ? this.marks.dueMs : Infinity;
  }

  /** About how many jobs a lane that is due could start. */
  get expectedJobs(): number {
    return Math.max((this.#batch?.found.length ?? 0) + this.#backlog + this.marks.announced, 1);
  }

  get isUnused(): boolean {
    return this.marks.size === 0 && this.#reader === undefined;
  }

  notice(key: string, mark: Mark): void {
    this.marks.notice(key, mark);
    this.#held?.delete(inLane(this.name, mark.from));
    // Another worker may have left this mark for the end of a lease, while this one ended the job.
    if (this.#isDrained) this.marks.readAgainAt(0);
  }

  async read(): Promise<void> {
    const { tables, roster } = this.#context;
    const { marks } = this;
    const nowMs = tables.time.nowMs();
    const isOrdered = this.group.limit === 1;
    const reader = (this.#reader ??= new LaneReader(this.#context, this.name, marks.announced));
    if (this.#batch !== undefined) reader.adaptShare(this.#batch.taken, true);
    this.#backlog = this.expectedJobs;
    const { covered, stored } = marks.beginRead();
    const batch: Batch = { found: [], taken: 0, lastMarks: covered };
    const settled = stampOf(nowMs - lateMsMax);
    const rivals =
      this.group.limit === Infinity && this.runningElsewhere > 0 ? roster.others : this.group.holders();
    [this.#batch, this.isReading, this.#isDrained] = [batch, true, false];
    try {
      const result = await reader.read({
        nowMs,
        from: isOrdered ? earlier(marks.floor, this.#settled) : marks.floor,
        settled: isOrdered ? inLane(this.name, settled) : undefined,
        stored,
        held: (this.#held ??= new Map<string, HeldJob>()),
        rivals: isOrdered ? [] : rivals,
      });
      this.#settled = settled;
      this.#accept(batch, result, { covered, nowMs });
    } catch (error) {
      batch.lastMarks = undefined;
      marks.readAgainAt(tables.time.nowMs() + retryMs);
      throw error;
    } finally {
      this.isReading = false;
    }
    this.#deleteMarksIfDrained();
  }

  take(): Candidate {
    const batch = this.#batch!;
    const job = batch.found.shift()!;
    batch.taken += 1;
    this.#reader!.running.add(job.key);
    return job;
  }

  /** Ends the turn of a job. */
  leave(key: string, outcome: Outcome): void {
    const reader = this.#reader!;
    reader.running.delete(key);
    if (outcome === 'passed-over') reader.passOver(key, this.#context.tables.time.nowMs() + passedOverMs);
    if (outcome === 'lost') this.runningElsewhere ||= 1;
    // The other jobs of the batch may still start. Otherwise each of many suspects would cost a read of the lane.
    if (outcome === 'passed-over' && this.hasJob && this.group.limit > 1) {
      this.#batch!.lastMarks = undefined;
      this.marks.readAgainAt(0);
    } else if (outcome !== 'gone') this.#dropBatch();
    const isIdle = reader.running.size === 0 && !this.hasJob;
    if (isIdle && !this.#deleteMarksIfDrained()) this.marks.readAgainAt(0);
  }

  /** Drops the jobs that were read long ago. Returns `false` if the lane must stay open. */
  close(): boolean {
    if (this.isReading) return false;
    if (this.hasJob) this.#dropBatch();
    this.group.isJoined = false;
    if (this.#reader!.running.size > 0) return false;
    [this.#reader, this.#batch, this.#isDrained] = [undefined, undefined, false];
    return true;
  }

  #accept(
    batch: Batch,
    result: LaneResult,
    { covered, nowMs }: { covered: readonly string[]; nowMs: number },
  ): void {
    const { found, firstKey, nextMs, runningElsewhere } = result;
    const reader = this.#reader!;
    this.marks.endRead(firstKey === undefined ? stampOf(nowMs) : withoutLane(firstKey));
    this.marks.readAgainAt(nextMs);
    this.runningElsewhere = runningElsewhere;
    this.#backlog = nextMs === 0 ? Infinity : 0;
    if (nextMs < Infinity) batch.lastMarks = undefined;
    // A turn has failed during the read, so the read may be out of date.
    if (this.#batch !== batch) return;
    batch.found = found;
    const mustWait = found.length === 0 && nextMs > 0 && nextMs < Infinity;
    const isOwnConcern = reader.running.size > 0 || reader.hasPassedOver;
    // The other workers need not read the lane before a job may be free.
    if (mustWait && !isOwnConcern && covered.some((key) => timeOf(key) <= nowMs))
      this.#context.tidy(this, this.marks.replace(covered, nextMs, 1));
  }

  #dropBatch(): void {
    if (this.#batch !== undefined) this.#reader!.adaptShare(this.#batch.taken, false);
    if (this.hasJob) this.#backlog += this.#batch!.found.length;
    this.#batch = undefined;
    this.marks.readAgainAt(0);
  }

  /** Returns whether all jobs are gone that the last read has shown, and it has shown the whole lane. */
  #deleteMarksIfDrained(): boolean {
    const batch = this.#batch;
    if (batch?.lastMarks === undefined || this.hasJob || this.#reader!.running.size > 0) return false;
    if (this.isReading) return true;
    this.#context.tidy(this, this.marks.delete(batch.lastMarks));
    batch.lastMarks = undefined;
    this.#isDrained = true;
    if (this.marks.announced > 0) this.marks.readAgainAt(0);
    return true;
  }
}
