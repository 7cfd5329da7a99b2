/** One request to the owners of a key, either to promise a ballot or to accept a record. */
import { roundResendMs } from '../../limits.js';
import type { Answers, AnswersReceiver } from '../../messages/answers.js';
import type { ReplicaChannel } from '../../messages/channel.js';
import { notSent, perhapsSent, type Unreachable } from '../../messages/replies.js';
import { countOwners } from '../../quorum/consistency-level.js';
import { type Failure, judgeFailure } from '../../quorum/failure.js';
import { incarnationOf, Incarnations, type Telling } from '../../quorum/incarnations.js';
import { type Context, ownersOf, partitionOfKey, requiredFor } from '../context.js';
import type { Waiting } from '../soft-timeouts.js';

export interface Question<Answer> {
  send(channel: ReplicaChannel, receiver: AnswersReceiver<Answers<Answer>>): void;
  /**
   * These owners are asked at once, and the others only if one of them is late or does not agree. If it is undefined,
   * all are asked at once.
   */
  readonly first: readonly number[] | undefined;
  /** Returns whether the answer counts towards the quorum. */
  agrees(answer: Answer | Unreachable): boolean;
  /** Returns whether the answer shows something newer in the way, so that another ballot may do better. */
  objects(answer: Answer | Unreachable): boolean;
  /** How long the round waits for silent owners after an objection, or once no quorum can agree. */
  readonly patienceMs: number;
}

export class Round<Answer extends Telling & { readonly kind: string }>
  implements Waiting, AnswersReceiver<Answers<Answer>>
{
  /** Whether a quorum has agreed. Never rejects. */
  readonly isAgreed: Promise<boolean>;
  /** The owners that were not asked. */
  spared: readonly number[];
  /** Is true if an owner was asked twice. Its refusal then does not prove that it stored nothing. */
  wasResent = false;
  readonly #context: Context;
  readonly #question: Question<Answer>;
  readonly #placed: ReturnType<typeof ownersOf>;
  readonly #required: number;
  /** The answers in the order of the owners, with undefined for an owner that has not answered. */
  readonly #answers: (Answer | Unreachable | undefined)[];
  readonly #incarnations: Incarnations;
  #decide: ((isAgreed: boolean) => void) | undefined;
  #cancelTimer: (() => void) | undefined;
  #cancelResend: (() => void) | undefined;
  #onComplete: (() => void) | undefined;

  constructor(context: Context, key: Uint8Array, question: Question<Answer>) {
    this.#context = context;
    this.#question = question;
    this.#placed = ownersOf(context, partitionOfKey(context, key));
    this.#answers = this.#placed.owners.map(() => undefined);
    this.#required = requiredFor(context, 'quorum');
    this.#incarnations = new Incarnations(context.decisions);
    this.isAgreed = new Promise((resolve) => (this.#decide = resolve));
    const { owners } = this.#placed;
    const { first = owners } = question;
    this.spared = owners.filter((member) => !first.includes(member));
    context.softTimeouts.add(this, context.clock.monotonicMs());
    this.#ask(first);
    if (this.#answers.includes(notSent)) this.#judge();
  }

  get isOver(): boolean {
    return this.#decide === undefined;
  }

  /** The answers so far. More may come until the round is complete. */
  get answers(): readonly (Answer | Unreachable)[] {
    return this.#answers.filter((answer) => answer !== undefined);
  }

  get isComplete(): boolean {
    return !this.#answers.includes(undefined);
  }

  get isContended(): boolean {
    return this.answers.some((answer) => this.#question.objects(answer));
  }

  /** Resolves once every owner has answered, or has failed to. */
  complete(): Promise<void> {
    return this.isComplete ? Promise.resolve() : new Promise((resolve) => (this.#onComplete = resolve));
  }

  /**
   * Returns the failure, or undefined if `required` owners gave an answer that counts. By default that is a quorum that
   * agrees.
   */
  failure(
    required = this.#required,
    counts = (answer: Answer | Unreachable): boolean => this.#question.agrees(answer),
  ): Failure | undefined {
    const received = this.#count((answer) => answer !== undefined && counts(answer));
    if (received >= required) return undefined;
    const owners = this.#placed.owners.length;
    return judgeFailure({ why: 'no-quorum', owners, required, received, answers: this.answers });
  }

  onAnswers(from: number, answers: Answers<Answer>, first: number): void {
    const answer = answers.answerAt(first);
    this.#answers[this.#placed.owners.indexOf(from)] ??= answer;
    if (answers.isNone) this.#context.ownerOrder.wasLate(from);
    if (this.#incarnations.hear(answer)) this.#sift();
    if (this.#decide !== undefined) this.#judge();
    if (this.isComplete) this.#onComplete?.();
  }

  onSoftTimeout(): void {
    this.#resendAfter(roundResendMs);
    if (this.spared.length === 0) return;
    for (const member of this.#silentOwners()) this.#context.ownerOrder.wasLate(member);
    this.#askSpared();
  }

  /** The round goes on, because a new ballot would never succeed on owners that are only slow. */
  #resendAfter(delayMs: number): void {
    this.#cancelResend = this.#context.timers.after(delayMs, () => {
      this.#resendAfter(2 * delayMs);
      this.wasResent = true;
      this.#ask(this.#silentOwners());
      if (!this.isOver) this.#judge();
    });
  }

  #silentOwners(): number[] {
    return this.#placed.owners.filter(
      (member, place) => this.#answers[place] === undefined && !this.spared.includes(member),
    );
  }

  #askSpared(): void {
    const { spared } = this;
    this.spared = [];
    this.#ask(spared);
    if (!this.isOver) this.#judge();
  }

  #ask(members: readonly number[]): void {
    for (const member of members) {
      const channel = this.#context.replica(member);
      if (channel !== undefined) this.#question.send(channel, this);
      else this.#answers[this.#placed.owners.indexOf(member)] = notSent;
    }
  }

  /** Rule 15: the answer of an older incarnation counts for nothing. */
  #sift(): void {
    for (const [place, member] of this.#placed.owners.entries()) {
      const answer: Telling | undefined = this.#answers[place];
      if (
        answer?.incarnations !== undefined &&
        this.#incarnations.isOutdated(member, incarnationOf(member, answer))
      )
        this.#answers[place] = perhapsSent;
    }
  }

  #judge(): void {
    const question = this.#question;
    if (this.#count((answer) => answer !== undefined && question.agrees(answer)) >= this.#required)
      this.#end(true);
    else if (this.isComplete) this.#end(false);
    else if (this.spared.length > 0) {
      if (this.answers.some((answer) => !question.agrees(answer))) this.#askSpared();
    } else if (this.#isInDoubt()) {
      this.#cancelTimer ??= this.#context.timers.after(question.patienceMs, () => this.#end(false));
    }
  }

  #isInDoubt(): boolean {
    const hopeful = this.#count((answer) => answer === undefined || this.#question.agrees(answer));
    return hopeful < this.#required || this.isContended;
  }

  #end(isAgreed: boolean): void {
    this.#cancelTimer?.();
    this.#cancelResend?.();
    this.#decide?.(isAgreed);
    this.#decide = undefined;
  }

  #count(counts: (answer: Answer | Unreachable | undefined) => boolean): number {
    const { owners, joint } = this.#placed;
    return countOwners(
      owners.filter((_, place) => counts(this.#answers[place])),
      joint,
    );
  }
}
