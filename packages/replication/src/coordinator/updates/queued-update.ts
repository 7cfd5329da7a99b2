import { KvError } from '@kv/errors';

import { updateError } from '../../errors.js';
import type { UpdateRequest, UpdateResult } from '../../quorum/update.js';
import type { Caller } from '../caller.js';
import type { Context } from '../context.js';
import { remarkOnSickOwners } from '../health.js';
import { Operation } from '../operation.js';
import type { CallOptions } from '../requests.js';

/** An update that has joined the queue of its key. It holds the caller, the deadline, and the outcome that a failure would have. */
export class QueuedUpdate extends Operation<never, never, UpdateResult> {
  readonly request: UpdateRequest;
  /** The number of tries that include a change by this update. While it is 0, a failure is `not-applied` (rule *Update retries*). */
  tries = 0;
  /**
   * The error that keeps the update from running again. It still gets its result if one of its tries turns out to have taken effect.
   */
  obstacle: KvError | undefined = undefined;
  /** The queue in which it waits, and which it leaves when it fails. */
  readonly #queue: Set<QueuedUpdate> | undefined;

  constructor(
    context: Context,
    { request, queue }: { readonly request: UpdateRequest; readonly queue: Set<QueuedUpdate> | undefined },
    options: CallOptions,
    caller: Caller<UpdateResult>,
  ) {
    super(context, options, caller);
    this.request = request;
    this.#queue = queue;
    queue?.add(this);
    this.startTimeout();
  }

  /** Returns whether the caller still waits. An update is not applied after its deadline, even if the timer is late (rule *Giving up*). */
  isAwaited(): boolean {
    if (!this.isOver && this.isLate()) this.onDeadline();
    return !this.isOver;
  }

  /** Takes the update out of later ballots. It fails at once, unless one of its tries may have taken effect. */
  leave(obstacle: KvError): void {
    if (this.tries === 0) this.fail(obstacle);
    else this.obstacle = obstacle;
  }

  fail(error: unknown): void {
    this.#queue?.delete(this);
    this.reject(updateError(error, this.request, this.tries === 0 ? 'not-applied' : 'unknown'));
  }

  override onDeadline(): void {
    const remark = remarkOnSickOwners(this.context, this.request.key);
    const message = `the deadline passed while the update waited in the queue of its key${remark}`;
    this.fail(this.obstacle ?? new KvError('timeout', message));
  }

  override abandon(cause?: unknown): void {
    this.fail(new KvError('timeout', 'the caller gave up', { cause }));
  }

  /** The batch decides for the update, so there is no core and there are no effects. */
  protected execute(): void {}
}
