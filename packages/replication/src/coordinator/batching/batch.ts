/**
 * Nearly all operations meet nothing: their owners store the record, or show the same one. Those that were submitted within one
 * turn and have the same owners are one batch then, one message to each owner, which costs each of them little more than its place
 * in a list.
 *
 * A batch decides one thing only: that a quorum said the same of an operation. For whatever else is said, or not said, the operation
 * goes on by itself, through its core, with the answers that came so far.
 */
import { thrownError } from '../../errors.js';
import type { Answers, AnswersReceiver } from '../../messages/answers.js';
import type { ReplicaChannel } from '../../messages/channel.js';
import { countOwners } from '../../quorum/consistency-level.js';
import { incarnationOf, Incarnations } from '../../quorum/incarnations.js';
import type { Context } from '../context.js';
import type { Waiting } from '../soft-timeouts.js';
import { AskedOwners, type Asking } from './asked-owners.js';
import type { ReplicaSet } from './batcher.js';

/** What a batch asks of its operations. */
export interface BatchedOperation<Answer> {
  batch: { release(operation: unknown): void } | undefined;
  readonly isOver: boolean;
  /** It goes on by itself. */
  readonly hasCore: boolean;
  deadlineAtMs(nowMs: number): number;
  onAnswer(from: number, round: number, answer: Answer): void;
  onSoftTimeout(): void;
  reject(error: unknown): void;
}

/** What one owner said. */
export interface Heard<Batch> {
  readonly member: number;
  readonly answers: Batch;
  /** Where those to this batch begin. */
  readonly first: number;
}

/** `go-on`: no quorum will say the same. */
export type BatchVerdict = 'done' | 'wait' | 'go-on';

export abstract class Batch<Operation extends BatchedOperation<Answer>, Answer, All extends Answers<Answer>>
  implements Waiting, Asking, AnswersReceiver<All>
{
  protected readonly context: Context;
  protected readonly replicaSet: ReplicaSet;
  /** So many of them must say the same. */
  readonly required: number;
  protected operations: Operation[] = [];
  protected readonly heard: Heard<All>[] = [];
  /** Of keys and values. */
  bytes = 0;
  readonly #incarnations: Incarnations;
  readonly #owners: AskedOwners;
  /** Operations that wait for what is heard here. */
  #waiting = 0;
  /** Owners that replied. */
  readonly #repliers: number[] = [];
  #cancelTimer: (() => void) | undefined = undefined;

  constructor(context: Context, replicaSet: ReplicaSet, { required }: { readonly required: number }) {
    this.context = context;
    this.replicaSet = replicaSet;
    this.required = required;
    this.#incarnations = new Incarnations(context.decisions);
    this.#owners = new AskedOwners(context, this);
  }

  /** Makes the message. */
  protected abstract prepare(deadlineAtMs: number): void;
  protected abstract send(channel: ReplicaChannel, member: number): void;
  /** What so many replies amount to, if all of them say the same. */
  protected abstract verdict(replies: number, outstanding: number): BatchVerdict;
  /** Whether the replies so far say the same of this operation, the last one included. */
  protected abstract isAgreed(operation: Operation, index: number): boolean;
  /** Tells its caller. False: something is in the way. */
  protected abstract finish(operation: Operation, index: number): boolean;
  /** It goes on by itself; the answers to its first round follow. Without enough owners, `prepare` was not called before. */
  protected abstract goOn(operation: Operation): void;
  protected abstract noAnswer(): All;
  /** All were told without these owners. */
  protected onSpared?(members: readonly number[]): void;

  /** So many owners are asked at first: what is enough costs the least. */
  protected askedAtFirst(): number {
    return this.required;
  }

  protected answerTo(_operation: Operation, answers: All, index: number): Answer {
    return answers.answerAt(index);
  }

  get isOver(): boolean {
    return this.#waiting === 0;
  }

  get length(): number {
    return this.operations.length;
  }

  add(operation: Operation, bytes: number): void {
    this.operations.push(operation);
    this.bytes += bytes;
  }

  flush(): void {
    const { clock, options, softTimeouts, waiting } = this.context;
    // Some may have been abandoned.
    if (this.operations.some(isOver)) this.operations = this.operations.filter((each) => !isOver(each));
    const { length } = this.operations;
    if (length === 0) return;
    if (countOwners(this.replicaSet.members, this.replicaSet.joint) < this.required) {
      // A recovery leaves partitions with too few owners. Nothing is sent, so the failure promises that nothing was applied.
      for (const operation of this.operations) this.goOn(operation);
      return;
    }
    const nowMs = clock.monotonicMs();
    let soonestMs = Infinity;
    let latestMs = 0;
    for (const operation of this.operations) {
      const deadlineAtMs = operation.deadlineAtMs(nowMs);
      soonestMs = Math.min(soonestMs, deadlineAtMs);
      latestMs = Math.max(latestMs, deadlineAtMs);
    }
    try {
      this.prepare(latestMs);
    } catch (error) {
      for (const operation of this.operations) operation.reject(thrownError(error, 'not-applied'));
      return;
    }
    for (const operation of this.operations) operation.batch = this;
    this.#waiting = length;
    waiting.operations += length;
    if (soonestMs - nowMs > options.softTimeoutMs) softTimeouts.watch(this, nowMs);
    else this.#timeDeadline(soonestMs - nowMs);
    this.#owners.ask(this.replicaSet, { first: this.askedAtFirst(), operations: length });
  }

  ask(member: number): void {
    const channel = this.context.replica(member);
    if (channel === undefined) this.onAnswers(member, this.noAnswer(), 0);
    else this.send(channel, member);
  }

  onAnswers(from: number, answers: All, first: number): void {
    const { heard, operations } = this;
    heard.push({ member: from, answers, first });
    this.#owners.heard(from, answers);
    if (!answers.isNone) this.#repliers.push(from);
    const verdict = this.#verdict(answers);
    let goesOn = false;
    for (let index = 0; index < operations.length; index += 1) {
      const operation = operations[index]!;
      if (operation.isOver) continue;
      if (operation.hasCore) {
        operation.onAnswer(from, firstRound, this.answerTo(operation, answers, first + index));
      } else if (verdict === 'go-on' || !(answers.isNone || this.isAgreed(operation, index))) {
        this.#release(operation, index);
        goesOn = true;
      } else if (verdict === 'done') {
        if (this.finish(operation, index)) this.#left();
        else this.#release(operation, index);
      }
    }
    const isNotEnough = this.#waiting > 0 && this.#owners.isAnswered;
    if (goesOn || answers.isNone || isNotEnough) this.#owners.askRest();
    this.#noteEnd();
  }

  /** Its caller waits no longer: its core says what that means, knowing what was heard. */
  release(operation: unknown): void {
    const index = this.operations.indexOf(operation as Operation);
    this.#release(this.operations[index]!, index);
    this.#noteEnd();
  }

  onSoftTimeout(): void {
    this.#owners.askRest();
    // Enough have answered, and it was not enough: somebody hangs whose answer is needed.
    if (this.#replies >= this.required) {
      this.#releaseAll();
      return;
    }
    const nowMs = this.context.clock.monotonicMs();
    let soonestMs = Infinity;
    for (const operation of this.operations) {
      if (!operation.isOver) soonestMs = Math.min(soonestMs, operation.deadlineAtMs(nowMs));
    }
    this.#timeDeadline(soonestMs - nowMs);
  }

  #timeDeadline(inMs: number): void {
    this.#cancelTimer = this.context.timers.after(Math.max(0, inMs), () => this.#releaseAll());
  }

  /** Each has its own deadline, and knows by then that somebody hangs. */
  #releaseAll(): void {
    for (const [index, operation] of this.operations.entries()) {
      if (operation.isOver || operation.hasCore) continue;
      this.#release(operation, index);
      operation.onSoftTimeout();
    }
    this.#noteEnd();
  }

  get #replies(): number {
    return countOwners(this.#repliers, this.replicaSet.joint);
  }

  #verdict(last: All): BatchVerdict {
    // Rule 15: what an incarnation said that is gone counts for nothing, and which answers remain only a core can tell.
    if (this.#incarnations.hear(last)) {
      for (const { member, answers } of this.heard) {
        if (this.#incarnations.isOutdated(member, incarnationOf(member, answers))) return 'go-on';
      }
    }
    return this.verdict(this.#replies, this.replicaSet.members.length - this.heard.length);
  }

  #release(operation: Operation, index: number): void {
    this.#left();
    operation.batch = undefined;
    this.goOn(operation);
    for (const { member, answers, first } of this.heard) {
      operation.onAnswer(member, firstRound, this.answerTo(operation, answers, first + index));
    }
  }

  #left(): void {
    this.#waiting -= 1;
    this.context.waiting.operations -= 1;
  }

  #noteEnd(): void {
    if (this.#waiting > 0) return;
    this.#cancelTimer?.();
    if (!this.operations.every(isOver)) return;
    // Whoever has not answered keeps nothing in memory here for longer than needed.
    this.operations = [];
    const spared = this.#owners.takeRest();
    if (spared.length > 0) this.onSpared?.(spared);
  }
}

/** Cores count rounds; a batch is the first one of all its operations. */
const firstRound = 1;

function isOver(operation: { readonly isOver: boolean }): boolean {
  return operation.isOver;
}
