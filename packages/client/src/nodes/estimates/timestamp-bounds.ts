/**
 * Computes the bounds between which the version of a write has to lie (protocol rule *Bounds*). The danger is an attempt that was given
 * up but is still in flight. If it got a later timestamp than this client's next write, it would bring the old value back. So
 * each attempt names an upper bound, and later writes of that key lie above the upper bounds of all attempts with an unknown
 * outcome. The window is narrow, because servers refuse timestamps far ahead of their clocks.
 */
import { KvError } from '@kv/errors';
import { isTimestamp, maxDriftMsDefault, physicalMs, plusMs, type Timestamp } from '@kv/hlc';
import type { Version } from '@kv/proto';
import { nameOf } from '@kv/watch';

import { boundKeptMs, clockKeptMs, fastestClockShareMax } from '../../limits/retries.js';
import { expiryClockMsMax, reservedKeptMs, reservedVersionsMax } from '../../limits/routing.js';
import type { NodeClock } from './node-clock.js';

/** All times in milliseconds are by the monotonic clock. */
export class TimestampBounds {
  /** The clock of the node that reported its time last. */
  #latestClock: NodeClock | undefined;
  /** How far the fastest clock of a node is ahead of the monotonic clock. That node reported its time at `#fastestToldAtMs`. */
  #fastestOffsetMs = -Infinity;
  #fastestToldAtMs = -Infinity;
  /** The slowest clock is at most this far ahead of the monotonic clock. */
  #slowestOffsetMs = Infinity;
  #slowestToldAtMs = -Infinity;
  /** The highest version of a write of this client. It may come from a node that the client never hears from. */
  #highestWritten = 0;
  /**
   * The upper bounds of attempts that were given up, by key. The oldest come first, since a changed entry moves to the end. So
   * old entries are cheap to drop, and the map holds only the keys of the last seconds.
   */
  readonly #abandoned = new Map<string, Timestamp>();
  /**
   * No reserved version up to this timestamp is used. It is the highest upper bound that was dropped, or the version of a write at ONE.
   */
  #reservedFloor = 0;
  /** The reserved versions, in ascending order. */
  readonly #reserved: { readonly version: Version; readonly untilMs: number }[] = [];

  /** The number of keys that have an abandoned attempt on record. */
  get size(): number {
    return this.#abandoned.size;
  }

  /** Records the time that the node with this clock has reported. */
  observe(clock: NodeClock, serverTime: number, nowMs: number, askedAtMs = nowMs): void {
    if (!(serverTime > 0 && isTimestamp(serverTime))) return;
    if (!clock.observe(serverTime, nowMs, askedAtMs)) return;
    this.#latestClock = clock;
    // The node has read its clock at some time between the question and the answer.
    const serverMs = serverTime / timestampsPerMs;
    if (serverMs - nowMs >= this.#fastestOffsetMs || nowMs - this.#fastestToldAtMs >= clockKeptMs) {
      this.#fastestOffsetMs = serverMs - nowMs;
      this.#fastestToldAtMs = nowMs;
    }
    if (serverMs - askedAtMs <= this.#slowestOffsetMs || nowMs - this.#slowestToldAtMs >= clockKeptMs) {
      this.#slowestOffsetMs = serverMs - askedAtMs;
      this.#slowestToldAtMs = nowMs;
    }
  }

  /**
   * Estimates the time of the node with this clock, or else of the node that reported its time last.
   *
   * @throws KvError with `not-applied` if no node has reported its time yet
   */
  serverTime(nowMs: number, clock?: NodeClock): Timestamp {
    const known = clock?.isKnown === true ? clock : this.#latestClock;
    if (known !== undefined) return known.timeAt(nowMs);
    throw new KvError(
      'unavailable',
      'no node is ready for requests yet; `kv status` shows what they wait for',
      {
        outcome: 'not-applied',
      },
    );
  }

  /** Whether this machine's wall clock shows the servers' time, closely enough to set an expiry. */
  agreesWith(wallMs: number, nowMs: number): boolean {
    if (this.#latestClock === undefined) return false;
    return Math.abs(wallMs - physicalMs(this.serverTime(nowMs))) <= expiryClockMsMax;
  }

  /** Returns the timestamp that the key's next version has to exceed, or 0 if there is no bound. */
  lower(key: Uint8Array, nowMs: number): number {
    if (this.#abandoned.size === 0) return 0;
    this.#forgetPast(this.serverTime(nowMs));
    return this.#abandoned.get(nameOf(key)) ?? 0;
  }

  /**
   * Estimates a timestamp above every version that has been issued so far. An update lies above it, so that a fence can tell the update
   * from earlier writes (protocol rule *Fences*). A wrong estimate only makes an outcome `unknown` that could have been known.
   *
   * @param range The update has room from `nodeTime` to `upper`, and `known` is the version in its condition or 0.
   */
  present(
    { nodeTime, upper, known }: Readonly<Record<'nodeTime' | 'upper' | 'known', number>>,
    nowMs: number,
  ): number {
    const fastestMs = Math.floor(this.#fastestOffsetMs + nowMs) + 1;
    const estimate = Math.max(fastestMs * timestampsPerMs, this.#highestWritten, known);
    // A clock that is far ahead must leave the update room below its upper bound.
    return Math.min(estimate, nodeTime + Math.floor((upper - nodeTime) * fastestClockShareMax));
  }

  /** Returns how far the fastest clock is ahead of a node's time, up to the gap that clocks may have. */
  gapToFastestMs(nodeTime: Timestamp, nowMs: number): number {
    const gapMs = Math.floor(this.#fastestOffsetMs + nowMs - nodeTime / timestampsPerMs);
    return Math.max(0, Math.min(maxDriftMsDefault, gapMs));
  }

  /** Returns how far a node's time is ahead of the slowest clock, up to the gap that clocks may have. */
  gapToSlowestMs(nodeTime: Timestamp, nowMs: number): number {
    const gapMs = Math.floor(nodeTime / timestampsPerMs - this.#slowestOffsetMs - nowMs);
    return Math.max(0, Math.min(maxDriftMsDefault, gapMs));
  }

  /** Records that an attempt with this upper bound has an unknown outcome. */
  abandon(key: Uint8Array, upper: number, nowMs: number): void {
    this.#forgetPast(this.serverTime(nowMs));
    const name = nameOf(key);
    const earlier = this.#abandoned.get(name) ?? 0;
    this.#abandoned.delete(name);
    this.#abandoned.set(name, Math.max(earlier, upper) as Timestamp);
  }

  /**
   * Records that a quorum acknowledged a write of the key with this timestamp. Later writes will find that version and lie above
   * it.
   */
  acknowledge(key: Uint8Array, timestamp: number): void {
    if (timestamp > this.#highestWritten) this.#highestWritten = timestamp;
    if (this.#abandoned.size === 0) return;
    const name = nameOf(key);
    // A write that ran concurrently with the abandoned attempt may be acknowledged below its bound, and then protects nothing.
    if (timestamp > (this.#abandoned.get(name) ?? 0)) this.#abandoned.delete(name);
  }

  /**
   * Keeps a version that a node has reserved, for one later write (rules *Two-owner writes* and *Fast path*). Its age counts from the
   * request, because the answer may have waited while this process was busy.
   */
  reserve(version: Version | undefined, askedAtMs: number): void {
    if (version === undefined || !isTimestamp(version.timestamp)) return;
    const reserved = this.#reserved;
    let place = reserved.length;
    while (place > 0 && reserved[place - 1]!.version.timestamp > version.timestamp) place -= 1;
    reserved.splice(place, 0, { version, untilMs: askedAtMs + reservedKeptMs });
    if (reserved.length > reservedVersionsMax) reserved.shift();
  }

  /** Makes later writes use no reserved version up to this timestamp. */
  dropReservedUpTo(timestamp: number): void {
    this.#reservedFloor = Math.max(this.#reservedFloor, timestamp);
  }

  /** Returns whether the highest reserved version is still good for a key without a lower bound. */
  hasReserved(nowMs: number): boolean {
    const highest = this.#reserved.at(-1);
    return (
      highest !== undefined && nowMs < highest.untilMs && highest.version.timestamp > this.#reservedFloor
    );
  }

  /**
   * Takes the highest reserved version, which is the least likely to be below another client's recent write. Returns `undefined`
   * if none lies above the key's lower bound.
   */
  takeReserved(key: Uint8Array, nowMs: number): Version | undefined {
    const above = Math.max(this.lower(key, nowMs), this.#reservedFloor);
    for (;;) {
      const greatest = this.#reserved.at(-1);
      if (greatest === undefined || greatest.version.timestamp <= above) return undefined;
      this.#reserved.pop();
      if (nowMs < greatest.untilMs) return greatest.version;
    }
  }

  #forgetPast(now: Timestamp): void {
    for (const [name, upper] of this.#abandoned) {
      if (plusMs(upper, boundKeptMs) >= now) return;
      this.#abandoned.delete(name);
      // Every server's clock has passed this bound, but a version that was reserved earlier may lie below it.
      this.dropReservedUpTo(upper);
    }
  }
}

/**
 * Returns how long it takes until the upper bound, which moves with time, is 1 ms above the lower. Returns 0 if it is already.
 */
export function roomInMs(lower: number, upper: number): number {
  return Math.max(0, Math.ceil((lower - upper) / timestampsPerMs) + 1);
}

const timestampsPerMs = 4_096;
