import type { Entry, Plan, Step } from '../commands/step.js';
import { keyOverheadBytes, largeCommandWindow, pipelinedKeysMax } from '../limits.js';
import { type ErrorReply, type Reply, sizeOf } from '../resp/reply.js';
import { isUnknown, partlyApplied } from '../store/failures.js';
import type { Job, Turn } from '../store/job.js';
import type { Store } from '../store/store.js';
import type { Slot } from './pipeline.js';
import { TransactionOrder } from './transaction-order.js';

/** Runs the steps of a command side by side, and ends its slot when all have ended. */
export function runPlan(plan: Plan, slot: Slot, store: Store): void {
  const { pipeline } = slot;
  if (plan.steps.length === 0) {
    const reply = plan.combine([]);
    pipeline.hold(slot, sizeOf(reply), 1);
    pipeline.end(slot, reply);
    return;
  }
  // All keys count, so the pipeline stays full and no later command overtakes a step that is not submitted yet.
  pipeline.hold(slot, Math.min(plan.steps.length, pipelinedKeysMax) * keyOverheadBytes, plan.steps.length);
  new Run(plan, slot, store).submit();
}

class Run {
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
    readonly store: Store,
  ) {
    this.#replies = new Array<Reply>(plan.steps.length);
    this.#order = plan.positions && new TransactionOrder(slot, plan.positions);
  }

  /** Submits all steps, or fills the window of a large command. An overdue step ends while it is submitted, which must not lead to a recursion. */
  submit(): void {
    if (this.#isSubmitting) return;
    this.#isSubmitting = true;
    const { steps } = this.plan;
    const window = this.#isLarge ? largeCommandWindow : Infinity;
    while (this.#submitted < Math.min(steps.length, this.#ended + window)) {
      const index = this.#submitted++;
      this.store.submit(new StepJob(steps[index]!, this, index));
    }
    this.#isSubmitting = false;
  }

  turnOf(index: number): Turn {
    return this.#order?.turnOf(index) ?? this.slot;
  }

  succeed(index: number, reply: Reply): void {
    const { plan, slot } = this;
    this.#mayHaveWritten ||= plan.steps[index]!.hint.kind !== 'reads';
    if (slot.pipeline.isAbandoned) this.#replies.length = 0;
    else {
      this.#replies[index] = reply;
      slot.pipeline.hold(slot, sizeOf(reply));
    }
    // A large command is not overdue while it advances, like a long pipeline.
    if (this.#isLarge && this.#failure === undefined) slot.pipeline.renew(slot);
    this.#end(index);
  }

  fail(index: number, failure: ErrorReply): void {
    this.#failure ??= failure;
    this.#mayHaveWritten ||= isUnknown(failure);
    this.#end(index);
  }

  get #isLarge(): boolean {
    return this.plan.steps.length > pipelinedKeysMax;
  }

  #end(index: number): void {
    this.#order?.end(index);
    if (++this.#ended < this.plan.steps.length) this.submit();
    else this.slot.pipeline.end(this.slot, this.slot.pipeline.isAbandoned ? null : this.#reply());
  }

  #reply(): Reply {
    if (this.#failure === undefined) return this.plan.combine(this.#replies);
    return this.#mayHaveWritten ? partlyApplied(this.#failure) : this.#failure;
  }
}

class StepJob implements Job {
  isHeld = false;
  seen: Entry | undefined = undefined;
  readonly turn: Turn;

  constructor(
    readonly step: Step,
    readonly run: Run,
    readonly index: number,
  ) {
    this.turn = run.turnOf(index);
  }

  succeed(reply: Reply): void {
    this.run.succeed(this.index, reply);
  }

  fail(reply: ErrorReply): void {
    this.run.fail(this.index, reply);
  }
}
