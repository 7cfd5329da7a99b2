import { isKvError } from '@kv/client';

import { nameOf } from '../commands/step.js';
import type { Client, GatewayPorts } from '../ports.js';
import { isPassing } from './failures.js';
import type { Job } from './job.js';
import { KeyQueue, type KeyQueuePorts } from './key-queue.js';

/** The cluster as one user sees it. All connections with the same token share it. */
export class Store {
  readonly client: Client;
  readonly #queues = new Map<string, KeyQueue>();
  readonly #queuePorts: KeyQueuePorts;
  #isAccepted = false;

  constructor(client: Client, { clock, report }: GatewayPorts) {
    this.client = client;
    this.#queuePorts = { client, clock, report, onEmpty: (name) => this.#queues.delete(name) };
  }

  /** The cluster took its credentials when it was last asked. */
  get isAccepted(): boolean {
    return this.#isAccepted;
  }

  /**
   * Asks the cluster whether it takes the credentials. While it cannot be reached, its last answer stands.
   *
   * @throws KvError
   */
  async authenticate(timeoutMs: number): Promise<void> {
    try {
      await this.client.ready({ timeoutMs });
      this.#isAccepted = true;
    } catch (error) {
      this.#isAccepted &&= isKvError(error) && isPassing(error);
      if (!this.#isAccepted) throw error;
    }
  }

  submit(job: Job): void {
    const name = nameOf(job.step.key);
    let queue = this.#queues.get(name);
    if (queue === undefined) this.#queues.set(name, (queue = new KeyQueue(name, this.#queuePorts)));
    queue.add(job);
  }

  /** A queue notices by itself only between two batches. */
  failOverdue(monotonicMs: number): void {
    for (const queue of this.#queues.values()) {
      queue.failOverdue(monotonicMs);
      queue.start();
    }
  }
}
