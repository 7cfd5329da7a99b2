/**
 * Mixes healthy jobs with jobs that crash their process, and with jobs that a provider refuses until all healthy ones are done.
 * The `onDead` of some jobs never ends. None of this may stall the queue, or kill a healthy job.
 */
import { type Job, RateLimitError, type Worker } from '@kv/queue';

import type { Plan } from '../plan/plan.js';
import type { PlannedQueue } from '../plan/profile.js';
import { QueueFleet, type QueuesRun } from './queue-fleet.js';
import type { QueueProcess } from './queue-process.js';

interface PlannedJob {
  readonly kind: 'healthy' | 'crashing' | 'refused';
  crashes: number;
  isDone: boolean;
}

const queueName = 'stalls';
const never = new Promise<never>(() => undefined);

export class StallingQueue {
  readonly #fleet: QueueFleet;
  readonly #judged: Promise<void>;

  /** Starts the processes. Call `finish` after the faults have stopped. */
  constructor({ seed }: Plan, _: PlannedQueue, run: QueuesRun) {
    this.#fleet = new QueueFleet(seed, run);
    this.#judged = runStalls(this.#fleet, run);
  }

  async finish(): Promise<void> {
    this.#fleet.hasFaults = false;
    await this.#judged;
    await this.#fleet.close();
  }
}

async function runStalls(fleet: QueueFleet, { evidence }: QueuesRun): Promise<void> {
  const { random } = fleet;
  const attempts = random.pick([2, 3, 4, 6]);
  const jobs: PlannedJob[] = [];
  const object = (text: string): void => evidence.object('job-stalls', undefined, text);
  let isRefusing = true;

  async function handle(job: PlannedJob, { attempt }: Job, process: QueueProcess): Promise<void> {
    if (attempt > attempts) object(`a ${job.kind} job starts its attempt ${attempt} of ${attempts}`);
    if (job.kind === 'refused' && isRefusing) throw new RateLimitError(random.below(200));
    await process.sleep(random.below(job.kind === 'crashing' ? 200 : 800));
    job.isDone = job.kind !== 'crashing';
    if (job.isDone) return;
    job.crashes += 1;
    fleet.kill(process);
    fleet.start(queueName, work);
    await never;
  }

  function work(process: QueueProcess): Worker {
    return process.queue.work((number, job) => handle(jobs[number]!, job, process), {
      ...fleet.workerOptions,
      attempts,
      concurrency: 4,
      onDead: ({ data }) => (Number(data) % 2 === 0 ? never : undefined),
    });
  }

  for (let count = random.pick([1, 2]); count > 0; count -= 1) fleet.start(queueName, work);
  const producer = fleet.start(queueName);
  const { queue } = producer;
  while (fleet.hasFaults) {
    const draw = random.float();
    const kind = draw < 0.06 ? 'crashing' : draw < 0.3 ? 'refused' : 'healthy';
    const number = jobs.push({ kind, crashes: 0, isDone: false }) - 1;
    await queue.add(number, { group: random.pick(['a', undefined, undefined]) });
    await producer.sleep(random.below(600));
  }
  const areDone = () => jobs.every(({ kind, isDone }) => kind !== 'healthy' || isDone) || undefined;
  await fleet.waitFor('healthy jobs are left', areDone, 'job-stalls');
  isRefusing = false;
  const hasEnded = async () => {
    const { dead } = await queue.stats();
    return dead >= jobs.filter(({ isDone }) => !isDone).length || undefined;
  };
  await fleet.waitFor('jobs are neither done nor buried', hasEnded, 'job-stalls');
  for (const { kind, crashes, isDone } of jobs) {
    if (kind !== 'crashing' && !isDone) object(`a ${kind} job has not succeeded`);
    if (crashes > attempts) object(`a job with ${attempts} attempts has crashed ${crashes} workers`);
  }
}
