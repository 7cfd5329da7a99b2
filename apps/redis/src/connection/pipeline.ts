import { answerWithinMs, pipelinedBytesMax, pipelinedKeysMax } from '../limits.js';
import type { Clock } from '../ports.js';
import { isError, type Reply } from '../resp/reply.js';
import type { Sleeper, Turn } from '../store/job.js';

export interface PipelineOwner {
  send(reply: Reply): void;
  /** The pipeline holds so many bytes more. */
  onGrowth(bytes: number): void;
}

/** The commands of a connection that have begun. They end in any order, and their replies leave in the order in which they came. */
export class Pipeline {
  /** When a command was last carried out whose reply has left. A long pipeline is not overdue while it advances. */
  advancedAtMs = -Infinity;
  first: Slot | undefined;
  /** The connection is gone. Its commands go on, but their replies are not kept. */
  isAbandoned = false;
  #last: Slot | undefined;
  #keys = 0;
  #bytes = 0;
  readonly #clock: Clock;
  readonly #owner: PipelineOwner;

  constructor(clock: Clock, owner: PipelineOwner) {
    this.#clock = clock;
    this.#owner = owner;
  }

  get isEmpty(): boolean {
    return this.first === undefined;
  }

  get isFull(): boolean {
    return this.#keys >= pipelinedKeysMax || this.#bytes >= pipelinedBytesMax;
  }

  /** Of the commands, and of the replies that wait for earlier ones. */
  get heldBytes(): number {
    return this.#bytes;
  }

  begin(arrivedAtMs: number): Slot {
    const slot = new Slot(this, arrivedAtMs);
    if (this.#last === undefined) this.first = slot;
    else this.#last.next = slot;
    this.#last = slot;
    return slot;
  }

  /** Counts memory and keys for a command until its reply leaves. */
  hold(slot: Slot, bytes: number, keys = 0): void {
    slot.bytes += bytes;
    this.#bytes += bytes;
    slot.keys += keys;
    this.#keys += keys;
    this.#owner.onGrowth(bytes);
  }

  /** Gives a command its full time again. */
  renew(slot: Slot): void {
    if (!this.isAbandoned) slot.timedFromMs = this.#clock.monotonicMs();
  }

  end(ended: Slot, reply: Reply): void {
    ended.reply = reply;
    if (!isError(reply)) ended.succeededAtMs = this.#clock.monotonicMs();
    if (ended !== this.first) return;
    for (let slot = this.first as Slot | undefined; slot?.reply !== undefined; slot = this.first) {
      this.first = slot.next;
      if (this.first === undefined) this.#last = undefined;
      // An old slot that has outlived a collection would keep all later ones alive.
      slot.next = undefined;
      this.#keys -= slot.keys;
      this.#bytes -= slot.bytes;
      this.advancedAtMs = Math.max(this.advancedAtMs, slot.succeededAtMs);
      this.#owner.send(slot.reply);
    }
    this.first?.wake();
  }
}

export class Slot implements Turn {
  next: Slot | undefined = undefined;
  reply: Reply | undefined = undefined;
  succeededAtMs = -Infinity;
  keys = 0;
  bytes = 0;
  #sleepers: Set<Sleeper> | undefined;

  constructor(
    readonly pipeline: Pipeline,
    public timedFromMs: number,
  ) {}

  get isFirst(): boolean {
    return this.pipeline.first === this;
  }

  get deadlineMs(): number {
    return Math.max(this.timedFromMs, this.pipeline.advancedAtMs) + answerWithinMs;
  }

  wakeWhenFirst(sleeper: Sleeper): void {
    (this.#sleepers ??= new Set()).add(sleeper);
  }

  wake(): void {
    for (const sleeper of this.#sleepers ?? []) sleeper.wake();
  }
}
