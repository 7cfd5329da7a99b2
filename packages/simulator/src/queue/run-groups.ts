/**
 * Lets producers add jobs with groups and priorities to a queue whose workers are killed and frozen. They cancel some jobs, and wait
 * for the results of others, while an operator pauses the queue and its groups. In half of the runs the workers keep a rate,
 * and in half of them a rate for each group.
 */
import { type Job, JobResultError, RateLimitError, type Worker } from '@kv/queue';

import type { Plan } from '../plan/plan.js';
import type { PlannedQueue } from '../plan/profile.js';
import { queueQuotaBytes } from '../plan/queue-profiles.js';
import { concurrencyOf, type GroupedJob, GroupLedger, groupRateOf, rate, resultOf } from './group-ledger.js';
import { effectKeyOf, orderKeyOf } from './job-ledger.js';
import { dayMs, leaseMs, outcomeOf, QueueFleet, type QueuesRun } from './queue-fleet.js';
import type { QueueProcess } from './queue-process.js';
import { runTurns } from './run-turns.js';

/** Each producer picks from one list. A group that keeps an order has a single producer, because only then is that order known. */
const groupsOfProducers = [
  ['ordered:a', 'ordered:a', 'pair', undefined],
  ['ordered:b', 'pair', 'pair', 'brief'],
] as const;

/** Workers sweep the lanes once a minute, which must not hide a stranded job. */
const drainMsMax = 30_000;

const queueName = 'groups';
const ballastKey = 'queue:ballast';

/** A job is dead once its handler throws this. */
const fatal = new Error('the job cannot succeed');

export class GroupedQueues {
  readonly #run: QueuesRun;
  readonly #planned: PlannedQueue;
  readonly #hasRate: boolean;
  readonly #hasGroupRate: boolean;
  readonly #fleet: QueueFleet;
  readonly #ledger: GroupLedger;
  readonly #operator: QueueProcess;
  /** These end once the faults have stopped. */
  readonly #tasks: Promise<unknown>[];

  /** Starts the processes. Call `finish` after the faults have stopped. */
  constructor({ seed, safetyMs, cluster }: Plan, planned: PlannedQueue, run: QueuesRun) {
    const fleet = new QueueFleet(seed, run, planned.hasSteadyClocks ? drainMsMax : undefined);
    this.#run = run;
    this.#planned = planned;
    this.#hasRate = seed % 2 === 0;
    this.#hasGroupRate = seed % 4 >= 2;
    this.#fleet = fleet;
    const clockGapMs = Math.max(...cluster.skewsMs) - Math.min(...cluster.skewsMs);
    this.#ledger = new GroupLedger(run, {
      ...planned,
      hasRate: this.#hasRate,
      hasGroupRate: this.#hasGroupRate,
      clockGapMs,
    });
    this.#operator = fleet.start(queueName);
    this.#tasks = [
      fleet.runHarmedWorkers(queueName, (process) => this.#work(process)),
      ...groupsOfProducers.map((groups) => this.#produce(fleet.start(queueName), groups)),
    ];
    if (planned.fillsQuota === true) this.#tasks.push(this.#fillQuota(safetyMs / 3));
    else this.#tasks.push(this.#pauseAtTimes([undefined]), this.#pauseAtTimes(['ordered:a', 'pair']));
    if (planned.isCalm === true) this.#tasks.push(runTurns(fleet, run));
  }

  async finish(): Promise<void> {
    const fleet = this.#fleet;
    const { store, queue } = this.#operator;
    const { jobs } = this.#ledger;
    fleet.hasFaults = false;
    // A producer adds tasks for as long as it runs, and this loop sees them too.
    for (const task of this.#tasks) await task;
    if (this.#planned.fillsQuota === true) {
      const hasDrained = async () => this.#ledger.hasDrained(await this.#operator.readShop()) || undefined;
      await fleet.waitFor('jobs are left in a full store', hasDrained);
      await store.delete(ballastKey);
    }
    const stored = await fleet.drain(this.#operator, jobs);
    const hasAllResults = () => jobs.every(({ awaited }) => awaited !== 'waiting') || undefined;
    if (stored !== undefined && (await fleet.waitFor('a call of result waits', hasAllResults))) {
      for (const job of jobs.filter(({ kind, outcome }) => kind === 'id' && outcome === 'ok'))
        this.#ledger.judgeEnd(job, await queue.get(idOf(job)));
      this.#ledger.judge(stored);
    }
    await fleet.close();
  }

  #work(process: QueueProcess): Worker {
    const { workerOptions } = this.#fleet;
    return process.queue.work((number, job) => this.#handle(this.#ledger.jobs[number]!, job, process), {
      ...workerOptions,
      concurrency: 3,
      groupConcurrency: concurrencyOf,
      rate: this.#hasRate ? rate : undefined,
      groupRate: this.#hasGroupRate ? groupRateOf : undefined,
      backoffMs: (_, error) => (error === fatal ? undefined : workerOptions.backoffMs()),
      onDead: ({ data }, tx) => tx.increment(effectKeyOf(Number(data)), 1),
    });
  }

  async #handle(record: GroupedJob, job: Job, process: QueueProcess): Promise<string> {
    const { random, hasFaults } = this.#fleet;
    const run = this.#ledger.begin(record, process, job.signal);
    const draw = hasFaults ? random.float() : 1;
    try {
      // A long job needs extensions of its lease and its slot, and gives a cancel the time to arrive.
      const isLong = draw < 0.03 || (record.cancel === 'planned' && hasFaults);
      await process.sleep(isLong ? 1.5 * leaseMs : random.below(hasFaults ? 200 : 50), job.signal);
      this.#ledger.endWork(record, run);
      job.signal.throwIfAborted();
      if (record.isDoomed) throw fatal;
      // The jobs of a bulk lie side by side in their lane, so a retry among them tests the order.
      const mustRetry = record.kind === 'bulk' && record.number % 3 === 0 && job.attempt === 1;
      if (mustRetry || (draw > 0.03 && draw < 0.1)) throw new Error('the handler fails');
      // From a job's fourth refusal on, the other jobs need not wait.
      if (job.refusals < 3 && ((draw > 0.1 && draw < 0.15) || (draw > 0.2 && draw < 0.27))) {
        const group = draw < 0.15 ? undefined : job.group;
        throw new RateLimitError(this.#ledger.limit(record, process, group, 1_500), { group });
      }
      if (record.hasEffect) {
        await job.complete((tx) => {
          tx.increment(effectKeyOf(record.number), 1);
          if (draw > 0.15 && draw < 0.18) process.freeze(2.2 * leaseMs);
          return resultOf(record);
        });
      }
      run.state = 'done';
      return resultOf(record);
    } catch (error) {
      run.state = 'failed';
      throw error;
    }
  }

  async #produce(producer: QueueProcess, groups: readonly (string | undefined)[]): Promise<void> {
    const { random } = this.#fleet;
    while (this.#fleet.hasFaults) {
      const kind = random.pick(['plain', 'plain', 'id', 'id', 'order', 'bulk'] as const);
      const picked = random.pick(groups);
      const options = {
        // A group that comes and goes must not strand its only job.
        group: picked === 'brief' ? `brief:${this.#ledger.jobs.length}` : picked,
        priority: random.pick([0, 0, 0, 5]),
        delayMs: random.float() < 0.15 ? 1 + random.below(3_000) : 0,
      };
      const jobs = Array.from({ length: kind === 'bulk' ? 3 : 1 }, () => {
        const isDoomed = random.float() < 0.08;
        return this.#ledger.add({ kind, isDoomed, hasEffect: isDoomed || random.float() < 0.5, ...options });
      });
      const job = jobs[0]!;
      if (kind === 'id' && random.float() < 0.4) job.cancel = 'planned';
      const outcome = await add(producer, jobs).then(() => 'ok' as const, outcomeOf);
      for (const each of jobs) each.outcome = outcome;
      if (kind === 'id' && outcome === 'ok') {
        // Each call of `result` keeps a watch, which makes the run slower.
        if (this.#ledger.jobs.filter(({ awaited }) => awaited === 'waiting').length < 2)
          this.#awaitResult(producer, job);
        if (job.cancel !== undefined) this.#tasks.push(this.#cancel(producer, job));
      }
      await producer.sleep(random.float() < 0.3 ? 0 : random.below(2_000));
    }
  }

  #awaitResult({ queue }: QueueProcess, job: GroupedJob): void {
    job.awaited = 'waiting';
    queue.result(idOf(job)).then(
      (result) => (job.awaited = { result }),
      (error: unknown) => (job.awaited = error instanceof JobResultError ? 'rejected' : 'failed'),
    );
  }

  async #cancel(producer: QueueProcess, job: GroupedJob): Promise<void> {
    await producer.sleep(this.#fleet.random.below(2_500));
    const outcome = await producer.queue.cancel(idOf(job)).catch(outcomeOf);
    if (outcome === true) this.#ledger.cancelled(job);
    else if (outcome === 'unknown') job.cancel = 'unknown';
  }

  /** Pauses one of these groups at a time, where `undefined` is the whole queue. */
  async #pauseAtTimes(groups: readonly (string | undefined)[]): Promise<void> {
    const { random } = this.#fleet;
    const operator = this.#operator;
    const succeeds = (call: Promise<unknown>) => call.then(() => 'ok', outcomeOf).then((end) => end === 'ok');
    while (this.#fleet.hasFaults) {
      await operator.sleep(2_000 + random.below(5_000));
      const group = random.pick(groups);
      const options = group === undefined ? {} : { group };
      // The resume must follow a pause that has taken effect, or a late pause would last for ever.
      while (!(await succeeds(operator.queue.pause(options)))) await operator.sleep(500);
      await this.#ledger.paused(group, operator.sleep(1_000 + random.below(2_000)));
      while (!(await this.#ledger.resuming(group, succeeds(operator.queue.resume(options)))))
        await operator.sleep(500);
    }
  }

  /** Gathers a backlog, and then fills the quota of the queue until `finish`. */
  async #fillQuota(afterMs: number): Promise<void> {
    const { store, queue } = this.#operator;
    await queue.pause();
    await this.#run.world.sleep(afterMs);
    await store.put(ballastKey, '.'.repeat(queueQuotaBytes), { consistency: 'all', ignoreQuota: true });
    await this.#run.world.sleep(1_000);
    await queue.resume();
  }
}

function add({ store, queue }: QueueProcess, jobs: readonly GroupedJob[]): Promise<unknown> {
  const job = jobs[0]!;
  const { kind, number, group, priority, delayMs } = job;
  const options = { group, priority, delayMs };
  switch (kind) {
    case 'plain':
      return queue.add(number, options);
    case 'bulk':
      return queue.addMany(jobs.map((each) => ({ data: each.number, ...options })));
    case 'id':
      return queue.add(number, { ...options, id: idOf(job), keepResultMs: dayMs });
    case 'order':
      return store.transaction(async (tx) => {
        tx.put(orderKeyOf(number), 'paid');
        await queue.in(tx).add(number, options);
      });
  }
}

function idOf({ number }: GroupedJob): string {
  return `job ${number}`;
}
