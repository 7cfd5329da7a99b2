import { batchBytesMax, batchOperationsMax } from '../../limits.js';
import type { AnswersReceiver, WriteAnswers } from '../../messages/answers.js';
import type { Context } from '../context.js';

type Surroundings = Pick<Context, 'clock' | 'options' | 'ownerOrder' | 'replica' | 'timers'>;

interface Deferred {
  readonly records: Uint8Array[];
  count: number;
}

/**
 * Gives records to owners that their acknowledgements did not need, those of some milliseconds in one message. A message costs its
 * receiver as much as a dozen operations, and takes the processor from those for whom somebody waits. What comes of it is
 * anti-entropy's to find out.
 */
export class DeferredReplication {
  readonly #delayMs: number;
  readonly #context: Surroundings;
  /** By the owner. */
  #waiting = new Map<number, Deferred>();
  #count = 0;
  #bytes = 0;
  #cancelTimer: (() => void) | undefined;
  #isClosed = false;

  constructor(delayMs: number, context: Surroundings) {
    this.#delayMs = delayMs;
    this.#context = context;
  }

  /** @param records so many, end to end */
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

  /** Sends all of them at once, and whatever comes: there is no later. */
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
    // Nobody waits for the answers; they only tell who is late, and who no longer is.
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
