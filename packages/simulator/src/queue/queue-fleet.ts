/** The processes of a run that use queues. Some workers are killed and frozen, and the wall clocks of all processes jump. */
import { isKvError } from '@kv/client';
import type { Worker } from '@kv/queue';
import { createSeededRandom, type SeededRandom } from '@kv/testing';

import type { ConnectPorts } from '../machines/connect-client.js';
import type { SimulatedCluster } from '../machines/simulated-cluster.js';
import type { JobRecord } from './job-ledger.js';
import { QueueProcess } from './queue-process.js';

export type QueuesRun = ConnectPorts & Pick<SimulatedCluster, 'clients' | 'evidence'>;

type Work = (process: QueueProcess) => Worker;

export const leaseMs = 2_000;
export const dayMs = 86_400_000;

/** An add whose outcome is unknown may take effect for this long. */
const lateAddMsMax = 6_000;

export class QueueFleet {
  readonly random: SeededRandom;
  /** No job dies of its attempts, and errors only go into the trace. */
  readonly workerOptions = {
    leaseMs,
    attempts: 1_000,
    backoffMs: () => 200,
    onError: (error: unknown): void =>
      this.#run.world.trace.line(this.#run.world.nowMs, 'queue', () => `a worker reports ${String(error)}`),
  };
  hasFaults = true;
  readonly #seed: number;
  readonly #run: QueuesRun;
  readonly #drainMsMax: number;
  /** The living processes, with their workers. */
  readonly #processes = new Map<QueueProcess, Worker | undefined>();
  #started = 0;

  /** @param drainMsMax The queues must be empty this long after the last fault. */
  constructor(seed: number, run: QueuesRun, drainMsMax = 90_000) {
    this.#drainMsMax = drainMsMax;
    this.#seed = seed;
    this.#run = run;
    this.random = createSeededRandom(seed * 1_000 + 6);
  }

  /** Starts a process that is never killed or frozen. */
  start(queueName: string, work?: Work): QueueProcess {
    const { clients } = this.#run;
    const number = (this.#started += 1);
    const host = clients[number % clients.length]!.process.name;
    const process = new QueueProcess({ seed: this.#seed, number, host, queueName }, this.#run);
    this.#jumpClock(process);
    this.#processes.set(process, work?.(process));
    return process;
  }

  kill(process: QueueProcess): void {
    process.kill();
    this.#processes.delete(process);
  }

  /** Starts up to five workers, and harms them until the faults stop. A new process replaces each dead one. */
  async runHarmedWorkers(queueName: string, work: Work): Promise<void> {
    const { random } = this;
    const { world } = this.#run;
    const workers = Array.from({ length: random.pick([1, 3, 5]) }, () => this.start(queueName, work));
    for (;;) {
      await world.sleep(random.below(2_500));
      if (!this.hasFaults) return;
      const index = random.below(workers.length);
      const process = workers[index]!;
      const draw = random.float();
      if (draw < 0.3) process.freeze(random.below(3 * leaseMs));
      else if (draw < 0.7) this.#jumpClock(random.pick([...this.#processes.keys()]));
      else {
        this.kill(process);
        workers[index] = this.start(queueName, work);
      }
    }
  }

  /** Waits until the queues have no unfinished job, and returns the effects and the orders. It objects if that takes too long. */
  async drain(process: QueueProcess, jobs: readonly JobRecord[]): Promise<Map<string, string> | undefined> {
    const read = async (): Promise<Map<string, string> | undefined> => {
      // A job that moves to a later key between two pages is found by the next one.
      for await (const key of process.store.keys({ prefix: 'queue:' }))
        if (/^queue:\w+:(job|lane):/.test(key)) return undefined;
      return process.readShop();
    };
    if (jobs.some(({ outcome }) => outcome === 'unknown')) await this.#run.world.sleep(lateAddMsMax);
    return this.waitFor('jobs are left', () => read().catch((error: unknown) => void outcomeOf(error)));
  }

  /** Asks once a second until there is an answer, or objects with the complaint. */
  async waitFor<Answer>(
    complaint: string,
    ask: () => Promise<Answer | undefined> | Answer | undefined,
    checker: 'jobs-kept' | 'job-stalls' = 'jobs-kept',
  ): Promise<Answer | undefined> {
    const { world, evidence } = this.#run;
    const endMs = world.nowMs + this.#drainMsMax;
    while (world.nowMs < endMs) {
      const answer = await ask();
      if (answer !== undefined) return answer;
      await world.sleep(1_000);
    }
    evidence.object(checker, undefined, `${complaint} ${this.#drainMsMax} ms after the last fault`);
    return undefined;
  }

  async close(): Promise<void> {
    await Promise.all(this.#processes.values().map(async (worker) => worker?.close()));
    for (const { client } of this.#processes.keys()) await client.close();
  }

  #jumpClock({ clock }: QueueProcess): void {
    clock.jump(this.random.pick([0, 900, 3_000, dayMs, 400 * dayMs]) * this.random.pick([1, -1]));
  }
}

/** Faults make calls fail. No fault explains an invalid argument, or an error of another class. */
export function outcomeOf(error: unknown): JobRecord['outcome'] {
  if (!isKvError(error) || error.code === 'invalid-argument') throw error;
  return error.outcome ?? 'unknown';
}
