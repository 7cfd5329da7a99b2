import { type ErrorCode, isKvError } from '@kv/client';

import { nameOf } from '../commands/step.js';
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
    if (fits && last?.hasSuccessors === false) return last.add(job);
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

  /** A job that falls back to single operations keeps its place, and uses queues of its own. So no later job overtakes it. */
  async #commit(jobs: readonly Job[]): Promise<Answers> {
    try {
      return await commit(jobs, this.#ports.client, this.#ports.clock);
    } catch (error) {
      const isRefused =
        isKvError(error) && error.outcome === 'not-applied' && commitRefusals.includes(error.code);
      if (!isRefused || jobs.length > 1) throw error;
      const reply = jobs[0]!.runKeyByKey(new Queues(this.#ports, this.#all));
      if (reply !== undefined) return { jobs, replies: [await reply] };
      if (error.code !== 'invalid-argument') throw error;
      return { jobs, replies: [beyondCommit(error.message).reply] };
    }
  }
}
