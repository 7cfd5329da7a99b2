import type { Epilogue, RenewableTurn } from '../commands/step.js';
import type { Waiter } from '../commands/turn.js';
import {
  answerWithinMs,
  copiedBytesMax,
  joinedKeysMax,
  operationMsMin,
  pipelinedBytesMax,
  pipelinedKeysMax,
  referenceBytes,
  repeatedErrorBytesMax,
  waitingAfterMs,
} from '../limits.js';
import type { Clock } from '../ports.js';
import { type ErrorReply, isError, type Reply, sizeOf } from '../resp/reply.js';
import { isFinal } from '../store/failures.js';
import type { QuorumMonitor } from '../store/quorum-monitor.js';
import { type HeldValues, longValuesIn } from './shared-values.js';

export interface PipelineOwner {
  send(reply: Reply): void;
  /** Called when the pipeline's memory has grown by `bytes`. */
  onGrowth(bytes: number): void;
  /** Returns whether a read may keep a reply that needs this much more memory. */
  hasRoomFor(replyBytes: number): boolean;
  onError(reply: ErrorReply): void;
  /** Returns the reply for an error of an epilogue. */
  replyTo(error: unknown): Reply;
}

/** A slot with this time of arrival holds a message, which no command has asked for. */
const unasked = -Infinity;
const noValues: readonly Uint8Array[] = [];

/** The commands of a connection that are in flight. They finish in any order, but their replies are sent in the order of the commands. */
export class Pipeline {
  /**
   * The latest time at which a command got a final reply that has been sent. Deadlines count from it, so a long pipeline does not time out
   * while it makes progress.
   */
  advancedAtMs = -Infinity;
  first: Slot | undefined;
  /** Set when the connection has closed. Its commands continue, but their replies are not kept. */
  isAbandoned = false;
  /** Cleared when the gateway stops, or sees the connection end. Its client may then send the unanswered commands again. */
  allowsWaiting = true;
  committingKeys = 0;
  conflictAtMs = -Infinity;
  readonly clock: Clock;
  readonly quorum: QuorumMonitor;
  readonly values: HeldValues;
  #last: Slot | undefined;
  /** The first command whose steps have not ended. The epilogues of the later ones wait for it. */
  #firstWorking: Slot | undefined;
  #commands = 0;
  #keys = 0;
  #bytes = 0;
  /** The part of `#bytes` that lies in shared values. */
  #sharedBytes = 0;
  readonly #owner: PipelineOwner;

  constructor(clock: Clock, quorum: QuorumMonitor, values: HeldValues, owner: PipelineOwner) {
    this.clock = clock;
    this.quorum = quorum;
    this.values = values;
    this.#owner = owner;
  }

  get isEmpty(): boolean {
    return this.first === undefined;
  }

  get isFull(): boolean {
    // A commit reaches the client only after its reads, so its back pressure would come too late.
    if (this.committingKeys > joinedKeysMax) return true;
    return this.#keys >= pipelinedKeysMax || this.#bytes >= pipelinedBytesMax;
  }

  /** The size of the commands, and of replies that wait for earlier replies. */
  get heldBytes(): number {
    return this.#bytes;
  }

  /** The memory beside that of the shared values. */
  get ownBytes(): number {
    return this.#bytes - this.#sharedBytes;
  }

  /** If the first command waits for the cluster, this counts it and those behind it. */
  get waitingCommands(): number {
    return this.first?.mayWait === true && this.first.elapsedMs >= waitingAfterMs ? this.#commands : 0;
  }

  /** @param waitMs is the time for which the command may wait, or 0 */
  begin(arrivedAtMs: number, waitMs = 0): Slot {
    const slot = new Slot(this, arrivedAtMs, waitMs);
    if (arrivedAtMs !== unasked) this.#commands += 1;
    if (this.#last === undefined) this.first = slot;
    else this.#last.next = slot;
    this.#last = slot;
    this.#firstWorking ??= slot;
    return slot;
  }

  /** Sends a message that no command has asked for, behind the replies to all commands that have begun. */
  push(reply: Reply): void {
    if (this.isEmpty) {
      this.#owner.send(reply);
      this.#owner.onGrowth(sizeOf(reply));
      return;
    }
    const slot = this.begin(unasked);
    slot.reply = reply;
    this.#startEpilogues();
    this.holdReply(slot, reply);
  }

  /** Counts the memory of a reply until it is sent. Returns false instead if the reply may be refused, and there is no room for it. */
  holdReply(slot: Slot, reply: Reply, { mayRefuse } = { mayRefuse: false }): boolean {
    const bytes = sizeOf(reply);
    const values = bytes > copiedBytesMax ? longValuesIn(reply) : noValues;
    let newBytes = bytes;
    for (const value of values) if (this.values.isShared(value)) newBytes -= value.length - referenceBytes;
    if (mayRefuse && !this.#owner.hasRoomFor(newBytes)) return false;
    for (const value of values) {
      (slot.values ??= []).push(value);
      this.values.retain(value);
      this.#sharedBytes += value.length;
    }
    slot.bytes += bytes;
    this.#bytes += bytes;
    this.#owner.onGrowth(newBytes);
    return true;
  }

  /** Counts memory for a read. Returns false instead if there is no room for it. */
  holdIfRoom(slot: Slot, bytes: number): boolean {
    if (!this.#owner.hasRoomFor(bytes)) return false;
    this.hold(slot, bytes);
    return true;
  }

  /** Counts memory and keys for a command until its reply is sent. */
  hold(slot: Slot, bytes: number, keys = 0): void {
    slot.bytes += bytes;
    this.#bytes += bytes;
    slot.keys += keys;
    this.#keys += keys;
    if (bytes > 0) this.#owner.onGrowth(bytes);
  }

  /** Restarts a command's timeout, unless the connection has closed. */
  renew(slot: Slot): void {
    if (!this.isAbandoned) slot.timedFromMs = this.clock.monotonicMs();
  }

  /** Ends a command whose steps have ended with the reply of its epilogue. */
  endAfter(slot: Slot, epilogue: Epilogue): void {
    slot.epilogue = epilogue;
    this.hold(slot, epilogue.bytes);
    this.#startEpilogues();
  }

  end(ended: Slot, reply: Reply): void {
    ended.reply = reply;
    if (isFinal(reply)) ended.settledAtMs = this.clock.monotonicMs();
    if (isError(reply)) this.#owner.onError(reply);
    if (isError(reply) && ended.errorCopies > 0)
      ended.reply = Array<Reply>(ended.errorCopies).fill({
        error: reply.error.slice(0, repeatedErrorBytesMax),
      });
    this.#startEpilogues();
    if (ended !== this.first) return;
    for (let slot = this.first as Slot | undefined; slot?.reply !== undefined; slot = this.first) {
      this.first = slot.next;
      if (this.first === undefined) this.#last = undefined;
      // Clear the link, or a slot in the garbage collector's old generation would keep all later slots alive.
      slot.next = undefined;
      if (slot.timedFromMs !== unasked) this.#commands -= 1;
      this.#keys -= slot.keys;
      this.#bytes -= slot.bytes;
      this.advancedAtMs = Math.max(this.advancedAtMs, slot.settledAtMs);
      this.#owner.send(slot.reply);
      if (slot.values !== undefined) this.#release(slot.values);
    }
    this.first?.wake();
  }

  #release(values: readonly Uint8Array[]): void {
    for (const value of values) {
      this.values.release(value);
      this.#sharedBytes -= value.length;
    }
  }

  #startEpilogues(): void {
    for (let slot = this.#firstWorking; slot !== undefined; slot = this.#firstWorking) {
      if (slot.reply === undefined && slot.epilogue === undefined) return;
      this.#firstWorking = slot.next;
      if (slot.epilogue !== undefined) void this.#runEpilogue(slot, slot.epilogue);
    }
  }

  async #runEpilogue(slot: Slot, { run }: Epilogue): Promise<void> {
    const reply = await run(slot).catch((error: unknown) => this.#owner.replyTo(error));
    this.hold(slot, sizeOf(reply));
    this.end(slot, reply);
  }
}

export class Slot implements RenewableTurn {
  next: Slot | undefined = undefined;
  reply: Reply | undefined = undefined;
  epilogue: Epilogue | undefined = undefined;
  settledAtMs = -Infinity;
  keys = 0;
  bytes = 0;
  /** The shared values of the reply. */
  values: Uint8Array[] | undefined = undefined;
  /**
   * If this is not 0, an error is sent as an array of so many copies. phpredis takes any reply to EXEC for the head of an array, and waits
   * for one reply to each queued command.
   */
  errorCopies = 0;
  #waiters: Set<Waiter> | undefined;

  constructor(
    readonly pipeline: Pipeline,
    public timedFromMs: number,
    readonly waitMs: number,
  ) {}

  get isFirst(): boolean {
    return this.pipeline.first === this;
  }

  get deadlineMs(): number {
    if (this.waitMs === 0 || !this.pipeline.allowsWaiting) return this.#endAfter(answerWithinMs);
    return Math.min(this.#endAfter(this.waitMs), this.pipeline.clock.monotonicMs() + answerWithinMs);
  }

  get mayWait(): boolean {
    if (this.waitMs === 0 || !this.pipeline.allowsWaiting) return false;
    return this.#endAfter(this.waitMs) - this.pipeline.clock.monotonicMs() >= operationMsMin;
  }

  get elapsedMs(): number {
    return this.pipeline.clock.monotonicMs() - this.#sinceMs;
  }

  get #sinceMs(): number {
    return Math.max(this.timedFromMs, this.pipeline.advancedAtMs);
  }

  /** A connection closes only after its last reply, so no command may outlast the time at which an outage closes the gateway. */
  #endAfter(ms: number): number {
    return Math.min(this.#sinceMs + ms, this.pipeline.quorum.lostAtMs);
  }

  renew(): void {
    this.pipeline.renew(this);
  }

  wakeWhenFirst(waiter: Waiter): void {
    (this.#waiters ??= new Set()).add(waiter);
  }

  wake(): void {
    for (const waiter of this.#waiters ?? []) waiter.wake();
  }
}
