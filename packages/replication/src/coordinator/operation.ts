import { toKvError } from '@kv/errors';

import { neverSentError } from '../errors.js';
import type { Core, OperationEvent } from '../quorum/core.js';
import type { Caller, RunningOperation } from './caller.js';
import { boundedTimeoutMs, type Context } from './context.js';
import type { CallOptions } from './requests.js';
import type { Waiting } from './soft-timeouts.js';

/**
 * One operation from its request to its result: who waits for it, how long, and the core that decides where more has to be decided
 * than a batch can.
 */
export abstract class Operation<Input, Effect, Result> implements RunningOperation, Waiting {
  protected readonly context: Context;
  /** What it went out with, as long as that decides; told when its caller waits no longer. */
  batch: { release(operation: unknown): void } | undefined = undefined;
  /** Why its caller gave up. */
  protected cause: unknown = undefined;
  readonly #timeoutMs: number;
  /** By the monotonic clock; 0 = its time has not begun. */
  #deadlineAtMs = 0;
  /** Undefined = it was told. */
  #caller: Caller<Result> | undefined;
  #core: Core<Input, Effect> | undefined = undefined;
  #cancelTimer: (() => void) | undefined = undefined;
  /** What it was handed over to. */
  #successor: RunningOperation | undefined = undefined;

  constructor(context: Context, options: CallOptions, caller: Caller<Result>) {
    this.context = context;
    this.#timeoutMs = boundedTimeoutMs(context, options);
    this.#caller = caller;
  }

  protected abstract execute(effect: Effect): void;

  get isOver(): boolean {
    return this.#caller === undefined;
  }

  get hasCore(): boolean {
    return this.#core !== undefined;
  }

  /** Its time begins, unless it has. */
  deadlineAtMs(nowMs: number): number {
    if (this.#deadlineAtMs === 0) this.#deadlineAtMs = nowMs + this.#timeoutMs;
    return this.#deadlineAtMs;
  }

  /** Whole milliseconds, at least 1. */
  protected timeLeftMs(): number {
    const nowMs = this.context.clock.monotonicMs();
    return Math.max(1, Math.ceil(this.deadlineAtMs(nowMs) - nowMs));
  }

  protected elapsedMs(): number {
    const nowMs = this.context.clock.monotonicMs();
    return nowMs + this.#timeoutMs - this.deadlineAtMs(nowMs);
  }

  /** The deadline has passed, whether or not its timer came: after a pause of the process it may come last. */
  protected isLate(): boolean {
    const nowMs = this.context.clock.monotonicMs();
    return nowMs > this.deadlineAtMs(nowMs);
  }

  /** From now on the operation ends by itself when its time is over. */
  protected watchTime(): void {
    const { clock, options, softTimeouts } = this.context;
    const nowMs = clock.monotonicMs();
    if (this.deadlineAtMs(nowMs) - nowMs > options.softTimeoutMs) softTimeouts.watch(this, nowMs);
    else this.#timeDeadline();
  }

  /** Its batch has done what the core wants at the start. */
  protected runBy(core: Core<Input, Effect>, start: Input): void {
    this.#core = core;
    this.watchTime();
    this.input(start);
  }

  protected input(input: Input | OperationEvent): void {
    const core = this.#core;
    if (core === undefined || this.isOver) return;
    try {
      for (const effect of core.step(input)) this.execute(effect);
    } catch (error) {
      this.reject(this.defect(error));
    }
  }

  /** Another operation goes on with its caller and the time that is left: in the next epoch (rule 21), or in the queue of its key. */
  protected handOver(begin: (options: CallOptions, caller: Caller<Result>) => RunningOperation): void {
    const options = { timeoutMs: this.timeLeftMs() };
    const caller = this.#take();
    if (caller !== undefined) this.#successor = begin(options, caller);
  }

  /** Whatever went wrong must reach the caller, not the process. */
  protected defect(error: unknown): unknown {
    return toKvError(error);
  }

  onSoftTimeout(): void {
    this.#timeDeadline();
    this.input(softTimeout);
  }

  onDeadline(): void {
    this.#end('deadline');
  }

  abandon(cause?: unknown): void {
    this.#successor?.abandon(cause);
    this.cause = cause;
    this.#end('client-gone');
  }

  resolve(result: Result): void {
    this.#take()?.resolve(result);
  }

  reject(error: unknown): void {
    this.#take()?.reject(error);
  }

  #end(kind: 'deadline' | 'client-gone'): void {
    if (this.isOver) return;
    this.batch?.release(this);
    if (this.#core === undefined) this.reject(neverSentError(kind, this.cause));
    else this.input({ kind });
  }

  #timeDeadline(): void {
    const { clock, timers } = this.context;
    const nowMs = clock.monotonicMs();
    const leftMs = Math.max(0, this.deadlineAtMs(nowMs) - nowMs);
    this.#cancelTimer ??= timers.after(leftMs, () => this.onDeadline());
  }

  #take(): Caller<Result> | undefined {
    const caller = this.#caller;
    this.#caller = undefined;
    this.#core = undefined;
    this.#cancelTimer?.();
    return caller;
  }
}

const softTimeout: OperationEvent = { kind: 'soft-timeout' };
