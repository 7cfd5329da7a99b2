/**
 * All that the client knows about the bytes on their way to and from one node. It tells a slow line from a
 * silent node, so that no value travels twice (protocol rule *Slow lines*). All times are by the monotonic clock.
 *
 *     verdict             holds while                          decides
 *     isArriving          a message grows part by part         whether a get waits for it
 *     isHeldUp            that message has taken 5 ms          whether new operations prefer other owners
 *     wasHeldUpLately     a second after that                  whether bulk operations wait without a deadline
 *     isFilledBy          a window is narrow, or has 32 KiB    whether a late write narrows its window
 *     mayCarry            such writes are unconfirmed          whether they keep their node and their window
 *     hasJustDelivered    200 ms after a late confirmation     whether they still keep their window
 *     lagOf               an attempt is late behind such bytes  whether `SlowLinks` tries other owners
 *     carriesLargeValues  7 s after a value above 1 MiB        whether only a check can blame the node
 */
import { timestampWindowMs } from '../../limits.js';
import { contactTimeoutMs } from '../../limits/health.js';
import { lateAnswerMs } from '../../limits/load.js';
import { twoOwnersTimeoutMs } from '../../limits/routing.js';
import {
  awaitedMessageValues,
  copiedBytesPerMs,
  fastLineBytesPerMs,
  heldUpMs,
  largeTransferMs,
  lineFillingBytesMin,
  slowestLineBytesPerMs,
  slowStartRoundTrips,
} from '../../limits/slow-lines.js';
import type { TimePorts } from '../../ports.js';
import type { ClientConnection } from '../../transport/transport.js';
import type { RoundTrip } from './round-trip.js';
import type { StallHistory } from './stall-history.js';
import { Throughput } from './throughput.js';

interface Answering {
  readonly heardAtMs: number;
  readonly roundTrip: RoundTrip;
  readonly stalls: StallHistory;
}

/** The facts by which a line judges one request. */
export interface Transfer {
  /** The bytes in flight in the request's window, or its own bytes if it has no window. */
  readonly bytes: number;
  readonly sentAtMs: number;
  readonly isWrite: boolean;
  /** The request asks for the ticket of a write, whose value has yet to travel. */
  readonly isTicket: boolean;
  /** The request belongs to `transaction` or `update`, whose reads already pace their writes (protocol rule *Window*). */
  readonly isPaced: boolean;
  /** The request has not been sent, because its window is full. */
  readonly isWaiting: boolean;
  readonly isWindowNarrow: boolean;
}

export interface Lag {
  readonly direction: 'upload' | 'download';
  /** The line carries at most this much now. */
  readonly bytesPerMs: number;
}

/** The rate of a message is judged after this many pauses, because TCP begins slowly. */
const slowStartPauses = 4;

export class Line {
  /** Whether new operations go to other owners. `SlowLinks` writes it. */
  isAvoided = false;
  readonly upload = new Throughput();
  readonly download = new Throughput();
  readonly #clock: TimePorts['clock'];
  readonly #connection: ClientConnection;
  readonly #member: Answering;

  // These fields describe the latest message that has arrived in parts.
  #messageBytes = 0;
  #arrivedBytes = 0;
  #beganAtMs = -Infinity;
  #grewAtMs = -Infinity;

  /** The longest recent gap between two parts of a message. */
  #gapMs = 0;
  #heldUpAtMs = -Infinity;
  #heldUpBytesPerMs = 0;
  #largeAtMs = -Infinity;
  /** The node has received all batches that were sent until this time. */
  #receivedUntilMs = -Infinity;
  /** When the confirmation in flight was asked for. */
  #askedAtMs = Infinity;
  #uploadEndedAtMs = -Infinity;

  constructor(connection: ClientConnection, member: Answering, { clock }: TimePorts) {
    this.#clock = clock;
    this.#connection = connection;
    this.#member = member;
  }

  partArrived(messageBytes: number, arrivedBytes: number, nowMs: number): void {
    const gapMs = nowMs - this.#grewAtMs;
    if (gapMs > contactTimeoutMs) this.#gapMs = 0;
    if (messageBytes !== this.#messageBytes || arrivedBytes < this.#arrivedBytes) this.#beganAtMs = nowMs;
    else if (gapMs <= contactTimeoutMs) this.#gapMs = Math.max(gapMs, this.#gapMs * (31 / 32));
    this.#messageBytes = messageBytes;
    this.#arrivedBytes = arrivedBytes;
    this.#grewAtMs = nowMs;
    if (nowMs - this.#beganAtMs < heldUpMs) return;
    this.#heldUpAtMs = nowMs;
    this.#heldUpBytesPerMs = arrivedBytes / (nowMs - this.#beganAtMs);
  }

  /** Notes that the node has received all batches that were sent until this time. */
  received(untilMs: number): void {
    if (untilMs > this.#receivedUntilMs) this.#receivedUntilMs = untilMs;
  }

  noteLargeValue(nowMs: number): void {
    this.#largeAtMs = nowMs;
  }

  /** Asks whether the batches so far have arrived, which tells a slow line from a slow disk. */
  confirm(nowMs: number, onConfirmed: () => void): void {
    if (this.#askedAtMs < Infinity) return;
    this.#askedAtMs = nowMs;
    this.#connection.pingBehindBatches!((isAnswered) => {
      this.#askedAtMs = Infinity;
      if (!isAnswered) return;
      this.received(nowMs);
      const answeredAtMs = this.#clock.monotonicMs();
      const isLate = answeredAtMs - nowMs > lateAnswerMs + this.#member.roundTrip.allowanceMs;
      if (isLate) this.#uploadEndedAtMs = answeredAtMs;
      onConfirmed();
    });
  }

  /** Returns whether a slow upload has only just arrived, so that the node has had no time to answer it. */
  hasJustDelivered(nowMs: number): boolean {
    return nowMs - this.#uploadEndedAtMs < lateAnswerMs;
  }

  get messageBeganAtMs(): number {
    return this.#beganAtMs;
  }

  isArriving(nowMs: number): boolean {
    return nowMs < this.#arrivesUntilMs;
  }

  /** The router asks this for every operation, so the clock is read only after a long message. */
  get isHeldUp(): boolean {
    return this.#grewAtMs - this.#beganAtMs >= heldUpMs && this.isArriving(this.#clock.monotonicMs());
  }

  wasHeldUpLately(nowMs: number): boolean {
    return nowMs - this.#heldUpAtMs < contactTimeoutMs;
  }

  /** On a long line a short delay may only be TCP's slow start. */
  isFilledBy({ bytes, sentAtMs, isPaced, isWindowNarrow }: Transfer, nowMs: number): boolean {
    if (isPaced) return false;
    if (isWindowNarrow) return true;
    const slowStartMs = slowStartRoundTrips * (this.#member.roundTrip.allowanceMs / 2);
    const isStarting = slowStartMs > timestampWindowMs && nowMs - sentAtMs < slowStartMs;
    return bytes >= lineFillingBytesMin && !isStarting;
  }

  /** Returns whether this is a write that may not have reached the node yet. */
  mayCarry(transfer: Transfer, nowMs: number): boolean {
    const { isWrite, bytes, sentAtMs } = transfer;
    if (!isWrite || sentAtMs <= this.#receivedUntilMs) return false;
    if (this.#connection.pingBehindBatches === undefined || !this.isFilledBy(transfer, nowMs)) return false;
    return nowMs - sentAtMs < bytes / slowestLineBytesPerMs;
  }

  /** Returns how slow the line is, if it makes this request late. */
  lagOf(transfer: Transfer, isLate: boolean, nowMs: number): Lag | undefined {
    const { bytes, sentAtMs, isWaiting, isWindowNarrow } = transfer;
    const isDownload = isLate && nowMs - this.#heldUpAtMs < this.#pauseMs;
    // A node that has answered nothing since the confirmation was asked for may only pause.
    const isOvertaken = this.#member.heardAtMs > this.#askedAtMs && nowMs - this.#askedAtMs > this.#pauseMs;
    const isCarried = isOvertaken && this.mayCarry(transfer, nowMs);
    const isUpload = isLate && (isCarried || this.#holdsUpTicket(transfer, nowMs));
    if (!isDownload && !isUpload && !(isWaiting && isWindowNarrow)) return undefined;
    const uploadMs = isUpload && !isWaiting ? nowMs - sentAtMs : lateAnswerMs;
    const bytesPerMs = isDownload ? this.#heldUpBytesPerMs : bytes / uploadMs;
    if (bytesPerMs > fastLineBytesPerMs) return undefined;
    return { direction: isDownload ? 'download' : 'upload', bytesPerMs };
  }

  /**
   * A node with a slow link waits for its peers' answers to a ticket, so the value never leaves to show that the link is still slow.
   * At other nodes a late ticket is no such sign, because it may wait for a disk.
   */
  #holdsUpTicket(transfer: Transfer, nowMs: number): boolean {
    return transfer.isTicket && this.#member.stalls.wasSlowLately(nowMs) && this.isFilledBy(transfer, nowMs);
  }

  carriesLargeValues(nowMs: number): boolean {
    return nowMs - this.#largeAtMs < largeTransferMs;
  }

  /**
   * Returns until when a get should wait for the next part, or 0 if it should ask another node.
   *
   * @param valueBytes The size of the value, if it is known. A small value is fetched again rather than
   * waited for behind a large one.
   */
  awaitedUntilMs(valueBytes: number | undefined, endsAtMs: number, nowMs: number): number {
    if (this.#messageBytes > awaitedMessageValues * (valueBytes ?? Infinity)) return 0;
    const ageMs = nowMs - this.#beganAtMs;
    const restMs = (ageMs * (this.#messageBytes - this.#arrivedBytes)) / this.#arrivedBytes;
    const slowStartMs = Math.min(slowStartPauses * this.#pauseMs, (endsAtMs - this.#beganAtMs) / 4);
    if (ageMs > slowStartMs && nowMs + restMs > endsAtMs) return 0;
    // A node that freezes in the middle of the message has to leave time for another one.
    return Math.min(this.#arrivesUntilMs, (this.#grewAtMs + endsAtMs) / 2);
  }

  /** The next message may follow a complete one without a break, and show only with its first part. */
  get #arrivesUntilMs(): number {
    const isComplete = this.#arrivedBytes === this.#messageBytes;
    const tookMs = isComplete && this.#messageBytes > 0 ? this.#grewAtMs - this.#beganAtMs : Infinity;
    return this.#grewAtMs + Math.min(this.#pauseMs, tookMs);
  }

  /** A longer pause between two parts counts as silence. */
  get #pauseMs(): number {
    const waitMs = twoOwnersTimeoutMs + this.#member.roundTrip.allowanceMs;
    return waitMs + this.#messageBytes / copiedBytesPerMs + 2 * this.#gapMs;
  }
}
