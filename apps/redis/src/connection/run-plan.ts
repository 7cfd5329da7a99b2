import { type Plan, type Step, type Use, usesOf } from '../commands/step.js';
import type { Turn } from '../commands/turn.js';
import { keyOverheadBytes, largeCommandWindow, pipelinedKeysMax } from '../limits.js';
import { type ErrorReply, type Reply, sizeOf } from '../resp/reply.js';
import type { Statistics } from '../statistics.js';
import { isUnknown, noRoom, partlyApplied } from '../store/failures.js';
import type { Job, JobSink } from '../store/job.js';
import type { Store } from '../store/store.js';
import type { Entry } from '../values/value.js';
import type { Slot } from './pipeline.js';
import { TransactionOrder } from './transaction-order.js';

/** Runs the steps of a command concurrently, and ends its slot when all of them have finished. */
export function runPlan(plan: Plan, slot: Slot, store: Store, statistics: Statistics): void {
  const { pipeline } = slot;
  if (plan.steps.length === 0) {
    const reply = plan.combine([]);
    pipeline.hold(slot, sizeOf(reply), 1);
    finish(plan, slot, reply);
    return;
  }
  holdKeys(plan, slot);
  new Run(plan, slot, store.queues, statistics, undefined, store.throttle.counterOf(plan)).submit();
}

/** All keys count, so the pipeline stays full and no later command overtakes a step that is not submitted yet. */
export function holdKeys(plan: Plan, slot: Slot): void {
  const keys = Math.max(1, keyCountOf(plan));
  slot.pipeline.hold(slot, Math.min(keys, pipelinedKeysMax) * keyOverheadBytes, keys);
}

export function keyCountOf({ steps }: Plan): number {
  return steps.reduce((sum, step) => sum + ('uses' in step ? step.uses.length : 1), 0);
}

export function finish(plan: Plan, slot: Slot, reply: Reply): void {
  const epilogue = plan.epilogueOf?.(reply);
  if (epilogue === undefined) slot.pipeline.end(slot, reply);
  else slot.pipeline.endAfter(slot, epilogue);
}

export class Run {
  readonly #replies: Reply[];
  readonly #order: TransactionOrder | undefined;
  #submitted = 0;
  #ended = 0;
  #isSubmitting = false;
  #failure: ErrorReply | undefined;
  #mayHaveWritten = false;

  constructor(
    readonly plan: Plan,
    readonly slot: Slot,
    readonly sink: JobSink,
    readonly statistics: Statistics,
    /** By default the reply ends the slot. */
    readonly onEnd?: (reply: Reply) => void,
    readonly countSteps?: (change: number) => void,
  ) {
    this.#replies = new Array<Reply>(plan.steps.length);
    this.#order = plan.positions && new TransactionOrder(slot, plan.positions);
  }

  /**
   * Submits all steps, or fills the window of a large command. It guards against recursion, because an overdue step fails during its
   * submission and so calls this method again.
   */
  submit(): void {
    if (this.#isSubmitting) return;
    this.#isSubmitting = true;
    const { steps } = this.plan;
    const window = this.#isLarge ? largeCommandWindow : Infinity;
    while (this.#submitted < Math.min(steps.length, this.#ended + window)) {
      const index = this.#submitted++;
      this.countSteps?.(1);
      this.sink.submit(new StepJob(steps[index]!, this, index));
    }
    this.#isSubmitting = false;
  }

  get stepsLeft(): number {
    return this.plan.steps.length - this.#ended;
  }

  get nextTurn(): Turn | undefined {
    // A transaction that runs key by key may still have messages to send after its last step.
    if (this.#order !== undefined) return undefined;
    let { next } = this.slot;
    while (next?.reply !== undefined) ({ next } = next);
    return next;
  }

  turnOf(index: number): Turn {
    return this.#order?.turnOf(index) ?? this.slot;
  }

  succeed(index: number, reply: Reply): void {
    const { plan, slot } = this;
    const onlyReads = plan.steps[index]!.hint.kind === 'reads';
    this.#mayHaveWritten ||= !onlyReads;
    if (this.#isReplyUnused) this.#replies.length = 0;
    else {
      // A script finds its messages by the identity of its reply.
      const shared = plan.messagesOf === undefined ? slot.pipeline.values.intern(reply) : reply;
      if (!slot.pipeline.holdReply(slot, shared, { mayRefuse: onlyReads })) {
        this.fail(index, noRoom);
        return;
      }
      this.#replies[index] = shared;
    }
    // Like a long pipeline, a large command does not time out while it makes progress.
    if (this.#isLarge && this.#failure === undefined) slot.pipeline.renew(slot);
    this.#end(index);
  }

  fail(index: number, failure: ErrorReply): void {
    this.#failure ??= failure;
    this.#mayHaveWritten ||= isUnknown(failure);
    this.#end(index);
  }

  /** The messages of a command depend on its reply, and must be sent even if its client has gone. */
  get #isReplyUnused(): boolean {
    return this.slot.pipeline.isAbandoned && this.plan.messagesOf === undefined;
  }

  get #isLarge(): boolean {
    return this.plan.steps.length > pipelinedKeysMax;
  }

  #end(index: number): void {
    this.countSteps?.(-1);
    this.#order?.end(index);
    if (++this.#ended < this.plan.steps.length) {
      this.submit();
      return;
    }
    const { slot, onEnd } = this;
    const reply = this.#isReplyUnused ? null : this.#reply();
    if (onEnd === undefined) finish(this.plan, slot, reply);
    else onEnd(reply);
  }

  #reply(): Reply {
    if (this.#failure === undefined) return this.plan.combine(this.#replies);
    return this.#mayHaveWritten ? partlyApplied(this.#failure) : this.#failure;
  }
}

class StepJob implements Job {
  isHeld = false;
  seen: Entry | undefined = undefined;
  hasFoundKey: boolean | undefined = undefined;
  needsCommit: boolean;
  readonly uses: readonly Use[];
  readonly turn: Turn;

  constructor(
    readonly step: Step,
    readonly run: Run,
    readonly index: number,
  ) {
    this.uses = usesOf(step);
    this.needsCommit = this.uses.length > 1;
    this.turn = run.turnOf(index);
  }

  get nextTurn(): Turn | undefined {
    return this.run.plan.steps.length > 1 ? undefined : this.run.nextTurn;
  }

  runKeyByKey(sink: JobSink): Promise<Reply> | undefined {
    const { step, run } = this;
    return ('run' in step ? step.keyByKey?.(run.slot) : undefined)?.then((plan) =>
      plan.steps.length === 0
        ? plan.combine([])
        : new Promise((resolve) => new Run(plan, run.slot, sink, run.statistics, resolve).submit()),
    );
  }

  succeed(reply: Reply): void {
    if (this.step.hint.kind === 'reads' && this.hasFoundKey !== undefined)
      this.run.statistics[this.hasFoundKey ? 'hits' : 'misses'] += 1;
    this.run.succeed(this.index, reply);
  }

  fail(reply: ErrorReply): void {
    this.run.fail(this.index, reply);
  }
}
