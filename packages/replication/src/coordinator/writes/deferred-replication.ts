import type { DelayTimers } from '@kv/arguments';

import { batchBytesMax, batchOperationsMax } from '../../limits.js';
import type { AnswersReceiver, WriteAnswers } from '../../messages/answers.js';
import type { ReplicaChannel } from '../../messages/channel.js';
import type { ReadyOptions } from '../../options.js';
import type { Clock } from '../../ports.js';
import type { OwnerOrder } from '../batching/owner-order.js';

interface Surroundings {
  readonly clock: Clock;
  readonly timers: DelayTimers;
  readonly options: ReadyOptions;
  readonly ownerOrder: OwnerOrder;
  readonly replica: (member: number) => ReplicaChannel | undefined;
}

interface Deferred {
  readonly records: Uint8Array[];
  count: number;
}

/**
 * Sends records to the owners that their acknowledgement did not need, and gathers those of a few milliseconds into one message. A
 * message costs its receiver as much as a dozen operations, and takes CPU time from operations that clients wait for. If a message
 * fails, anti-entropy repairs the difference.
 */
export class DeferredReplication {
  readonly #delayMs: number;
  readonly #context: Surroundings;
  /** The records that wait to be sent, by owner. */
  #waiting = new Map<number, Deferred>();
  #count = 0;
  #bytes = 0;
  #cancelTimer: (() => void) | undefined;
  #isClosed = false;

  constructor(delayMs: number, context: Surroundings) {
    this.#delayMs = delayMs;
    this.#context = context;
  }

  /** @param records holds `count` encoded records, end to end */
  add(records: Uint8Array, count: number, members: readonly number[]): void {
    if (members.length === 0) return;
    if (this.#count + count > batchOperationsMax || this.#bytes + records.length > batchBytesMax)
      this.#flush();
    this.#count += count;
    this.#bytes += records.length;
    for (const member of members) {
      const waiting = this.#waiting.get(member);
      if (waiting === undefined) this.#waiting.set(member, { records: [records], count });
      else {
        waiting.records.push(records);
        waiting.count += count;
      }
    }
    if (this.#isClosed) this.#flush();
    else this.#cancelTimer ??= this.#context.timers.after(this.#delayMs, () => this.#flush());
  }

  /** Sends the waiting records now. Records that are added later are sent without delay. */
  close(): void {
    this.#isClosed = true;
    this.#flush();
  }

  #flush(): void {
    const { clock, options, ownerOrder, replica } = this.#context;
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    const waiting = this.#waiting;
    this.#waiting = new Map();
    this.#count = 0;
    this.#bytes = 0;
    const sentAtMs = clock.monotonicMs();
    const bounds = { deadlineAtMs: sentAtMs + options.requestTimeoutMs, isAlone: false };
    // No caller waits for the answers. They only show which owners are late.
    const receiver: AnswersReceiver<WriteAnswers> = {
      onAnswers: (from, answers) => ownerOrder.answered(from, answers, clock.monotonicMs() - sentAtMs),
    };
    for (const [member, { records, count }] of waiting) {
      const all = records.length === 1 ? records[0]! : Buffer.concat(records);
      replica(member)?.write(
        { records: all, count, wantPrevious: false, expected: undefined, ...bounds },
        receiver,
      );
    }
  }
}
