/**
 * Requests on their way to one node, collected into batches. They leave as soon as what runs now has ended, and while others are
 * under way once in a turn of the event loop. While as many batches are under way as may be, later requests wait: so batches
 * grow with the load, and where there is none a request waits for nothing.
 *
 * How many requests are right to have under way depends on the machines, and on other clients of theirs. So that bound
 * follows what comes back, as TCP's congestion window does: half of it when answers come late, one more for every round
 * that came in time, and a quarter more until it is back where it began. Else ten thousand puts at once would spend their timestamp
 * windows in the queues of sockets.
 */
import type { KvError } from '@kv/errors';
import { type OperationResult, OutcomeMessage } from '@kv/proto';

import {
  batchBytesMax,
  queueBytesLeast,
  queueBytesMax,
  queueBatchesMax,
  queueRequestsFirst,
  queueRequestsMax,
  lateAnswerMs,
  operationsPerBatchMax,
  slowBatchMs,
} from '../limits.js';
import type { TimePorts } from '../ports.js';
import type { ClientConnection, Exchange, ExchangeSink } from '../transport/transport.js';
import type { Batch, QueuedRequest } from './request.js';

export class RequestQueue {
  /** When its node answered anything last, by the monotonic clock. */
  heardAtMs = -Infinity;
  readonly #connection: ClientConnection;
  readonly #ports: TimePorts;
  /** With gaps where some were withdrawn. */
  #waiting: (QueuedRequest | undefined)[] = [];
  /** Where those begin that have not left, … */
  #first = 0;
  /** … and how many there were before the list, as places are counted on. */
  #passed = 0;
  #flushIsDue: 'now' | 'next-turn' | undefined = undefined;
  /** Messages that hold back others, oldest first. */
  #batches: QueuedBatch[] = [];
  #underWay = 0;
  #bytes = 0;
  #requestsMax = queueRequestsFirst;
  #narrowedAtMs = -Infinity;
  #cancelLook: (() => void) | undefined;

  constructor(connection: ClientConnection, ports: TimePorts) {
    this.#connection = connection;
    this.#ports = ports;
  }

  /** As many as may be under way at the moment. */
  get requestsMax(): number {
    return Math.floor(this.#requestsMax);
  }

  /** Operations that wait or are under way. */
  get load(): number {
    return this.#underWay + this.#waiting.length - this.#first;
  }

  /** @param isPart of what leaves for another node now: it leaves at the same time, as soon as what runs now has ended */
  add(request: QueuedRequest, isPart = false): void {
    request.batch = undefined;
    request.index = this.#passed + this.#waiting.length;
    this.#waiting.push(request);
    if (!isPart) this.#scheduleFlush();
    else if (this.#flushIsDue !== 'now') this.#flushSoon();
  }

  /** Nobody waits for it any more: it does not leave, or its node is told. */
  withdraw(request: QueuedRequest): void {
    if (request.batch !== undefined) request.batch.withdraw(request.index);
    else if (this.isWaiting(request)) this.#waiting[request.index - this.#passed] = undefined;
  }

  isWaiting(request: QueuedRequest): boolean {
    const place = request.index - this.#passed;
    return place >= this.#first && this.#waiting[place] === request;
  }

  /** More requests will probably follow in this turn, so even an idle queue waits for its end. */
  gather(): void {
    if (this.#flushIsDue !== undefined) return;
    this.#flushIsDue = 'next-turn';
    this.#ports.timers.nextTurn(this.#flush);
  }

  #scheduleFlush(): void {
    if (this.#flushIsDue !== undefined) return;
    // Whoever waits for answers has been resumed by them, all before this: they are under way together.
    if (this.#underWay === 0) this.#flushSoon();
    else this.gather();
  }

  #flushSoon(): void {
    this.#flushIsDue = 'now';
    void Promise.resolve().then(this.#flush);
  }

  readonly #flush = (): void => {
    this.#flushIsDue = undefined;
    const nowMs = this.#ports.clock.monotonicMs();
    while (this.#first < this.#waiting.length) {
      this.#forgetSlow(nowMs);
      if (this.#batches.length >= queueBatchesMax) {
        this.#lookAgain(nowMs);
        break;
      }
      const requests = this.#takeBatch(nowMs);
      if (requests.length === 0) break;
      const batch = new QueuedBatch(requests, nowMs, this);
      this.#batches.push(batch);
      batch.exchange = this.#connection.exchange(requests, batch);
    }
    this.#compact();
  };

  /** What fits into one message, and under the bounds; empty if nothing may leave now. */
  #takeBatch(nowMs: number): QueuedRequest[] {
    const requests: QueuedRequest[] = [];
    let bytes = 0;
    for (; this.#first < this.#waiting.length; this.#first += 1) {
      const request = this.#waiting[this.#first];
      if (request === undefined) continue;
      const isFirst = requests.length === 0;
      if (requests.length === operationsPerBatchMax) break;
      if (!isFirst && bytes + request.bytes > batchBytesMax) break;
      if (this.#underWay >= this.requestsMax && this.#bytes + request.bytes > queueBytesLeast) break;
      // One alone may be larger than all that is allowed.
      if (this.#underWay > 0 && this.#bytes + request.bytes > queueBytesMax) break;
      if (!request.leaves(nowMs)) continue;
      bytes += request.bytes;
      this.#bytes += request.bytes;
      this.#underWay += 1;
      requests.push(request);
    }
    return requests;
  }

  #compact(): void {
    const isEmpty = this.#first === this.#waiting.length;
    if (!isEmpty && (this.#first <= 1_024 || this.#first * 2 <= this.#waiting.length)) return;
    this.#waiting = isEmpty ? [] : this.#waiting.slice(this.#first);
    this.#passed += this.#first;
    this.#first = 0;
  }

  /** A message that is slow, or whose half is answered, holds back nobody: what it waits for is some slow operation. */
  #forgetSlow(nowMs: number): void {
    while (this.#batches.length > 0 && nowMs - this.#batches[0]!.sentAtMs >= slowBatchMs) {
      this.#batches.shift();
    }
  }

  #lookAgain(nowMs: number): void {
    if (this.#cancelLook !== undefined) return;
    const inMs = Math.max(1, this.#batches[0]!.sentAtMs + slowBatchMs - nowMs);
    this.#cancelLook = this.#ports.timers.after(inMs, () => {
      this.#cancelLook = undefined;
      this.#scheduleFlush();
    });
  }

  /** Called by batches. */
  left(request: QueuedRequest): void {
    this.#underWay -= 1;
    this.#bytes -= request.bytes;
  }

  halfAnswered(batch: QueuedBatch): void {
    const at = this.#batches.indexOf(batch);
    if (at >= 0) this.#batches.splice(at, 1);
  }

  /** Some of a batch are over. */
  settled(batch: QueuedBatch, { count, isLate }: { readonly count: number; readonly isLate: boolean }): void {
    if (count > 0) this.heardAtMs = this.#ports.clock.monotonicMs();
    if (isLate) this.#narrow(batch);
    else {
      const gain = this.#requestsMax < queueRequestsFirst ? count / 4 : count / this.#requestsMax;
      this.#requestsMax = Math.min(queueRequestsMax, this.#requestsMax + gain);
    }
    if (this.#first === this.#waiting.length) {
      this.#cancelLook?.();
      this.#cancelLook = undefined;
    } else this.#scheduleFlush();
  }

  /** Those that were under way together come late together: one reason, one narrowing. */
  #narrow({ sentAtMs }: QueuedBatch): void {
    if (sentAtMs < this.#narrowedAtMs) return;
    this.#narrowedAtMs = this.#ports.clock.monotonicMs();
    this.#requestsMax = Math.max(1, this.#requestsMax / 2);
  }

  nowMs(): number {
    return this.#ports.clock.monotonicMs();
  }
}

/** One message. Its requests are told as results come. */
class QueuedBatch implements ExchangeSink, Batch {
  readonly sentAtMs: number;
  exchange: Exchange | undefined;
  readonly #queue: RequestQueue;
  readonly #requests: (QueuedRequest | undefined)[];
  #remaining: number;
  /** Of those that come together. */
  #answers = 0;
  #answersAtMs = 0;
  #hasTimedOut = false;
  #holdsBack = true;

  constructor(requests: readonly QueuedRequest[], sentAtMs: number, queue: RequestQueue) {
    this.#requests = [...requests];
    this.sentAtMs = sentAtMs;
    this.#queue = queue;
    this.#remaining = requests.length;
    for (let index = 0; index < requests.length; index += 1) {
      const request = requests[index]!;
      request.batch = this;
      request.index = index;
    }
  }

  onResult(index: number, result: OperationResult): void {
    const request = this.#take(index);
    if (request === undefined) return;
    if (this.#answers === 0) this.#answersAtMs = this.#queue.nowMs();
    this.#answers += 1;
    // One that left a backlog just before its deadline says nothing of its node.
    if (cameTooLate(result) && this.#answersAtMs - this.sentAtMs < request.timeoutMs)
      this.#hasTimedOut = true;
    request.answered(result, this.#answersAtMs);
  }

  onResultsEnd(): void {
    const isSlow = this.#queue.nowMs() - this.sentAtMs > lateAnswerMs;
    // A node may be slow for reasons of its own: that alone is no reason to send few.
    const isLate = isSlow && (this.#hasTimedOut || this.#queue.requestsMax > queueRequestsFirst);
    const count = this.#answers;
    this.#answers = 0;
    this.#hasTimedOut = false;
    this.#queue.settled(this, { count, isLate });
  }

  onFailure(error: KvError): void {
    const nowMs = this.#queue.nowMs();
    for (let index = 0; index < this.#requests.length; index += 1) this.#take(index)?.lost(error, nowMs);
    this.#queue.settled(this, { count: 0, isLate: false });
  }

  withdraw(index: number): void {
    if (this.#take(index) === undefined) return;
    this.exchange?.cancel(index);
    this.#queue.settled(this, { count: 0, isLate: false });
  }

  #take(index: number): QueuedRequest | undefined {
    const request = this.#requests[index];
    if (request === undefined) return undefined;
    this.#requests[index] = undefined;
    // Else one that a collection of garbage made old would hold all that travelled with it.
    request.batch = undefined;
    this.#remaining -= 1;
    this.#queue.left(request);
    if (this.#holdsBack && this.#remaining * 2 <= this.#requests.length) {
      this.#holdsBack = false;
      this.#queue.halfAnswered(this);
    }
    return request;
  }
}

/** The window for its timestamp was over when a node came to it. */
function cameTooLate({ error }: OperationResult): boolean {
  return error?.code === 'timeout' && error.outcome === OutcomeMessage.NOT_APPLIED;
}
