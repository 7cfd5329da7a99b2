/**
 * Between which timestamps the version of a write has to lie (protocol rule 11). The danger is an attempt that was given up
 * and is still under way: stamped later than a write that this client did afterwards, it would bring the old value back. So
 * each attempt names an upper bound, and whatever follows on that key lies above the upper bounds of all attempts of which the
 * outcome is unknown. Servers refuse timestamps far ahead of their clocks, hence the narrow window.
 */
import { KvError } from '@kv/errors';
import { isTimestamp, physicalMs, plusMs, type Timestamp } from '@kv/hlc';
import type { Version } from '@kv/proto';
import { nameOf } from '@kv/watch';

import {
  boundKeptMs,
  expiryClockMsMax,
  fastestClockKeptMs,
  fastestClockShareMax,
  reservedKeptMs,
  reservedVersionsMax,
  timestampWindowMs,
} from '../limits.js';

/** All times in milliseconds are by the monotonic clock. */
export class TimestampBounds {
  /** The last time that a server told, and when. */
  #serverTime: Timestamp | undefined;
  #toldAtMs = 0;
  /** How far the fastest clock of a node is ahead of the monotonic clock, and when that node told its time. */
  #fastestOffsetMs = -Infinity;
  #fastestToldAtMs = -Infinity;
  /** The highest version of a write of this client. It may come from a node that the client never hears from. */
  #highestWritten = 0;
  /**
   * Upper bounds of attempts that were given up, by key. Oldest first, since an entry that changes moves to the end: so the map
   * holds no more than the keys of the last seconds.
   */
  readonly #abandoned = new Map<string, Timestamp>();
  /** The greatest that every server's clock has passed; a version that was reserved before may not have. */
  #forgotten = 0;
  /** Ascending. */
  readonly #reserved: { readonly version: Version; readonly untilMs: number }[] = [];

  /** Of how many keys something is kept. */
  get size(): number {
    return this.#abandoned.size;
  }

  /** The last one told, not the greatest: after a change to a node whose clock is behind, bounds would be too far ahead of it. */
  observe(serverTime: number, nowMs: number): void {
    if (!(serverTime > 0 && isTimestamp(serverTime))) return;
    this.#serverTime = serverTime;
    this.#toldAtMs = nowMs;
    const offsetMs = serverTime / timestampsPerMs - nowMs;
    if (offsetMs < this.#fastestOffsetMs && nowMs - this.#fastestToldAtMs < fastestClockKeptMs) return;
    this.#fastestOffsetMs = offsetMs;
    this.#fastestToldAtMs = nowMs;
  }

  /** What time servers have: never ahead of the one that told it. @throws KvError, not applied, if none has */
  serverTime(nowMs: number): Timestamp {
    if (this.#serverTime !== undefined) {
      return plusMs(this.#serverTime, Math.max(0, Math.floor(nowMs - this.#toldAtMs)));
    }
    throw new KvError('unavailable', 'no node serves yet; `kv status` shows what they wait for', {
      outcome: 'not-applied',
    });
  }

  /** Whether this machine's wall clock shows the servers' time, closely enough to set an expiry. */
  agreesWith(wallMs: number, nowMs: number): boolean {
    if (this.#serverTime === undefined) return false;
    return Math.abs(wallMs - physicalMs(this.serverTime(nowMs))) <= expiryClockMsMax;
  }

  /** What the next version of this key has to be above; 0 = no bound. */
  lower(key: Uint8Array, nowMs: number): number {
    if (this.#abandoned.size === 0) return 0;
    this.#forgetPast(this.serverTime(nowMs));
    return this.#abandoned.get(nameOf(key)) ?? 0;
  }

  /**
   * Estimates a timestamp above every version that has been issued so far. An update lies above it, so that a fence can tell the update
   * from earlier writes (protocol rule 58). A wrong estimate only makes an outcome `unknown` that could have been known.
   *
   * @param range `upper` is the update's upper bound, and `known` is the version in its condition or 0
   */
  present({ upper, known }: { readonly upper: number; readonly known: number }, nowMs: number): number {
    const fastestMs = Math.floor(this.#fastestOffsetMs + nowMs) + 1;
    const estimate = Math.max(fastestMs * timestampsPerMs, this.#highestWritten, known);
    // A clock that is far ahead must leave the update room below its upper bound.
    const serverTime = this.serverTime(nowMs);
    return Math.min(estimate, serverTime + Math.floor((upper - serverTime) * fastestClockShareMax));
  }

  /** Of an attempt that leaves now. */
  upper(leftMs: number, nowMs: number): Timestamp {
    return plusMs(this.serverTime(nowMs), Math.max(1, Math.min(timestampWindowMs, Math.floor(leftMs))));
  }

  /** It is not known what became of an attempt with this upper bound. */
  abandon(key: Uint8Array, upper: number, nowMs: number): void {
    this.#forgetPast(this.serverTime(nowMs));
    const name = nameOf(key);
    const earlier = this.#abandoned.get(name) ?? 0;
    this.#abandoned.delete(name);
    this.#abandoned.set(name, Math.max(earlier, upper) as Timestamp);
  }

  /** A quorum acknowledged a write of the key as this version: later writes meet it. */
  acknowledge(key: Uint8Array, timestamp: number): void {
    if (timestamp > this.#highestWritten) this.#highestWritten = timestamp;
    if (this.#abandoned.size === 0) return;
    const name = nameOf(key);
    // A write that ran beside the abandoned attempt may be acknowledged below its bound, and protects nothing.
    if (timestamp > (this.#abandoned.get(name) ?? 0)) this.#abandoned.delete(name);
  }

  /** A version that a node reserved, for one write that two owners are given (rule 25). */
  reserve(version: Version | undefined, nowMs: number): void {
    if (version === undefined || !isTimestamp(version.timestamp)) return;
    const reserved = this.#reserved;
    let place = reserved.length;
    while (place > 0 && reserved[place - 1]!.version.timestamp > version.timestamp) place -= 1;
    reserved.splice(place, 0, { version, untilMs: nowMs + reservedKeptMs });
    if (reserved.length > reservedVersionsMax) reserved.shift();
  }

  /** The greatest: it is the least likely to be below what somebody else wrote meanwhile. Undefined: none lies above the bounds. */
  takeReserved(key: Uint8Array, nowMs: number): Version | undefined {
    const above = Math.max(this.lower(key, nowMs), this.#forgotten);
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
      this.#forgotten = Math.max(this.#forgotten, upper);
    }
  }
}

/** After how long there is a millisecond between the two, as the upper bound moves with time; 0: there is now. */
export function roomInMs(lower: number, upper: number): number {
  return Math.max(0, Math.ceil((lower - upper) / timestampsPerMs) + 1);
}

const timestampsPerMs = 4_096;
