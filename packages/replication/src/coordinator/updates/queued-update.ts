import { KvError } from '@kv/errors';

import { updateError } from '../../errors.js';
import type { Caller } from '../caller.js';
import type { Context } from '../context.js';
import { Operation } from '../operation.js';
import type { CallOptions } from '../requests.js';
import type { UpdateRequest, UpdateResult } from './update.js';

/** An update from the moment at which it joins the queue of its key: who waits for it, how long, and what its failure would mean. */
export class QueuedUpdate extends Operation<never, never, UpdateResult> {
  readonly request: UpdateRequest;
  /** The tries that hold a change of it. Without one its failure is a promise that nothing was applied (rule 31). */
  tries = 0;
  /** Why its function is not run again. It still gets its result if one of its tries turns out to have taken effect. */
  obstacle: KvError | undefined = undefined;
  readonly #queue: Set<QueuedUpdate>;

  constructor(
    context: Context,
    { request, queue }: { readonly request: UpdateRequest; readonly queue: Set<QueuedUpdate> },
    options: CallOptions,
    caller: Caller<UpdateResult>,
  ) {
    super(context, options, caller);
    this.request = request;
    this.#queue = queue;
    queue.add(this);
    this.watchTime();
  }

  /** Past its deadline it is not applied any more, also where the timer is late (rule 4). */
  isAwaited(): boolean {
    if (!this.isOver && this.isLate()) this.onDeadline();
    return !this.isOver;
  }

  /** It leaves its batch. */
  leave(obstacle: KvError): void {
    if (this.tries === 0) this.fail(obstacle);
    else this.obstacle = obstacle;
  }

  fail(error: unknown): void {
    this.#queue.delete(this);
    this.reject(updateError(error, this.request, this.tries === 0 ? 'not-applied' : 'unknown'));
  }

  override onDeadline(): void {
    this.fail(this.obstacle ?? new KvError('timeout', 'the deadline passed in the queue of the key'));
  }

  override abandon(cause?: unknown): void {
    this.fail(new KvError('timeout', 'the caller gave up', { cause }));
  }

  /** Its batch decides; it has no core of its own. */
  protected execute(): void {}
}
