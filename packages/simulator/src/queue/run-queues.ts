/**
 * Lets two producers add jobs to a queue whose workers are killed and frozen, and two others to a queue with one worker. The wall
 * clocks of all these processes jump. After the faults, both queues must drain.
 */
import { isKvError } from '@kv/client';
import type { Job, Worker } from '@kv/queue';
import { createSeededRandom, type SeededRandom } from '@kv/testing';

import type { ConnectPorts } from '../machines/connect-client.js';
import type { SimulatedCluster } from '../machines/simulated-cluster.js';
import type { Plan, PlannedQueue } from '../plan/plan.js';
import { effectKeyOf, JobLedger, type JobRecord, orderKeyOf } from './job-ledger.js';
import { QueueProcess } from './queue-process.js';

type QueuesRun = ConnectPorts & Pick<SimulatedCluster, 'clients' | 'evidence'>;

interface WorkerProcess {
  readonly process: QueueProcess;
  readonly worker: Worker;
}

const leaseMs = 2_000;
const dayMs = 86_400_000;

/** Both queues must be empty this long after the last fault. */
const drainMsMax = 90_000;

export class Queues {
  readonly #seed: number;
  readonly #run: QueuesRun;
  readonly #ledger: JobLedger;
  readonly #random: SeededRandom;
  readonly #producers: QueueProcess[];
  readonly #workers: WorkerProcess[];
  readonly #loneWorker: WorkerProcess;
  readonly #produced: Promise<JobRecord[]>[];
  #started = 0;
  #hasFaults = true;

  /** Starts the processes. Call `finish` after the faults have stopped. */
  constructor({ seed }: Plan, { hasSteadyClocks }: PlannedQueue, run: QueuesRun) {
    this.#seed = seed;
    this.#run = run;
    this.#ledger = new JobLedger(run, hasSteadyClocks);
    this.#random = createSeededRandom(seed * 1_000 + 6);
    this.#workers = Array.from({ length: this.#random.pick([1, 3, 5]) }, () =>
      this.#startWorker('shared', 3),
    );
    this.#loneWorker = this.#startWorker('serial', 1);
    this.#producers = ['shared', 'shared', 'serial', 'serial'].map((name) => this.#start(name));
    this.#produced = this.#producers.map((producer, index) =>
      this.#produce(producer, { isSerial: index >= 2 }),
    );
    void this.#harm();
  }

  async finish(): Promise<void> {
    const { world, evidence } = this.#run;
    this.#hasFaults = false;
    const produced = await Promise.all(this.#produced);
    const endMs = world.nowMs + drainMsMax;
    // An add whose outcome is unknown may still take effect.
    await world.sleep(6_000);
    let stored = await this.#storedOnceDrained();
    for (; stored === undefined && world.nowMs < endMs; stored = await this.#storedOnceDrained())
      await world.sleep(1_000);
    if (stored === undefined)
      evidence.object('jobs-kept', undefined, `jobs are left ${drainMsMax} ms after the last fault`);
    else this.#ledger.judge(stored);
    for (const jobs of produced.slice(2)) this.#ledger.judgeOrder(jobs);
    const workers = [...this.#workers, this.#loneWorker];
    await Promise.all(workers.map(({ worker }) => worker.close()));
    for (const { client } of [...this.#producers, ...workers.map(({ process }) => process)])
      await client.close();
  }

  /** Returns the effects and the orders, unless a job is left or the cluster fails. */
  async #storedOnceDrained(): Promise<Map<string, string> | undefined> {
    const { store } = this.#producers[0]!;
    const read = async (): Promise<Map<string, string> | undefined> => {
      // A job that moves to a later key between two pages is found by the next one.
      for await (const key of store.keys({ prefix: 'queue:' }))
        if (/:(job|dead):/.test(key)) return undefined;
      return new Map(await Array.fromAsync(store.entries({ prefix: 'shop:' })));
    };
    return read().catch((error: unknown) => void outcomeOf(error));
  }

  #start(queueName: string): QueueProcess {
    const { clients } = this.#run;
    const number = (this.#started += 1);
    const host = clients[number % clients.length]!.process.name;
    const process = new QueueProcess({ seed: this.#seed, number, host, queueName }, this.#run);
    this.#jumpClock(process);
    return process;
  }

  #startWorker(queueName: string, concurrency: number): WorkerProcess {
    const process = this.#start(queueName);
    const onError = (error: unknown): void =>
      this.#run.world.trace.line(this.#run.world.nowMs, 'queue', () => `a worker reports ${String(error)}`);
    const options = { concurrency, leaseMs, attempts: 1_000, backoffMs: () => 200, onError };
    const worker = process.queue.work(
      (number, job) => this.#handle(this.#ledger.jobs[number]!, job, process),
      options,
    );
    return { process, worker };
  }

  async #handle(record: JobRecord, job: Job, process: QueueProcess): Promise<void> {
    const random = this.#random;
    const signal = record.number % 3 === 0 ? undefined : job.signal;
    const run = this.#ledger.begin(record, process, signal);
    const isHarmed = this.#hasFaults && process !== this.#loneWorker.process;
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
          tx.put(key, `${(await tx.get(key)) ?? ''}x`);
          if (draw > 0.16 && draw < 0.19 && this.#hasFaults) process.freeze(2.2 * leaseMs);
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
    const random = this.#random;
    const added: JobRecord[] = [];
    while (this.#hasFaults) {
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
        await producer.sleep(this.#random.below(500));
        return add();
      }
      case 'order':
        return store.transaction(async (tx) => {
          tx.put(orderKeyOf(number), 'paid');
          await queue.in(tx).add(number, { delayMs });
        });
    }
  }

  /** A new process replaces each dead worker. */
  async #harm(): Promise<void> {
    const random = this.#random;
    for (;;) {
      await this.#run.world.sleep(random.below(2_500));
      if (!this.#hasFaults) return;
      const index = random.below(this.#workers.length);
      const { process } = this.#workers[index]!;
      const draw = random.float();
      if (draw < 0.3) process.freeze(random.below(3 * leaseMs));
      else if (draw < 0.7)
        this.#jumpClock(random.pick([process, this.#loneWorker.process, ...this.#producers]));
      else {
        process.kill();
        this.#workers[index] = this.#startWorker('shared', 3);
      }
    }
  }

  #jumpClock({ clock }: QueueProcess): void {
    clock.jump(this.#random.pick([0, 900, 3_000, dayMs, 400 * dayMs]) * this.#random.pick([1, -1]));
  }
}

/** Faults make calls fail. No fault explains an invalid argument, or an error of another class. */
function outcomeOf(error: unknown): JobRecord['outcome'] {
  if (!isKvError(error) || error.code === 'invalid-argument') throw error;
  return error.outcome ?? 'unknown';
}
