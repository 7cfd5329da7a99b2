/** Where updates enter a coordinator. It outlasts the epochs, so that a change of members never gives a key two queues here. */
import type { Batcher } from '../batching/batcher.js';
import { type Caller, promised, type RunningOperation, started } from '../caller.js';
import { Read } from '../reads/read.js';
import type { CallOptions, GetResult } from '../requests.js';
import { ForwardedUpdate, queueOwnersOf } from './forwarding.js';
import type { UpdateRequest, UpdateResult } from './update.js';
import { UpdateQueues } from './update-queues.js';

export class Updates {
  readonly #current: () => Batcher;
  readonly #queues: UpdateQueues;

  /** @param current returns the batcher of the newest view */
  constructor(current: () => Batcher) {
    this.#current = current;
    this.#queues = new UpdateQueues({
      newest: () => current().context,
      read: (key, timeoutMs) =>
        promised<GetResult>(
          (caller) =>
            started(new Read(current(), { key, level: 'quorum', onPromise: 'fail' }, { timeoutMs }, caller)),
          undefined,
        ),
      hasBetterOwner: (key) => {
        const { context } = current();
        return queueOwnersOf(context, key)[0] !== context.placement.self;
      },
      random: () => current().context.random?.float() ?? 1,
    });
  }

  /** Sends the update to the queue of its key, on whichever owner keeps that queue. */
  submit(request: UpdateRequest, options: CallOptions, caller: Caller<UpdateResult>): RunningOperation {
    const { context } = this.#current();
    const owners = queueOwnersOf(context, request.key);
    if (owners[0] === context.placement.self) return this.#queues.add(request, options, caller);
    context.counters.forwardedUpdates += 1;
    return new ForwardedUpdate(context, { request, owners, queues: this.#queues }, options, caller);
  }

  /** Adds an update that another member has forwarded to this member's own queue. */
  queue(request: UpdateRequest, options: CallOptions, caller: Caller<UpdateResult>): RunningOperation {
    return this.#queues.add(request, options, caller);
  }
}
