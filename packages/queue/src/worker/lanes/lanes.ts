/**
 * All lanes that have marks, as one worker knows them. Each lane is in one of these states, and `#review` moves it after every change.
 *
 * - _Asleep:_ no mark is due, and a timer may wait for one.
 * - _Blocked:_ the lane is due, but its group has no slot for it, is paused, or waits for a time that a rate or a `RateLimitError` sets.
 * - _Waiting:_ the lane waits in its band for a turn.
 * - _Reading:_ its turn has come, and it has no job in memory.
 *
 * A lane is forgotten once it has no mark and is not open. So memory grows with the groups that have jobs, and not with the jobs.
 */
import {
  groupIn,
  markPrefix,
  placementOf,
  prefixOfGroup,
  slotPrefix,
  startsKey,
} from '../../stored/lanes.js';
import { laneOf, type Mark, type Starts, withoutLane } from '../../stored/layout.js';
import { type Entry, unlessFull } from '../../stored/tables.js';
import { Sleeper } from '../sleeper.js';
import { Band, moveTo, type Standing } from './band.js';
import type { LaneContext } from './context.js';
import { Group } from './group.js';
import { Lane, retryMs, type Tidy } from './lane.js';
import { marksMax } from './lane-marks.js';
import { LaneTurn } from './lane-turn.js';
import type { Slot } from './slot.js';
import { Timing } from './timing.js';

export interface LanesOptions extends Omit<LaneContext, 'pauses' | 'timing'> {
  /** Is called when a lane may have a job to start. */
  readonly wake: () => void;
}

type LaneGroup = Group<Lane>;

/** Idle slots and open lanes are checked this often. */
const tendEveryMs = 25;

/** The timers of the lanes are set again if the store's time is corrected by more than this. */
const correctionMs = 100;

/** A group that waits for a time is reviewed this often, because the function that gives its rate may change its answer. */
const blockedMsMax = 10_000;

export class Lanes {
  /** The bands, the highest priority first. That of priority 0 always exists, because the plain jobs take their turns there. */
  readonly bands: Band[];
  readonly #options: LanesOptions;
  readonly #context: LaneContext & { readonly tidy: Tidy };
  readonly #groups = new Map<string, LaneGroup>();
  /** These maps hold the monotonic time of the last read or job, the oldest first. */
  readonly #openLanes = new Map<Lane, number>();
  readonly #idleSlots = new Map<Slot, { readonly group: LaneGroup; readonly sinceMs: number }>();
  readonly #writes = new Set<Promise<void>>();
  readonly #pauses: Sleeper;
  #aligned: { readonly others?: readonly string[]; readonly offsetMs: number } = { offsetMs: NaN };
  #isTending = false;

  constructor(options: LanesOptions) {
    const timing = new Timing(options.roster);
    this.#options = options;
    this.#pauses = new Sleeper(options.tables.ports);
    this.#context = {
      ...options,
      timing,
      pauses: this.#pauses,
      tidy: (lane, writing) => this.#tidy(lane, writing),
    };
    this.bands = [new Band(0, timing)];
  }

  /** Takes a change of a mark, a slot or the starts of a group. The entry of a key that is gone is `undefined`. */
  notice(key: string, entry: Entry<unknown> | undefined): void {
    const value = entry?.value;
    if (key.startsWith(markPrefix)) this.#noticeMark(key.slice(markPrefix.length), value as Mark | undefined);
    else if (key.startsWith(slotPrefix)) {
      // The name of a slot has the form of that of a lane.
      const name = key.slice(slotPrefix.length);
      const group = this.#groupOf(name);
      group.noticeSlot(Number(name.slice(group.prefix.length)), value as string | undefined);
      this.#reviewGroup(group);
    } else if (key.startsWith(`${startsKey}:`)) {
      const group = this.#groupOf(prefixOfGroup(groupIn(key)!));
      group.window.notice(entry as Entry<Starts[]> | undefined);
      this.#reviewGroup(group);
    }
  }

  /** Is called when the pause of a group, or its wait after a `RateLimitError`, has changed. */
  review(name: string): void {
    const group = this.#groups.get(prefixOfGroup(name));
    if (group !== undefined) this.#reviewGroup(group);
  }

  /** A new watch does not report the keys that were deleted before it. */
  forgetWatched(): void {
    for (const group of this.#groups.values()) {
      group.forgetWatched();
      this.#reviewGroup(group);
    }
  }

  /** Returns whether a known mark stands for the job with this key. */
  covers(key: string): boolean {
    const lane = this.#find(laneOf(key)!);
    return lane !== undefined && lane.marks.size > 0 && lane.marks.floor <= withoutLane(key);
  }

  /** Reviews all lanes if a worker has come or gone, or if the store's time has been corrected. */
  align(offsetMs: number): void {
    const { others } = this.#options.roster;
    if (others === this.#aligned.others && Math.abs(offsetMs - this.#aligned.offsetMs) < correctionMs) return;
    this.#aligned = { others, offsetMs };
    for (const group of this.#groups.values()) this.#reviewGroup(group);
  }

  async read(lane: Lane): Promise<void> {
    const band = this.#bandOf(lane);
    const beganMs = this.#monotonicMs();
    moveTo(lane, band.reading);
    try {
      await lane.read();
      this.#context.timing.noteRead(this.#monotonicMs() - beganMs);
    } catch (error) {
      this.#options.report(error);
    }
    if (lane.hasJob) band.grant(lane);
    else moveTo(lane, undefined);
    this.#keepOpen(lane);
    this.#reviewGroup(lane.group);
    this.#options.wake();
  }

  /** Gives the lane its turn. Returns `undefined` if the limit of its group has been lowered meanwhile. */
  take(lane: Lane): LaneTurn | undefined {
    const { group } = lane;
    const { limit } = group;
    const slot = limit === Infinity ? undefined : group.takeSlot(limit);
    moveTo(lane, undefined);
    const turn =
      limit < Infinity && slot === undefined
        ? undefined
        : new LaneTurn(lane, slot, limit, (freed) => {
            if (freed !== undefined) this.#letIdle(group, freed);
            this.#reviewGroup(group);
          });
    if (slot !== undefined) this.#idleSlots.delete(slot);
    this.#reviewGroup(group);
    return turn;
  }

  /** Releases the idle slots, and resolves once all writes have ended. */
  async stop(): Promise<void> {
    this.#pauses.stop();
    for (const group of this.#groups.values()) for (const lane of group.lanes) lane.cancelTimer?.();
    for (const [slot, { group }] of this.#idleSlots) this.#release(group, slot);
    await Promise.all(this.#writes);
  }

  #noticeMark(key: string, mark: Mark | undefined): void {
    const name = laneOf(key)!;
    const lane = this.#find(name) ?? (mark && this.#create(name));
    if (lane === undefined) return;
    if (mark === undefined) lane.marks.forget(withoutLane(key));
    else lane.notice(withoutLane(key), mark);
    const { size } = lane.marks;
    if (mark !== undefined && size > marksMax && size > marksMax * (this.#rankFor(lane.group) + 1))
      this.#tidy(
        lane,
        lane.marks.fold(() => this.#pauses.isStopped()),
      );
    this.#reviewGroup(lane.group);
  }

  #reviewGroup(group: LaneGroup): void {
    if (this.#pauses.isStopped()) return;
    for (const lane of group.lanes) this.#review(lane);
    if (group.isUnused && this.#groups.get(group.prefix) === group) this.#groups.delete(group.prefix);
  }

  #review(lane: Lane): void {
    if (lane.isReading) return;
    const { tables, wake } = this.#options;
    const { group } = lane;
    const nowMs = tables.time.nowMs();
    const opensMs = lane.dueMs <= nowMs ? group.opensAtMs(lane, nowMs) : 0;
    const dueMs = Math.max(
      lane.dueMs,
      opensMs < Infinity ? Math.min(opensMs, nowMs + blockedMsMax) : opensMs,
    );
    lane.cancelTimer?.();
    lane.cancelTimer = undefined;
    if (dueMs <= nowMs && group.hasRoomFor(lane, nowMs)) {
      this.#bandOf(lane).enqueue(lane, this.#standingOf(lane), this.#monotonicMs());
      wake();
      return;
    }
    moveTo(lane, undefined);
    if (lane.isUnused) group.lanes = group.lanes.filter((other) => other !== lane);
    else if (dueMs > nowMs && dueMs < Infinity)
      lane.cancelTimer = tables.ports.timers.after(Math.ceil(dueMs - nowMs), () => this.#reviewGroup(group));
  }

  /** A lane that another worker is known to serve is one step further away. */
  #standingOf({ group, runningElsewhere }: Lane): Standing {
    const rank = this.#rankFor(group);
    if (rank === 0) return 0;
    if (group.isJoined) return 'joined';
    return Math.ceil(Math.log2(rank + 1)) + Number(runningElsewhere > 0 || group.isHeldByOthers);
  }

  #rankFor(group: LaneGroup): number {
    return this.#options.roster.rankFor(group.prefix);
  }

  #keepOpen(lane: Lane): void {
    this.#openLanes.delete(lane);
    this.#openLanes.set(lane, this.#monotonicMs());
    void this.#tend();
  }

  #letIdle(group: LaneGroup, slot: Slot): void {
    // A slot that was refused stays out of use for a while, because the watch may not have reported its holder yet.
    slot.state = slot.endsAtMs === -Infinity ? 'unusable' : 'idle';
    this.#idleSlots.set(slot, { group, sinceMs: this.#monotonicMs() });
    void this.#tend();
  }

  async #tend(): Promise<void> {
    if (this.#isTending) return;
    this.#isTending = true;
    while (this.#openLanes.size + this.#idleSlots.size > 0) {
      await this.#pauses.sleep(tendEveryMs);
      if (this.#pauses.isStopped()) return;
      const { lingerMs, staleMs } = this.#context.timing;
      const atMs = this.#monotonicMs();
      for (const [slot, { group, sinceMs }] of this.#idleSlots) {
        if (atMs - sinceMs < lingerMs) break;
        this.#release(group, slot);
      }
      for (const [lane, readAtMs] of this.#openLanes) {
        if (atMs - readAtMs < staleMs) break;
        if (lane.close()) this.#openLanes.delete(lane);
        else this.#keepOpen(lane);
        this.#reviewGroup(lane.group);
      }
    }
    this.#isTending = false;
  }

  #release(group: LaneGroup, slot: Slot): void {
    this.#idleSlots.delete(slot);
    this.#track(
      group,
      slot.release().finally(() => group.dropSlot(slot)),
    );
    this.#reviewGroup(group);
  }

  #tidy(lane: Lane, writing: Promise<void>): void {
    const readAgain = (error: unknown): never => {
      lane.marks.readAgainAt(this.#options.tables.time.nowMs() + retryMs);
      throw error;
    };
    this.#track(lane.group, writing.catch(unlessFull).catch(readAgain));
  }

  #track(group: LaneGroup, writing: Promise<void>): void {
    const tracked = writing.catch(this.#options.report).finally(() => {
      this.#writes.delete(tracked);
      this.#reviewGroup(group);
    });
    this.#writes.add(tracked);
  }

  #find(name: string): Lane | undefined {
    return this.#groups.get(groupPrefixOf(name))?.lanes.find((lane) => lane.name === name);
  }

  #create(name: string): Lane {
    const group = this.#groupOf(name);
    const lane = new Lane(this.#context, name, group);
    group.lanes = [...group.lanes, lane].toSorted((a, b) => b.priority - a.priority);
    return lane;
  }

  #groupOf(lane: string): LaneGroup {
    return this.#groups.getOrInsertComputed(
      groupPrefixOf(lane),
      (prefix) => new Group<Lane>(this.#context, prefix, placementOf(lane).group),
    );
  }

  #bandOf({ priority }: Lane): Band {
    let band = this.bands.find((other) => other.priority === priority);
    if (band === undefined) {
      band = new Band(priority, this.#context.timing);
      this.bands.push(band);
      this.bands.sort((a, b) => b.priority - a.priority);
    }
    return band;
  }

  #monotonicMs(): number {
    return this.#options.tables.ports.clock.monotonicMs();
  }
}

function groupPrefixOf(lane: string): string {
  return lane.startsWith(':') ? lane : lane.slice(0, lane.indexOf(':') + 1);
}
