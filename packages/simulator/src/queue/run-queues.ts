/**
 * Lets two producers add jobs to a queue whose workers are killed and frozen, and two others to a queue with one worker. The wall
 * clocks of all these processes jump. After the faults, both queues must drain.
 */
import { isKvError } from '@kv/client';
import type { Job, Worker } from '@kv/queue';

import type { Plan } from '../plan/plan.js';
import type { PlannedQueue } from '../plan/profile.js';
import { effectKeyOf, JobLedger, type JobRecord, orderKeyOf } from './job-ledger.js';
import { dayMs, leaseMs, outcomeOf, QueueFleet, type QueuesRun } from './queue-fleet.js';
import type { QueueProcess } from './queue-process.js';

export class Queues {
  readonly #fleet: QueueFleet;
  readonly #ledger: JobLedger;
  readonly #producers: QueueProcess[];
  readonly #loneWorker: QueueProcess;
  readonly #produced: Promise<JobRecord[]>[];

  /** Starts the processes. Call `finish` after the faults have stopped. */
  constructor({ seed }: Plan, { hasSteadyClocks }: PlannedQueue, run: QueuesRun) {
    const fleet = new QueueFleet(seed, run);
    this.#fleet = fleet;
    this.#ledger = new JobLedger(run, hasSteadyClocks);
    void fleet.runHarmedWorkers('shared', (process) => this.#work(process, 3));
    this.#loneWorker = fleet.start('serial', (process) => this.#work(process, 1));
    this.#producers = ['shared', 'shared', 'serial', 'serial'].map((name) => fleet.start(name));
    this.#produced = this.#producers.map((producer, index) =>
      this.#produce(producer, { isSerial: index >= 2 }),
    );
  }

  async finish(): Promise<void> {
    this.#fleet.hasFaults = false;
    const produced = await Promise.all(this.#produced);
    const stored = await this.#fleet.drain(this.#producers[0]!, this.#ledger.jobs);
    if (stored !== undefined) this.#ledger.judge(stored);
    for (const jobs of produced.slice(2)) this.#ledger.judgeOrder(jobs);
    await this.#fleet.close();
  }

  #work(process: QueueProcess, concurrency: number): Worker {
    return process.queue.work((number, job) => this.#handle(this.#ledger.jobs[number]!, job, process), {
      ...this.#fleet.workerOptions,
      concurrency,
    });
  }

  async #handle(record: JobRecord, job: Job, process: QueueProcess): Promise<void> {
    const { random } = this.#fleet;
    const signal = record.number % 3 === 0 ? undefined : job.signal;
    const run = this.#ledger.begin(record, process, signal);
    const isHarmed = this.#fleet.hasFaults && process !== this.#loneWorker;
    const draw = isHarmed ? random.float() : 1;
    try {
      // A few jobs are long enough for extensions.
      await process.sleep(draw < 0.06 ? 2.5 * leaseMs : random.below(isHarmed ? 300 : 10));
      // A handler may give up when its signal aborts.
      if (signal?.aborted && !record.hasEffect) return;
      if (draw > 0.06 && draw < 0.16) throw new Error('the handler fails by chance');
      if (record.hasEffect) {
        await job.complete(async (tx) => {
          const key = effectKeyOf(record.number);
          tx.put(key, String(Number((await tx.get(key)) ?? 0) + 1));
          if (draw > 0.16 && draw < 0.19 && this.#fleet.hasFaults) process.freeze(2.2 * leaseMs);
        });
      }
      run.state = 'done';
    } catch (error) {
      run.state = 'failed';
      // A handler may catch a failure of complete, and its job must still run again.
      if (!isKvError(error) || record.number % 2 === 0) throw error;
    }
  }

  async #produce(producer: QueueProcess, { isSerial }: { readonly isSerial: boolean }): Promise<JobRecord[]> {
    const { random } = this.#fleet;
    const added: JobRecord[] = [];
    while (this.#fleet.hasFaults) {
      const kind = random.pick(['plain', 'plain', 'plain', 'id', 'order', 'bulk'] as const);
      const jobs = Array.from({ length: kind === 'bulk' ? 4 : 1 }, () =>
        this.#ledger.add(kind, random.float() < 0.5),
      );
      const delayMs = isSerial ? 0 : random.pick([0, 0, random.below(3_000)]);
      const outcome = await this.#add(producer, jobs, delayMs).then(() => 'ok' as const, outcomeOf);
      // Either of the two calls may have added a job with an id.
      for (const job of jobs) job.outcome = kind === 'id' && outcome !== 'ok' ? 'unknown' : outcome;
      added.push(...jobs);
      await producer.sleep(random.float() < 0.5 ? 0 : random.below(1_200));
    }
    return added;
  }

  async #add(producer: QueueProcess, jobs: readonly JobRecord[], delayMs: number): Promise<unknown> {
    const { store, queue } = producer;
    const { kind, number } = jobs[0]!;
    switch (kind) {
      case 'plain':
        return queue.add(number, { delayMs });
      case 'bulk':
        return queue.addMany(jobs.map((job) => ({ data: job.number, delayMs })));
      case 'id': {
        const add = () => queue.add(number, { id: `job ${number}`, delayMs, keepIdMs: dayMs });
        await add();
        // The job may have ended meanwhile.
        await producer.sleep(this.#fleet.random.below(500));
        return add();
      }
      case 'order':
        return store.transaction(async (tx) => {
          tx.put(orderKeyOf(number), 'paid');
          await queue.in(tx).add(number, { delayMs });
        });
    }
  }
}
