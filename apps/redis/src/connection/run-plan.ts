import type { Entry, Plan, Step } from '../commands/step.js';
import type { ErrorReply, Reply } from '../resp/reply.js';
import { isUnknown, partlyApplied } from '../store/failures.js';
import type { Job, Turn } from '../store/job.js';
import type { Store } from '../store/store.js';
import type { Slot } from './pipeline.js';
import { TransactionOrder } from './transaction-order.js';

/** Runs the steps of a command side by side, and ends its slot when all have ended. */
export function runPlan(plan: Plan, slot: Slot, store: Store): void {
  if (plan.steps.length === 0) {
    slot.pipeline.end(slot, plan.combine([]));
    return;
  }
  const run = new Run(plan, slot);
  plan.steps.forEach((step, index) => store.submit(new StepJob(step, run, index)));
}

class Run {
  readonly #replies: Reply[];
  readonly #order: TransactionOrder | undefined;
  #left: number;
  #failure: ErrorReply | undefined;
  #mayHaveWritten = false;

  constructor(
    readonly plan: Plan,
    readonly slot: Slot,
  ) {
    this.#left = plan.steps.length;
    this.#replies = new Array<Reply>(this.#left);
    this.#order = plan.positions && new TransactionOrder(slot, plan.positions);
  }

  turnOf(index: number): Turn {
    return this.#order?.turnOf(index) ?? this.slot;
  }

  succeed(index: number, reply: Reply): void {
    this.#replies[index] = reply;
    this.#mayHaveWritten ||= this.plan.steps[index]!.hint.kind !== 'reads';
    if (ArrayBuffer.isView(reply)) this.slot.pipeline.hold(this.slot, reply.length);
    this.#end(index);
  }

  fail(index: number, failure: ErrorReply): void {
    this.#failure ??= failure;
    this.#mayHaveWritten ||= isUnknown(failure);
    this.#end(index);
  }

  #end(index: number): void {
    this.#order?.end(index);
    if (--this.#left > 0) return;
    const failure = this.#failure && (this.#mayHaveWritten ? partlyApplied(this.#failure) : this.#failure);
    this.slot.pipeline.end(this.slot, failure ?? this.plan.combine(this.#replies));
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
