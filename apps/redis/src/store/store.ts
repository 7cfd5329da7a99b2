import { isKvError, type KvError } from '@kv/client';

import { nameOf } from '../commands/step.js';
import { checkIntervalMs, checkTimeoutMs, outageMs } from '../limits.js';
import type { Client, Clock, GatewayPorts } from '../ports.js';
import { isPassing } from './failures.js';
import type { Job } from './job.js';
import { KeyQueue, type KeyQueuePorts } from './key-queue.js';

/** The cluster as one user sees it. All connections with the same token share it. */
export class Store {
  readonly client: Client;
  readonly #clock: Clock;
  readonly #queues = new Map<string, KeyQueue>();
  readonly #queuePorts: KeyQueuePorts;
  #isAccepted = false;
  /** Why the last check failed. */
  #failure: KvError | undefined;
  #checkedAtMs = -Infinity;
  #answeredAtMs = -Infinity;
  #check: Promise<void> | undefined;

  constructor(client: Client, { clock, report }: GatewayPorts) {
    this.client = client;
    this.#clock = clock;
    this.#queuePorts = {
      client,
      clock,
      report,
      onEmpty: (name) => this.#queues.delete(name),
      onSuccess: () => (this.#answeredAtMs = clock.monotonicMs()),
      onFailure: (error) => {
        if (error.code === 'unauthenticated') this.#note(error);
      },
    };
  }

  /** The cluster took its credentials when it last answered. */
  get isAccepted(): boolean {
    return this.#isAccepted;
  }

  /** Why no node answers; undefined while one does. A node that refuses the credentials has answered. */
  get outage(): KvError | undefined {
    if (this.#failure === undefined || this.#isRefused) return undefined;
    return this.#clock.monotonicMs() - this.#answeredAtMs > outageMs ? this.#failure : undefined;
  }

  /** `outage` says nothing until `check` has been called. */
  get needsCheck(): boolean {
    return this.#checkedAtMs === -Infinity || (this.#isRefused && this.#isCheckDue);
  }

  /**
   * Asks the cluster whether it takes the credentials. While it cannot be reached, its last answer stands.
   *
   * @throws KvError
   */
  async authenticate(timeoutMs: number): Promise<void> {
    try {
      await this.client.ready({ timeoutMs });
      this.#note(undefined);
    } catch (error) {
      if (!isKvError(error)) throw error;
      this.#note(error);
      if (!this.#isAccepted) throw error;
    }
  }

  /** Brings `isAccepted` and `outage` up to date. */
  check(): Promise<void> {
    return (this.#check ??= this.authenticate(checkTimeoutMs)
      .catch(() => undefined)
      .finally(() => (this.#check = undefined)));
  }

  submit(job: Job): void {
    const name = nameOf(job.step.key);
    let queue = this.#queues.get(name);
    if (queue === undefined) this.#queues.set(name, (queue = new KeyQueue(name, this.#queuePorts)));
    queue.add(job);
  }

  sweep(monotonicMs: number): void {
    // Refused credentials are checked only on demand, since nodes count each refusal for their operators.
    if (this.#isCheckDue && !this.#isRefused) void this.check();
    // A queue notices overdue jobs by itself only between two batches.
    for (const queue of this.#queues.values()) {
      queue.failOverdue(monotonicMs);
      queue.start();
    }
  }

  get #isRefused(): boolean {
    return this.#failure?.code === 'unauthenticated';
  }

  get #isCheckDue(): boolean {
    return this.#clock.monotonicMs() - this.#checkedAtMs >= checkIntervalMs;
  }

  #note(failure: KvError | undefined): void {
    this.#failure = failure;
    this.#isAccepted = failure === undefined || (this.#isAccepted && isPassing(failure));
    this.#checkedAtMs = this.#clock.monotonicMs();
    if (failure === undefined || this.#isRefused) this.#answeredAtMs = this.#checkedAtMs;
  }
}
