/**
 * The lanes of one priority that want a turn. Workers that meet in a lane waste claims, so each prefers its _own_ lanes, for which
 * rendezvous hashing ranks it first. It takes another lane if it has nothing else to do, or if that lane is overdue.
 */
import type { Lane } from './lane.js';
import type { Timing } from './timing.js';

/** A lane's distance is 0 if it is own, and grows by one whenever the number of workers before this one doubles. */
export type Standing = number | 'joined';

/** A lane is overdue once it has waited this many times as long as the own lanes, plus the patience. */
const overdueFactor = 2;

/** Each further step of distance multiplies that time. So all workers together visit a lane about twice in that time. */
const distanceFactor = 4;

export class Band {
  readonly priority: number;
  /** The lanes whose turn has come, and that are being read. */
  readonly reading = new Set<Lane>();
  readonly #timing: Timing;
  /** The lanes that have been read for their turn. They keep it, even if the rate makes them wait until their jobs are stale. */
  readonly #granted = new Set<Lane>();
  /** Each wait list has its lanes in the order of their arrival. */
  readonly #own = new Set<Lane>();
  readonly #others = new Map<Standing, Set<Lane>>();

  constructor(priority: number, timing: Timing) {
    this.priority = priority;
    this.#timing = timing;
  }

  /** Puts the lane at the end of its wait list, unless it waits there already, or has been granted its turn. */
  enqueue(lane: Lane, standing: Standing, atMs: number): void {
    if (this.isGranted(lane)) return;
    const waitList = standing === 0 ? this.#own : this.#others.getOrInsertComputed(standing, () => new Set());
    if (lane.waitList === waitList) return;
    moveTo(lane, waitList);
    lane.sinceMs = atMs;
  }

  grant(lane: Lane): void {
    moveTo(lane, this.#granted);
  }

  isGranted(lane: Lane): boolean {
    return lane.waitList === this.#granted;
  }

  /**
   * Returns the lane whose turn it is, or `undefined` if that is the turn of the plain jobs, or of nobody.
   * A worker that gets the starts of the others under a rate also serves their lanes, whatever their distance.
   */
  next(atMs: number, plainSinceMs: number, crowdsOutOthers: boolean): Lane | undefined {
    if (this.#granted.size > 0) return headOf(this.#granted);
    const own = headOf(this.#own);
    const ownWaitMs = atMs - Math.min(own?.sinceMs ?? atMs, plainSinceMs);
    let best = own !== undefined && own.sinceMs <= plainSinceMs ? own : undefined;
    let bestMs = atMs;
    for (const [standing, waitList] of this.#others) {
      const lane = headOf(waitList);
      if (lane === undefined) continue;
      const waitMs = crowdsOutOthers
        ? this.#timing.patienceMs + ownWaitMs
        : this.#patienceMs(standing, ownWaitMs);
      if (lane.sinceMs + waitMs < bestMs) [best, bestMs] = [lane, lane.sinceMs + waitMs];
    }
    return best;
  }

  /** Returns the lane with which an idle worker should help, or the monotonic time at which there may be one. */
  nextToJoin(atMs: number): Lane | number {
    let best: Lane | undefined;
    let [bestMs, wakeMs] = [Infinity, Infinity];
    for (const [standing, waitList] of this.#others) {
      const lane = headOf(waitList);
      if (lane === undefined) continue;
      const readyMs = lane.sinceMs + (standing === 'joined' ? 0 : standing * this.#timing.headStartMs);
      const overdueMs = lane.sinceMs + this.#patienceMs(standing, 0);
      if (readyMs > atMs) wakeMs = Math.min(wakeMs, readyMs);
      else if (overdueMs < bestMs) [best, bestMs] = [lane, overdueMs];
    }
    return best ?? wakeMs;
  }

  /** Returns the lanes that this worker still leaves to others. */
  *leftToOthers(): Generator<Lane> {
    for (const waitList of this.#others.values()) yield* waitList;
  }

  #patienceMs(standing: Standing, ownWaitMs: number): number {
    const distance = standing === 'joined' ? 1 : standing;
    return (this.#timing.patienceMs + overdueFactor * ownWaitMs) * distanceFactor ** (distance - 1);
  }
}

/** Takes a lane out of its wait list, and puts it into another one if that is given. */
export function moveTo(lane: Lane, waitList: Set<Lane> | undefined): void {
  lane.waitList?.delete(lane);
  lane.waitList = waitList?.add(lane);
}

function headOf(waitList: ReadonlySet<Lane>): Lane | undefined {
  return waitList.size === 0 ? undefined : waitList.values().next().value;
}
