import type { LogPosition } from '../record/log-position.js';
import { tombstoneFlag } from '../record/record-layout.js';
import { fetchedAhead } from './index/fetch-ahead.js';
import { expiryAt, flagsAt, isPromiseAt, keyHashWord, lengthAt } from './records/record-words.js';
import { locationOf, type Segment } from './records/segment.js';
import { segmentBytesMin } from './records/segment-space.js';
import type { SegmentedMemory } from './segmented-memory.js';

export interface CleanerOptions {
  /** This much dead memory is left alone, however little is live. Default 0. */
  readonly deadBytesMin?: number | undefined;
}

export interface CleaningLimits {
  /** Records after this position stay where they are, because the log has not written them yet. */
  readonly durableUpTo: LogPosition;
  /** The time in Unix milliseconds, by which a store that is the only copy drops expired records. */
  readonly nowMs: number;
  /** The number of bytes to examine. The default takes a millisecond or two. */
  readonly bytesMax?: number | undefined;
  /** Cleans even if little is gained. Default false. */
  readonly eager?: boolean | undefined;
}

/**
 * Reclaims the memory of superseded records.
 *
 * It cleans the segment with the greatest (1 - u) · age / (1 + u), u being the share of it that lives. The
 * cost is what must be moved, the gain what comes free, and the age says how long it will stay so: records
 * that were not overwritten for long will not be soon, so it pays to clean old segments while much of them
 * lives, and to leave young ones to empty themselves (Rosenblum and Ousterhout, 1992). One in which nothing
 * lives costs nothing.
 */
export class Cleaner {
  readonly #memory: SegmentedMemory;
  #victim: Segment | undefined;
  /** The victim is cleaned up to this offset. */
  #offset = 0;
  readonly #live = new Int32Array(fetchedAhead);
  readonly #deadBytesMin: number;

  constructor(memory: SegmentedMemory, { deadBytesMin = 0 }: CleanerOptions = {}) {
    this.#memory = memory;
    this.#deadBytesMin = deadBytesMin;
  }

  /** Is true if too much of the memory is dead. */
  get due(): boolean {
    const { space, liveBytes } = this.#memory;
    if (this.#victim !== undefined) return true;
    const deadBytes = space.usedBytes - space.reservedBytes - liveBytes;
    return deadBytes > Math.max(liveBytes * deadPerLiveBytes + slackBytes, this.#deadBytesMin);
  }

  /** Is true if cleaning has fallen behind, because a writer does not yield to the event loop. */
  get overdue(): boolean {
    const { space, liveBytes } = this.#memory;
    const deadBytes = space.usedBytes - liveBytes;
    return deadBytes > Math.max(liveBytes * deadPerLiveBytesOverdue + slackBytes, this.#deadBytesMin * 1.25);
  }

  /** Does one slice of cleaning. Returns false if nothing could be done. */
  clean({ durableUpTo, nowMs, bytesMax = sliceBytes, eager = false }: CleaningLimits): boolean {
    let left = bytesMax;
    let done = false;
    while (left > 0 && (eager || this.due)) {
      const victim = (this.#victim ??= this.#choose(durableUpTo));
      if (victim === undefined) return done;
      done = true;
      left -= this.#cleanOf(victim, left, nowMs);
    }
    return done;
  }

  #choose(durableUpTo: LogPosition): Segment | undefined {
    const { segments, sealed } = this.#memory.space;
    let best: Segment | undefined;
    let bestGain = 0;
    for (const segment of segments) {
      if (segment?.state !== 'sealed' || segment.lastPosition > durableUpTo) continue;
      if (segment.liveBytes === 0) {
        best = segment;
        break;
      }
      const lives = segment.liveBytes / segment.usedBytes;
      const gain = ((1 - lives) * (sealed - segment.sealedAs + 1)) / (1 + lives);
      if (gain <= bestGain) continue;
      best = segment;
      bestGain = gain;
    }
    this.#offset = 0;
    return best;
  }

  /** @returns the number of bytes examined */
  #cleanOf(victim: Segment, bytesMax: number, nowMs: number): number {
    const { ahead } = this.#memory;
    const start = this.#offset;
    const end = victim.usedBytes;
    const live = this.#live;
    let offset = start;
    while (offset < end && offset - start < bytesMax && victim.liveBytes > 0) {
      let count = 0;
      // Check the bound for each record, because a whole group of long records would be too
      // much for one slice.
      while (offset < end && offset - start < bytesMax && count < fetchedAhead) {
        const next = victim.next(offset);
        if (next > 0 && !victim.isDead(offset)) {
          live[count] = offset;
          count += 1;
          ahead.slot(victim.words[(offset >>> 2) + keyHashWord]!);
        }
        offset = Math.abs(next);
      }
      for (let at = 0; at < count; at += 1) this.#moveIfLive(victim, live[at]!, nowMs);
    }
    this.#offset = offset;
    if (offset >= end || victim.liveBytes === 0) {
      this.#memory.space.drop(victim);
      this.#victim = undefined;
    }
    return Math.max(1, offset - start);
  }

  #moveIfLive(victim: Segment, offset: number, nowMs: number): void {
    const { words } = victim;
    const record = offset >>> 2;
    const location = locationOf(victim, offset);
    if (!this.#memory.retainTombstones && isGone(words, record, nowMs)) {
      this.#memory.forget(location);
      return;
    }
    const length = lengthAt(words, record);
    const to = this.#memory.space.roomForMoved(length);
    const at = to.usedBytes;
    // If the index no longer points at the record, the next copy overwrites this one.
    copyWords(words, record, to.words, at >>> 2, length);
    const index = isPromiseAt(words, record) ? this.#memory.promises : this.#memory.index;
    if (!index.move(words[record + keyHashWord]!, location, locationOf(to, at))) return;
    this.#memory.space.receive(to, length);
    to.noteExpiry(at);
    victim.markDead(offset);
    victim.liveBytes -= length;
    to.liveBytes += length;
    if (index === this.#memory.index) this.#memory.observers.tellMoved(location, locationOf(to, at));
  }
}

function isGone(words: Int32Array, record: number, nowMs: number): boolean {
  if ((flagsAt(words, record) & tombstoneFlag) !== 0) return true;
  const expiresAtMs = expiryAt(words, record);
  return expiresAtMs !== 0 && expiresAtMs <= nowMs;
}

function copyWords(from: Int32Array, start: number, to: Int32Array, at: number, bytes: number): void {
  const count = bytes >>> 2;
  if (count > copyByLoopWordsMax) {
    to.set(from.subarray(start, start + count), at);
    return;
  }
  for (let word = 0; word < count; word += 1) to[at + word] = from[start + word]!;
}

/**
 * Cleaning begins above this ratio. The lower it is, the more records are moved for each random overwrite:
 * about one at 0.37. With the writes during cleaning and the open segments, the ratio stays within 0.4.
 */
const deadPerLiveBytes = 0.37;

const deadPerLiveBytesOverdue = 0.39;

/** The first two segments are not worth cleaning. */
const slackBytes = 2 * segmentBytesMin;

const sliceBytes = 512 * 1024;

const copyByLoopWordsMax = 128;
