/**
 * Gathers requests of one kind to one member into batches. An idle queue sends as soon as the running code has ended. While
 * batches are in flight, the requests of one turn of the event loop share a batch. At the limit of batches in flight,
 * requests wait for the next free one. So batches grow with the load, and an idle queue adds no delay.
 */
import { type AnswersReceiver, recordsReturnedMax } from '@kv/replication';

import {
  batchesInFlightMax,
  operationOverheadBytes,
  operationsPerMessageMax,
  recordBytesPerMessageMax,
} from '../limits.js';
import type { Clock, Timers } from '../ports.js';

/** A request for several operations. It is never split over two batches. */
export interface QueuedRequest {
  /** The deadline by the monotonic clock, or Infinity for none. */
  readonly deadlineAtMs: number;
  /** If true, an idle queue sends the request without waiting for the next turn, even to the local replica. */
  readonly isAlone: boolean;
}

export interface RequestSize {
  /** The number of operations. */
  readonly count: number;
  /** The size of the operations' records or keys. */
  readonly bytes: number;
  /** The number of records that the answers may carry, which bounds how many operations fit into one batch. */
  readonly returned: number;
}

export interface RequestQueueOptions<Request, Answers> {
  /** The number of the member that is asked. */
  readonly member: number;
  sizeOf(request: Request): RequestSize;
  /** Sends one batch, and returns the answers to its operations in order. A `deadlineMs` of 0 means no deadline. */
  send(batch: readonly Request[], deadlineMs: number): Promise<Answers>;
  /** Returns the answers for a batch that failed with this error. */
  failed(error: unknown): Answers;
  /** The answers for a request that was not sent, and never will be. */
  readonly notSent: Answers;
  /** The most batches in flight at a time. */
  readonly batchesMax?: number | undefined;
  /**
   * Whether the replica is in this process. An idle queue then waits a turn, so that messages to peers leave first. The
   * default is false.
   */
  readonly isLocal?: boolean | undefined;
}

export interface RequestQueuePorts {
  readonly budget: ByteBudget;
  readonly clock: Clock;
  readonly timers: Timers;
}

/** Counts the bytes of the requests that wait or are in flight to one member, over all its queues. */
export class ByteBudget {
  readonly #bytesMax: number;
  #taken = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** Reserves the bytes, or returns false if they do not fit. A single request always fits, or a large one could never be sent. */
  take(bytes: number): boolean {
    if (this.#taken > 0 && this.#taken + bytes > this.#bytesMax) return false;
    this.#taken += bytes;
    return true;
  }

  give(bytes: number): void {
    this.#taken -= bytes;
  }
}

/** Too many bytes are on their way to the member: the request was not sent, and never will be. */
export class QueueFull extends Error {}

interface Entry<Request, Answers> {
  readonly request: Request;
  readonly receiver: AnswersReceiver<Answers>;
  readonly size: RequestSize;
  /** The bytes that the request has reserved in the budget. */
  readonly bytes: number;
}

export class RequestQueue<Request extends QueuedRequest, Answers> {
  readonly #options: RequestQueueOptions<Request, Answers>;
  readonly #ports: RequestQueuePorts;
  readonly #batchesMax: number;
  #waiting: Entry<Request, Answers>[] = [];
  #inFlight = 0;
  #flushIsDue = false;

  constructor(options: RequestQueueOptions<Request, Answers>, ports: RequestQueuePorts) {
    this.#options = options;
    this.#ports = ports;
    this.#batchesMax = options.batchesMax ?? batchesInFlightMax;
  }

  /** Queues a request. The receiver is called once, in a later turn or microtask. */
  add(request: Request, receiver: AnswersReceiver<Answers>): void {
    const size = this.#options.sizeOf(request);
    const bytes = size.bytes + size.count * operationOverheadBytes;
    if (!this.#ports.budget.take(bytes)) {
      const full = this.#options.failed(new QueueFull());
      void Promise.resolve().then(() => receiver.onAnswers(this.#options.member, full, 0));
      return;
    }
    this.#waiting.push({ request, receiver, size, bytes });
    if (!this.#flushIsDue && this.#inFlight < this.#batchesMax) this.#scheduleFlush(request);
  }

  #scheduleFlush({ isAlone }: QueuedRequest): void {
    this.#flushIsDue = true;
    const waitsForOthers = this.#options.isLocal === true && !isAlone;
    if (this.#inFlight === 0 && !waitsForOthers) void Promise.resolve().then(this.#flush);
    else this.#ports.timers.nextTurn(this.#flush);
  }

  readonly #flush = (): void => {
    this.#flushIsDue = false;
    while (this.#inFlight < this.#batchesMax && this.#waiting.length > 0) {
      const batch = this.#nextBatch();
      if (batch.length > 0) void this.#send(batch);
    }
  };

  /** Takes the requests that fit into one message, and drops those past their deadline. The batch is empty if all were dropped. */
  #nextBatch(): readonly Entry<Request, Answers>[] {
    const nowMs = this.#ports.clock.monotonicMs();
    const batch: Entry<Request, Answers>[] = [];
    let count = 0;
    let bytes = 0;
    let returned = 0;
    let looked = 0;
    for (const entry of this.#waiting) {
      const { size } = entry;
      const isFull =
        count + size.count > operationsPerMessageMax ||
        bytes + entry.bytes > recordBytesPerMessageMax ||
        returned + size.returned > recordsReturnedMax;
      if (batch.length > 0 && isFull) break;
      looked += 1;
      if (entry.request.deadlineAtMs <= nowMs) {
        this.#ports.budget.give(entry.bytes);
        entry.receiver.onAnswers(this.#options.member, this.#options.notSent, 0);
        continue;
      }
      count += size.count;
      bytes += entry.bytes;
      returned += size.returned;
      batch.push(entry);
    }
    this.#waiting = looked === this.#waiting.length ? [] : this.#waiting.slice(looked);
    return batch;
  }

  async #send(batch: readonly Entry<Request, Answers>[]): Promise<void> {
    const { budget, clock } = this.#ports;
    const requests: Request[] = [];
    let deadlineAtMs = 0;
    let bytes = 0;
    for (const entry of batch) {
      requests.push(entry.request);
      bytes += entry.bytes;
      if (entry.request.deadlineAtMs > deadlineAtMs) deadlineAtMs = entry.request.deadlineAtMs;
    }
    this.#inFlight += 1;
    let answers: Answers;
    try {
      // 0 means no deadline, so a batch that is past its deadline sends 1.
      const leftMs = Math.max(1, Math.ceil(deadlineAtMs - clock.monotonicMs()));
      answers = await this.#options.send(requests, leftMs === Infinity ? 0 : leftMs);
    } catch (error) {
      answers = this.#options.failed(error);
    }
    this.#inFlight -= 1;
    budget.give(bytes);
    let first = 0;
    for (const { size, receiver } of batch) {
      receiver.onAnswers(this.#options.member, answers, first);
      first += size.count;
    }
    if (this.#waiting.length > 0 && !this.#flushIsDue) this.#scheduleFlush(this.#waiting[0]!.request);
  }
}
