import { type ErrorCode, isKvError } from '@kv/client';

import { nameOf } from '../commands/step.js';
import { checkIntervalMs } from '../limits.js';
import type { Client } from '../ports.js';
import { Batch } from './batch.js';
import { commit } from './commit.js';
import type { Answers } from './draft.js';
import { beyondCommit } from './failures.js';
import type { Job, JobSink } from './job.js';
import { KeyQueue, type KeyQueuePorts } from './key-queue.js';

export interface QueuesPorts extends Omit<KeyQueuePorts, 'carryOut' | 'onEnd'> {
  readonly client: Client;
}

/** Single operations may succeed although a commit has failed with one of these: it is too large, a node is older, or the cluster is full. */
const commitRefusals: readonly ErrorCode[] = [
  'invalid-argument',
  'unimplemented',
  'memory-full',
  'disk-full',
];

/**
 * Orders the jobs of one user. A job joins the queue that is the last on all of its keys, unless another waits for that queue. If there is none, a new queue starts when the last
 * ones have ended. So a job waits only for earlier jobs, no two can wait for each other, and the commits of one gateway do not conflict.
 */
export class Queues implements JobSink {
  readonly #last = new Map<string, KeyQueue>();
  readonly #all: Set<KeyQueue>;
  readonly #ports: QueuesPorts;
  readonly #queuePorts: KeyQueuePorts;
  /** During an upgrade a commit is refused only after several attempts. Until this time, a job that may run key by key does not wait for that. */
  #hasOlderNodeUntilMs = -Infinity;

  constructor(ports: QueuesPorts, all = new Set<KeyQueue>()) {
    this.#ports = ports;
    this.#all = all;
    this.#queuePorts = {
      ...ports,
      carryOut: (jobs) => this.#carryOut(jobs),
      onEnd: (queue) => this.#forget(queue),
    };
  }

  submit(job: Job): void {
    const names = job.uses.map(({ key }) => nameOf(key));
    const last = this.#last.get(names[0]!);
    // A job on one key never joins a queue on several, because it would pay for a commit.
    const fits =
      names.length === 1 ? last?.names.length === 1 : names.every((name) => this.#last.get(name) === last);
    if (fits && last?.hasSuccessors === false) {
      last.add(job);
      return;
    }
    const queue = new KeyQueue(names, this.#queuePorts);
    for (const name of names) {
      this.#last.get(name)?.precede(queue);
      this.#last.set(name, queue);
    }
    this.#all.add(queue);
    queue.add(job);
  }

  /** A queue notices overdue jobs by itself only between two batches. */
  sweep(monotonicMs: number): void {
    for (const queue of this.#all) {
      queue.failOverdue(monotonicMs);
      queue.start();
    }
  }

  #forget(queue: KeyQueue): void {
    this.#all.delete(queue);
    for (const name of queue.names) if (this.#last.get(name) === queue) this.#last.delete(name);
  }

  #carryOut(jobs: readonly Job[]): Promise<Answers> {
    const { client, clock } = this.#ports;
    return jobs.every(({ uses }) => uses.length === 1)
      ? new Batch(jobs, client, clock).carryOut()
      : this.#commit(jobs);
  }

  async #commit(jobs: readonly Job[]): Promise<Answers> {
    const { client, clock } = this.#ports;
    const early = clock.monotonicMs() < this.#hasOlderNodeUntilMs ? this.#runKeyByKey(jobs[0]!) : undefined;
    if (early !== undefined) return early;
    try {
      return await commit(jobs, client, clock);
    } catch (error) {
      if (!isKvError(error) || error.outcome !== 'not-applied' || !commitRefusals.includes(error.code))
        throw error;
      if (error.code === 'unimplemented') this.#hasOlderNodeUntilMs = clock.monotonicMs() + checkIntervalMs;
      // The queue tries the jobs of a refused batch again one by one.
      if (jobs.length > 1) throw error;
      const answers = this.#runKeyByKey(jobs[0]!);
      if (answers !== undefined) return answers;
      if (error.code !== 'invalid-argument') throw error;
      return { jobs, replies: [beyondCommit(error.message).reply] };
    }
  }

  /** The job keeps its place meanwhile, and its steps use queues of their own. So no later job overtakes it. */
  #runKeyByKey(job: Job): Promise<Answers> | undefined {
    return job
      .runKeyByKey(new Queues(this.#ports, this.#all))
      ?.then((reply) => ({ jobs: [job], replies: [reply] }));
  }
}
