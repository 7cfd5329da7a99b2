/**
 * Collects the requests for one node into batches. An idle queue sends as soon as the running code has finished, and a busy one
 * sends once per turn of the event loop. While `queueBatchesMax` batches are in flight, later requests wait. So batches grow with
 * the load, and without load a request waits for nothing.
 */
import { smallValueBytesMax } from '@kv/arguments';
import type { KvError } from '@kv/errors';
import type { OperationResult } from '@kv/proto';

import {
  batchBytesMax,
  operationsPerBatchMax,
  queueBatchesMax,
  slowBatchMs,
  travellingBatchMs,
} from '../../limits/load.js';
import type { SystemPorts } from '../../ports.js';
import type { ClientConnection, Exchange, ExchangeSink } from '../../transport/transport.js';
import type { ClientState } from '../estimates/client-state.js';
import type { Line } from '../estimates/line.js';
import type { RoundTrip } from '../estimates/round-trip.js';
import type { SentBatch, StreamMonitor } from '../proxies/stream-monitor.js';
import type { Batch, QueuedRequest } from './request.js';
import { Window } from './window.js';

/** The queue tells the node's record when answers arrive, and how long they took. */
interface Answering {
  heardAtMs: number;
  readonly roundTrip: RoundTrip;
  readonly line: Line;
  readonly streamMonitor: StreamMonitor;
}

export interface RequestQueuePorts extends SystemPorts {
  readonly client: ClientState;
}

export class RequestQueue {
  /** Operations pass a window before they are added. Each kind has its own, so that a burst of one kind holds up no other. */
  readonly plainWindow: Window;
  readonly updateWindow: Window;
  readonly listingWindow: Window;
  readonly #connection: ClientConnection;
  readonly #member: Answering;
  readonly #ports: RequestQueuePorts;
  /** A withdrawn request leaves a gap in this list. */
  #waiting: (QueuedRequest | undefined)[] = [];
  /** The position in `#waiting` of the first request that has not been sent. */
  #first = 0;
  /** How many entries were dropped from the front of `#waiting`. A request's `index` counts them too. */
  #passed = 0;
  #flushIsDue: 'now' | 'next-turn' | undefined = undefined;
  /** The batches in flight that count towards `queueBatchesMax`, oldest first. */
  #batches: QueuedBatch[] = [];
  #underWay = 0;
  #cancelLook: (() => void) | undefined;

  constructor(connection: ClientConnection, member: Answering, ports: RequestQueuePorts) {
    this.#member = member;
    this.#connection = connection;
    this.#ports = ports;
    this.plainWindow = new Window(ports);
    this.updateWindow = new Window(ports);
    this.listingWindow = new Window(ports);
    connection.onLargeAnswer?.(() => this.heardLargeAnswer());
    connection.onAnswerPart?.((messageBytes, arrivedBytes) => {
      const nowMs = this.nowMs();
      if (this.#underWay > 0) member.heardAtMs = nowMs;
      member.line.partArrived(messageBytes, arrivedBytes, nowMs);
    });
  }

  heardLargeAnswer(): void {
    this.#member.heardAtMs = this.nowMs();
    this.line.noteLargeValue(this.#member.heardAtMs);
  }

  /** The number of requests that are waiting or in flight. */
  get load(): number {
    return this.#underWay + this.#waiting.length - this.#first + this.plainWindow.waiting;
  }

  /** The load by which a node is chosen. A stream that is held up counts as a full batch more. */
  get routingLoad(): number {
    return this.line.isHeldUp ? this.load + operationsPerBatchMax : this.load;
  }

  /** Returns for how long this client's own requests may keep a healthy node from answering. */
  backlogMs(nowMs: number): number {
    if (this.line.carriesLargeValues(nowMs)) return Infinity;
    return this.plainWindow.workMs + this.updateWindow.workMs + this.listingWindow.workMs;
  }

  /** @param isPart The request belongs with one to another node. Both are sent as soon as the running code has finished. */
  add(request: QueuedRequest, isPart = false): void {
    request.batch = undefined;
    request.index = this.#passed + this.#waiting.length;
    this.#waiting.push(request);
    if (!isPart) this.#scheduleFlush();
    else if (this.#flushIsDue !== 'now') this.#flushSoon();
  }

  /** Takes a request back. If it has been sent already, it is cancelled at the node. */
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
    // With nothing in flight, every caller that the last answers woke queues its request before this flush runs. So the queue
    // need not wait a turn.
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
    if (this.#underWay === 0) {
      this.line.upload.resume(nowMs);
      this.line.download.resume(nowMs);
    }
    while (this.#first < this.#waiting.length) {
      this.#forgetSlow(nowMs);
      if (this.#batches.length >= queueBatchesMax) {
        this.#lookAgain(nowMs);
        break;
      }
      const requests = this.#takeBatch(nowMs);
      if (requests.length === 0) break;
      const batch = new QueuedBatch(requests, nowMs, this);
      const before = this.#batches.at(-1);
      if (before?.sentAtMs === nowMs) before.isFollowed = true;
      this.#batches.push(batch);
      this.streamMonitor.sent(batch);
      batch.exchange = this.#connection.exchange(requests, batch);
    }
    this.#compact();
  };

  /** Takes as many requests as fit into one message. */
  #takeBatch(nowMs: number): QueuedRequest[] {
    const requests: QueuedRequest[] = [];
    let bytes = 0;
    for (; this.#first < this.#waiting.length; this.#first += 1) {
      const request = this.#waiting[this.#first];
      if (request === undefined) continue;
      const isFirst = requests.length === 0;
      if (requests.length === operationsPerBatchMax) break;
      if (!isFirst && bytes + request.bytes > batchBytesMax) break;
      if (!request.leaves(nowMs)) continue;
      bytes += request.bytes;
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

  get #holdMs(): number {
    return this.#ports.client.farthestMs === 0 ? slowBatchMs : travellingBatchMs;
  }

  /** Stops counting slow batches towards `queueBatchesMax`. Like half-answered ones, they only wait for some slow operation. */
  #forgetSlow(nowMs: number): void {
    while (this.#batches.length > 0 && nowMs - this.#batches[0]!.sentAtMs >= this.#holdMs) {
      this.#batches.shift();
    }
  }

  #lookAgain(nowMs: number): void {
    if (this.#cancelLook !== undefined) return;
    const inMs = Math.max(1, this.#batches[0]!.sentAtMs + this.#holdMs - nowMs);
    this.#cancelLook = this.#ports.timers.after(inMs, () => {
      this.#cancelLook = undefined;
      this.#scheduleFlush();
    });
  }

  /** A batch calls this when one of its requests is no longer in flight. */
  left(): void {
    this.#underWay -= 1;
  }

  answered({ sentAtMs, isFollowed }: QueuedBatch, nowMs: number): void {
    this.#member.roundTrip.observe(nowMs - sentAtMs);
    if (!isFollowed) this.line.received(sentAtMs);
  }

  halfAnswered(batch: QueuedBatch): void {
    const at = this.#batches.indexOf(batch);
    if (at >= 0) this.#batches.splice(at, 1);
  }

  get line(): Line {
    return this.#member.line;
  }

  get streamMonitor(): StreamMonitor {
    return this.#member.streamMonitor;
  }

  /** Resumes sending after some requests of a batch have ended. */
  settled(answers: number): void {
    if (answers > 0) {
      this.#member.heardAtMs = this.#ports.clock.monotonicMs();
      this.streamMonitor.heard(this.#member.heardAtMs);
    }
    if (this.#first === this.#waiting.length) {
      this.#cancelLook?.();
      this.#cancelLook = undefined;
    } else this.#scheduleFlush();
  }

  nowMs(): number {
    return this.#ports.clock.monotonicMs();
  }
}

/** The requests of one message. It hands each result to its request as it arrives. */
class QueuedBatch implements ExchangeSink, Batch, SentBatch {
  readonly sentAtMs: number;
  /** Whether a later batch has the same time, and may still be on its way when this one is answered. */
  isFollowed = false;
  bytes = 0;
  exchange: Exchange | undefined;
  readonly #queue: RequestQueue;
  readonly #requests: (QueuedRequest | undefined)[];
  #remaining: number;
  /** The number of results since the last `onResultsEnd`, and the bytes that they have read and written. */
  #answers = 0;
  #readBytes = 0;
  #writtenBytes = 0;
  #answersAtMs = 0;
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
      this.bytes += request.bytes;
    }
  }

  onResult(index: number, result: OperationResult): void {
    const request = this.#take(index);
    if (request === undefined) return;
    if (this.#answers === 0) {
      this.#answersAtMs = this.#queue.nowMs();
      this.#queue.answered(this, this.#answersAtMs);
    }
    this.#answers += 1;
    const readBytes = (result.get ?? result.replicaRead)?.value.length ?? 0;
    if (readBytes > smallValueBytesMax) this.#queue.heardLargeAnswer();
    this.#readBytes += readBytes;
    if ((request.put ?? request.replicaWrite) !== undefined) this.#writtenBytes += request.bytes;
    request.answered(result, this.#answersAtMs);
  }

  onResultsEnd(): void {
    const { upload, download } = this.#queue.line;
    if (this.#writtenBytes > 0) upload.add(this.#writtenBytes, this.sentAtMs, this.#answersAtMs);
    if (this.#readBytes > 0) download.add(this.#readBytes, this.sentAtMs, this.#answersAtMs);
    this.#queue.settled(this.#answers);
    this.#answers = this.#readBytes = this.#writtenBytes = 0;
  }

  onFailure(error: KvError): void {
    const nowMs = this.#queue.nowMs();
    for (let index = 0; index < this.#requests.length; index += 1) this.#take(index)?.lost(error, nowMs);
    this.#queue.streamMonitor.heard(nowMs);
    this.#queue.settled(0);
  }

  withdraw(index: number): void {
    if (this.#take(index) === undefined) return;
    this.exchange?.cancel(index);
    this.#queue.settled(0);
  }

  #take(index: number): QueuedRequest | undefined {
    const request = this.#requests[index];
    if (request === undefined) return undefined;
    this.#requests[index] = undefined;
    // Clear the reference, or one long-lived request would keep its whole batch in memory.
    request.batch = undefined;
    this.#remaining -= 1;
    this.#queue.left();
    if (this.#remaining === 0) this.#queue.streamMonitor.ended(this);
    if (this.#holdsBack && this.#remaining * 2 <= this.#requests.length) {
      this.#holdsBack = false;
      this.#queue.halfAnswered(this);
    }
    return request;
  }
}
