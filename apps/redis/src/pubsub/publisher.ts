/**
 * Writes the messages of a gateway as numbered batches. One batch is in flight at a time, and the messages that come meanwhile form the
 * next. So each batch can name the last acknowledged one, which is all that `sequencer.ts` needs to restore the order.
 */
import { isKvError, KvError, valueBytesMax, versionDate } from '@kv/client';

import type { RenewableTurn } from '../commands/step.js';
import type { Message } from '../commands/topics.js';
import {
  batchArrivalMs,
  batchOverheadBytes,
  batchTtlMs,
  clocksAgreeMs,
  messageBytesMax,
  publishBurstBytes,
  unexpiredBytesMax,
} from '../limits.js';
import type { Client } from '../ports.js';
import type { ErrorReply } from '../resp/reply.js';
import { failureReply, overdue, partlyApplied } from '../store/failures.js';
import { isOverdue, timeoutMsUntil } from '../store/job.js';
import { itemOverheadBytes } from '../values/encoding.js';
import type { Context } from './context.js';
import { type BatchId, valueOf } from './hidden-keys.js';

/** The messages of one command. Those of a transaction or a script may need several batches. */
interface Post {
  readonly messages: readonly Message[];
  readonly turn: RenewableTurn;
  readonly resolve: (failure: ErrorReply | undefined) => void;
  /** Counts the messages that have been put into a batch. */
  taken: number;
  isInFlight: boolean;
}

/** After a burst, bytes may be written at this rate. So those of one time to live never exceed `unexpiredBytesMax`. */
const bytesPerMs = (unexpiredBytesMax - publishBurstBytes - valueBytesMax) / batchTtlMs;

export class Publisher {
  readonly #context: Context;
  readonly #onDenied: (client: Client) => void;
  /** Holds the unanswered posts of each user, because a batch is written with one token. The users take turns. */
  readonly #queues = new Map<Client, Set<Post>>();
  #isWriting = false;
  #lastNumber = 0;
  #acknowledged: BatchId = { number: 0, createdAtMs: 0 };
  /** The monotonic time by which all written bytes are paid for, at `bytesPerMs`. */
  #paidUntilMs = -Infinity;

  constructor(context: Context, onDenied: (client: Client) => void) {
    this.#context = context;
    this.#onDenied = onDenied;
  }

  /** Resolves once all messages are acknowledged, or with the error of their command. */
  publish(
    client: Client,
    messages: readonly Message[],
    turn: RenewableTurn,
  ): Promise<ErrorReply | undefined> {
    return new Promise((resolve) => {
      const queue = this.#queues.get(client) ?? new Set();
      this.#queues.set(client, queue.add({ messages, turn, resolve, taken: 0, isInFlight: false }));
      void this.#writeAll();
    });
  }

  /** Fails the waiting commands whose time is up, and goes on when the budget allows it. Waiting for the budget counts as time only during a stop. */
  sweep(monotonicMs: number, { isStopping }: { readonly isStopping: boolean }): void {
    const isPaused = !this.#isWriting;
    for (const queue of this.#queues.values()) {
      for (const post of queue) {
        if (isPaused && !isStopping) post.turn.renew();
        if (!post.isInFlight) endIfOverdue(post, queue, monotonicMs);
      }
    }
    if (this.#queues.size > 0) void this.#writeAll();
  }

  async #writeAll(): Promise<void> {
    if (this.#isWriting) return;
    this.#isWriting = true;
    // The other commands that have arrived together join the first batch.
    await Promise.resolve();
    for (const [client, queue] of this.#queues) {
      if (this.#paidUntilMs - this.#context.clock.monotonicMs() > publishBurstBytes / bytesPerMs) break;
      await this.#writeBatch(client, queue);
      this.#queues.delete(client);
      if (queue.size > 0) this.#queues.set(client, queue);
    }
    this.#isWriting = false;
  }

  async #writeBatch(client: Client, queue: Set<Post>): Promise<void> {
    const items: string[] = [];
    const takenBefore = new Map<Post, number>();
    let bytes = 0;
    let deadlineMs = Infinity;
    const monotonicMs = this.#context.clock.monotonicMs();
    for (const post of queue) {
      // The deadline of a late command would cut off the write of the whole batch.
      if (endIfOverdue(post, queue, monotonicMs)) continue;
      const { messages, taken } = post;
      for (; post.taken < messages.length; post.taken += 1) {
        const { topic, payload } = messages[post.taken]!;
        bytes += topic.length + payload.length + 2 * itemOverheadBytes;
        if (bytes > messageBytesMax && items.length > 0) break;
        items.push(topic, payload);
      }
      post.isInFlight = post.taken > taken;
      if (!post.isInFlight) break;
      takenBefore.set(post, taken);
      deadlineMs = Math.min(deadlineMs, post.turn.deadlineMs);
      if (post.taken < messages.length) break;
    }
    if (items.length === 0) return;
    const failure = await this.#put(client, valueOf(items), deadlineMs);
    for (const [post, taken] of takenBefore) {
      post.isInFlight = false;
      if (failure !== undefined) end(post, queue, afterPart(taken, failure));
      else if (post.taken === post.messages.length) end(post, queue, undefined);
    }
  }

  async #put(client: Client, value: Buffer, deadlineMs: number): Promise<ErrorReply | undefined> {
    const { clock, gateway, keys, offset, report } = this.#context;
    const id = { number: ++this.#lastNumber, createdAtMs: offset.clusterNowMs };
    const key = keys.batch({ ...id, gateway, previous: this.#acknowledged });
    const beganAtMs = clock.monotonicMs();
    const costMs = (value.length + key.length + batchOverheadBytes) / bytesPerMs;
    this.#paidUntilMs = Math.max(this.#paidUntilMs, beganAtMs) + costMs;
    try {
      const options = {
        ttlMs: batchTtlMs,
        previous: false,
        timeoutMs: timeoutMsUntil(deadlineMs, beganAtMs),
      };
      const { version } = await client.put(key, value, options);
      // Feeds ignore a batch that arrives too long after the time in its key. That takes a freeze, or a jump of this gateway's clock.
      const lateMs =
        Math.abs(versionDate(version).getTime() - id.createdAtMs) + clock.monotonicMs() - beganAtMs;
      if (lateMs > batchArrivalMs - 4 * clocksAgreeMs)
        throw new KvError('clock-drift', 'the gateway was frozen, or its clock has jumped', {
          outcome: 'unknown',
        });
      this.#acknowledged = id;
      return undefined;
    } catch (error) {
      if (!isKvError(error)) {
        report(error);
        return { error: 'UNKNOWN the gateway has failed; see its log' };
      }
      if (error.outcome === 'not-applied') this.#paidUntilMs -= costMs;
      if (error.code === 'permission-denied') this.#onDenied(client);
      return failureReply(error, { mayWrite: true });
    }
  }
}

function end(post: Post, queue: Set<Post>, failure: ErrorReply | undefined): void {
  queue.delete(post);
  post.resolve(failure);
}

/** Returns whether the post has too little time left, and then fails it. */
function endIfOverdue(post: Post, queue: Set<Post>, monotonicMs: number): boolean {
  if (!isOverdue(post.turn, monotonicMs)) return false;
  end(post, queue, afterPart(post.taken, overdue));
  return true;
}

function afterPart(sentCount: number, failure: ErrorReply): ErrorReply {
  return sentCount > 0 ? partlyApplied(failure) : failure;
}
