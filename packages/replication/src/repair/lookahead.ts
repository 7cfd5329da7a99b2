/**
 * Decides how many pieces one kind of background work may have begun. `LinkWindows` then decides when each of them crosses its link.
 *
 * On a local network a few pieces keep both ends busy. On a long link they only wait, so further pieces may begin, up to the bytes that
 * `longLinkBytesPerSecond` carries in one round trip. They begin at that rate.
 */
import { type DelayTimers, sleep } from '@kv/arguments';

import {
  forecastKeptMs,
  longLinkBytesPerSecond,
  longLinkMsMax,
  pieceOverheadBytes,
  scanPageBytesMax,
} from '../limits.js';
import type { Clock, Health } from '../ports.js';

/** The bytes of a piece of work, or its kind if only the reply tells them. */
export type PieceSize = number | 'page' | 'promises' | 'comparison' | 'records';

/** The place of one piece in the lookahead. */
export interface Reservation {
  readonly size: PieceSize;
  readonly bytes: number;
}

interface Replies {
  readonly count: number;
  readonly bytes: number;
  readonly latestAtMs: number;
}

/** A piece of which nothing is known fills even the largest lookahead. */
const unknownBytes = (longLinkBytesPerSecond * longLinkMsMax) / 1_000;

/**
 * Returns the round trip that background work allows for, which is 0 on a local network. It does not wait until a distance is
 * confirmed, because a rebuild begins right after a start, and the link's window limits what a wrong guess can cost.
 */
export function longLinkMs(health: Pick<Health, 'longestRoundTripMs' | 'likelyLongestMs'>): number {
  return Math.min(health.likelyLongestMs ?? health.longestRoundTripMs ?? 0, longLinkMsMax);
}

export class Lookahead {
  readonly #roundTripMs: () => number;
  readonly #ports: { readonly clock: Clock; readonly timers: DelayTimers };
  readonly #repliesByKind = new Map<PieceSize, Replies>();
  #reservedBytes = 0;
  #freeAtMs = -Infinity;

  constructor(roundTripMs: () => number, ports: { readonly clock: Clock; readonly timers: DelayTimers }) {
    this.#roundTripMs = roundTripMs;
    this.#ports = ports;
  }

  hasRoomFor(size: PieceSize): boolean {
    const bytesMax = (longLinkBytesPerSecond * this.#roundTripMs()) / 1_000;
    return this.#reservedBytes + this.#bytesOf(size) <= bytesMax;
  }

  /** Counts a piece as in flight. The few that go without room count too. */
  reserve(size: PieceSize): Reservation {
    const bytes = this.#bytesOf(size);
    this.#reservedBytes += bytes;
    return { size, bytes };
  }

  /** Resolves when a further piece may begin. */
  async spaced({ bytes }: Pick<Reservation, 'bytes'>): Promise<void> {
    const { clock, timers } = this.#ports;
    const nowMs = clock.monotonicMs();
    const delayMs = this.#freeAtMs - nowMs;
    this.#freeAtMs = Math.max(nowMs, this.#freeAtMs) + (bytes * 1_000) / longLinkBytesPerSecond;
    if (delayMs > 0) await sleep(timers, delayMs);
  }

  release({ bytes }: Reservation): void {
    this.#reservedBytes -= bytes;
  }

  /** Notes the size of a reply. A refusal must not be noted, because it says nothing about the size of the next reply. */
  observe(size: PieceSize, replyBytes: number): void {
    if (typeof size === 'number') return;
    const before = this.#recentReplies(size);
    this.#repliesByKind.set(size, {
      count: (before?.count ?? 0) + 1,
      bytes: (before?.bytes ?? 0) + replyBytes,
      latestAtMs: this.#ports.clock.monotonicMs(),
    });
  }

  /** Returns the likely bytes of a piece. */
  forecast(size: PieceSize): number {
    return this.#bytesOf(size, 0);
  }

  /**
   * Keys are dealt to partitions by their hash, so the mean of the replies so far foretells the next. Without the margin on their sum,
   * a few empty partitions would let hundreds of requests go at once.
   */
  #bytesOf(size: PieceSize, marginBytes = scanPageBytesMax): number {
    if (typeof size === 'number') return size + pieceOverheadBytes;
    const replies = this.#recentReplies(size);
    if (replies === undefined) return unknownBytes;
    return Math.ceil((replies.bytes + marginBytes) / replies.count) + pieceOverheadBytes;
  }

  #recentReplies(kind: PieceSize): Replies | undefined {
    const replies = this.#repliesByKind.get(kind);
    const ageMs = this.#ports.clock.monotonicMs() - (replies?.latestAtMs ?? -Infinity);
    return ageMs < forecastKeptMs ? replies : undefined;
  }
}
