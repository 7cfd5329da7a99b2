/**
 * Keeps the rate of one group across all workers. One key lists the recent starts, and a worker adds to it with a conditional write
 * after it has claimed a job. That gives it _permits_, each for one start within a short span. A start counts from the end of its span.
 *
 * Unlike the instants of `Pacer`, a permit is taken only by a job that has its place. So a busy worker wastes none, and a group that
 * has used up its rate costs nothing until its oldest start has left the window.
 */
import { compareVersions, type Version } from '@kv/hlc';

import type { Rate } from '../../options.js';
import type { Starts } from '../../stored/layout.js';
import { type Entry, unlessFull } from '../../stored/tables.js';
import type { LaneContext } from './context.js';

/** A permit's span is this share of the period, and at least `minMs`. It also outlasts this many writes. */
const span = { share: 1 / 25, minMs: 2, writes: 1.5 };

/** A start counts for this share of the period longer, because the nodes' clocks differ. */
const slackShare = 1 / 100;

/** Reading a lane, claiming a job and taking a permit last about this many writes. */
const writesBeforeStart = 4;

/** A claimed job waits for this long at most, which is less than a third of the shortest lease. */
const waitMsMax = 600;

/** All workers together take at most this share of the rate ahead, for jobs that they have not claimed yet. A deploy loses those permits. */
const aheadShare = 1 / 20;

/** Only a wrong clock can have stored a start that lies further ahead than the period and this time. */
const wrongClockMs = 5_000;

/** `endMs` names the item that counts the permits. This worker's estimate of the time may lag, so it uses them only until `startByMs`. */
const noPermits = { fromMs: 0, startByMs: 0, endMs: 0, left: 0, used: 0 };

export class RateWindow {
  /** How many jobs have been chosen, and have neither started nor been given up. */
  claims = 0;
  /** Whether the watch has reported the key, and will report its end. */
  isWatched = false;
  readonly #context: LaneContext;
  readonly #key: string;
  #starts: readonly Starts[] = [];
  #version: Version | undefined;
  #permits = { ...noPermits };
  #reserving: Promise<unknown> | undefined;

  constructor(context: LaneContext, key: string) {
    this.#context = context;
    this.#key = key;
  }

  /** Takes a change that the watch has reported, which may be older than this worker's last write. */
  notice(entry: Entry<readonly Starts[]> | undefined): void {
    this.isWatched = entry !== undefined;
    if (entry === undefined || (this.#version && compareVersions(entry.version, this.#version) <= 0)) return;
    [this.#starts, this.#version] = [entry.value, entry.version];
  }

  /** Returns the store's time from which a job may be claimed, if so many other jobs come first. */
  opensAtMs(rate: Rate, jobsAhead: number): number {
    // A short period has no time to lose, so its jobs are claimed early.
    const leadMs = writesBeforeStart * this.#context.timing.writeMs - rate.perMs * span.share;
    const roomMs = roomAtMs(this.#counted(rate), rate, this.claims + jobsAhead + 1);
    return roomMs - Math.min(Math.max(leadMs, 0), waitMsMax / 2);
  }

  /** Waits for a permit, and uses it up. Returns the time by which the job must start, or 0 if it must go back. */
  async take(rate: Rate, endClaim: () => void): Promise<number> {
    const { tables, pauses, report } = this.#context;
    const giveUpMs = tables.ports.clock.monotonicMs() + waitMsMax;
    while (!pauses.isStopped() && tables.ports.clock.monotonicMs() < giveUpMs) {
      const permits = this.#permits;
      const nowMs = tables.time.nowMs();
      if (permits.left === 0 || nowMs > permits.startByMs) {
        this.#reserving ??= this.#reserve(rate)
          .catch(report)
          .finally(() => (this.#reserving = undefined));
        if ((await this.#reserving) !== true) break;
      } else if (nowMs < permits.fromMs) await pauses.sleep(Math.min(permits.fromMs - nowMs, waitMsMax));
      else {
        permits.left -= 1;
        permits.used += 1;
        endClaim();
        return permits.startByMs;
      }
    }
    return 0;
  }

  /** Tries once to get permits. Returns `false` if the group has used up its rate. */
  async #reserve(rate: Rate): Promise<boolean> {
    const { tables, timing, roster } = this.#context;
    const nowMs = tables.time.nowMs();
    const starts = this.#counted(rate);
    const fromMs = Math.max(roomAtMs(starts, rate, 1), nowMs);
    if (fromMs - nowMs > Math.min(writesBeforeStart * timing.writeMs, waitMsMax / 2)) return false;
    const old = this.#permits;
    const ahead =
      nowMs <= old.startByMs ? Math.min(old.used, Math.floor((rate.max * aheadShare) / roster.size)) : 0;
    const taken = starts.reduce(
      (sum, [endMs, count]) => sum + (leavesAtMs(endMs, rate) > fromMs ? count : 0),
      0,
    );
    const left = Math.min(Math.max(this.claims, 1) + ahead, rate.max - taken);
    const spanMs = Math.max(rate.perMs * span.share, span.minMs);
    const neededMs = (share: number) =>
      timing.lagMs + Math.max(fromMs + share * spanMs, nowMs + span.writes * timing.writeMs);
    // Permits that end at about the same time share an item, which keeps the list short.
    const lastMs = starts.at(-1)?.[0] ?? 0;
    const shared = lastMs >= neededMs(1 / 2) ? starts.pop() : undefined;
    const endMs = shared?.[0] ?? Math.ceil(Math.max(neededMs(1), lastMs + 1));
    // The write gives the unused permits back, which must not happen twice if its outcome is unknown.
    this.#permits = { ...noPermits };
    const isStored = await this.#store(
      [...starts, [endMs, left + (shared?.[1] ?? 0)]],
      leavesAtMs(endMs, rate) - nowMs,
    );
    this.#permits = isStored ? { fromMs, startByMs: endMs - timing.lagMs, endMs, left, used: 0 } : old;
    return true;
  }

  async #store(starts: readonly Starts[], keepMs: number): Promise<boolean> {
    const { tables, timing } = this.#context;
    const {
      time,
      ports: { clock },
    } = tables;
    const sentMs = clock.monotonicMs();
    const condition =
      this.#version === undefined ? { ifAbsent: true as const } : { ifVersion: this.#version };
    const options = { ...condition, ttlMs: Math.ceil(keepMs + timing.writeMs), ...tables.options.claim };
    const result = await tables.live.put(this.#key, starts, options).catch(unlessFull);
    const durationMs = clock.monotonicMs() - sentMs;
    timing.noteWrite(durationMs);
    if (result?.applied) timing.lagMs = time.learn(result.version, sentMs) + 1 + durationMs - time.nowMs();
    // A full store must drain, so each worker then keeps the rate by itself.
    if (result === undefined) this.#starts = starts;
    else if (result.applied) [this.#starts, this.#version] = [starts, result.version];
    else [this.#starts, this.#version] = [(result.current?.value ?? []) as Starts[], result.current?.version];
    return result?.applied !== false;
  }

  /** Returns the starts that count now. The permits that this worker has not used do not. */
  #counted(rate: Rate): Starts[] {
    const nowMs = this.#context.tables.time.nowMs();
    const { endMs: ownEndMs, left } = this.#permits;
    return this.#starts
      .filter(([endMs]) => leavesAtMs(endMs, rate) > nowMs && endMs < nowMs + rate.perMs + wrongClockMs)
      .map(([endMs, count]) => [endMs, endMs === ownEndMs ? count - left : count]);
  }
}

/** Returns the time from which the window has room for so many further starts. */
function roomAtMs(starts: readonly Starts[], rate: Rate, wanted: number): number {
  let room = rate.max - wanted;
  if (room < 0) return Infinity;
  for (const [endMs, count] of starts.toReversed()) if ((room -= count) < 0) return leavesAtMs(endMs, rate);
  return 0;
}

function leavesAtMs(endMs: number, { perMs }: Rate): number {
  return endMs + perMs * (1 + slackShare);
}
