import { nameOf } from '@kv/watch';

import { batchOperationsMax } from '../../limits.js';
import type { Caller, RunningOperation } from '../caller.js';
import type { CallOptions } from '../requests.js';
import { QueuedUpdate } from './queued-update.js';
import type { UpdateRequest, UpdateResult } from './update.js';
import { type BatchPorts, UpdateBatch } from './update-batch.js';

/** A queue for each key that has updates in flight. It runs one batch at a time; what comes meanwhile is the next batch (rule 26). */
export class UpdateQueues {
  readonly #ports: BatchPorts;
  /** The queues, keyed by the key's bytes as a string. */
  readonly #queues = new Map<string, Set<QueuedUpdate>>();

  constructor(ports: BatchPorts) {
    this.#ports = ports;
  }

  add(request: UpdateRequest, options: CallOptions, caller: Caller<UpdateResult>): RunningOperation {
    const name = nameOf(request.key);
    let queue = this.#queues.get(name);
    if (queue === undefined) {
      queue = new Set();
      this.#queues.set(name, queue);
      void this.#serve(name, queue);
    }
    return new QueuedUpdate(this.#ports.newest(), { request, queue }, options, caller);
  }

  async #serve(name: string, queue: Set<QueuedUpdate>): Promise<void> {
    // A session submits all operations of a message in one turn. Waiting here puts them all into the first batch.
    await Promise.resolve();
    while (queue.size > 0) await new UpdateBatch(takeBatch(queue), this.#ports).run();
    this.#queues.delete(name);
  }
}

function takeBatch(queue: Set<QueuedUpdate>): QueuedUpdate[] {
  const batch = [];
  for (const update of queue) {
    if (batch.length === batchOperationsMax) break;
    batch.push(update);
    queue.delete(update);
  }
  return batch;
}
