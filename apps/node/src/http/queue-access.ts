/** Reads and changes job queues for the console, through the API that applications use. */
import type { DeadJobView, Listed, QueueChange, QueueView, ScheduleView } from '@kv/console';
import {
  type DeadJob,
  Queue,
  queueNames,
  type QueueStats,
  type QueueStore,
  type RepeatingJob,
} from '@kv/queue';

import { consoleJobsMax, consoleJobTextLengthMax } from '../limits.js';
import type { NodePorts } from '../ports.js';
import { LocalStore, type LocalStorePorts } from './local-store.js';

type Ports = LocalStorePorts & Pick<NodePorts, 'clock' | 'random'>;

/** The search for a queue's schedules reads all its ids, so the console gives it up after this time, unless it still waits for other parts. */
const consoleSchedulesMs = 1_500;

/** The console counts the jobs of a queue in each state up to this number. */
const consoleJobCountMax = 10_000;

export class QueueAccess {
  readonly #store: QueueStore;
  readonly #ports: Ports;

  constructor(ports: Ports) {
    this.#store = new LocalStore(ports);
    this.#ports = ports;
  }

  names(): AsyncIterable<string> {
    return queueNames(this.#store);
  }

  stats(name: string): Promise<QueueStats> {
    return this.#queue(name).stats();
  }

  /** Reads the parts of a queue that cost more than its stats. A part that fails is marked, and leaves the others. */
  async contents(name: string): Promise<Pick<QueueView, 'counts' | 'countMax' | 'deadJobs' | 'schedules'>> {
    const queue = this.#queue(name);
    const others = Promise.all([
      queue.counts({ limit: consoleJobCountMax }).catch(() => undefined),
      firstOf(queue.dead(), deadJobView),
    ]);
    const late = Promise.withResolvers();
    const cancel = this.#ports.timers.after(consoleSchedulesMs, () => late.resolve(others));
    const schedules = await firstOf(queue.schedules(), scheduleView, late.promise).finally(cancel);
    const [counts, deadJobs] = await others;
    return { counts, countMax: consoleJobCountMax, deadJobs, schedules };
  }

  /** Returns false if there is no such dead job, or if it cannot be retried because its id is taken. */
  async change(change: QueueChange): Promise<boolean> {
    const queue = this.#queue(change.name);
    switch (change.action) {
      case 'retry':
        return queue.retryDead(change.key);
      case 'remove':
        return queue.removeDead(change.key);
      case 'pause':
      case 'resume':
        await (change.group === undefined
          ? queue[change.action]()
          : queue[change.action]({ group: change.group }));
        return true;
    }
  }

  #queue(name: string): Queue {
    const { clock, timers, random } = this.#ports;
    return new Queue(this.#store, name, { clock, timers, random });
  }
}

async function firstOf<Job, View>(
  jobs: AsyncIterable<Job>,
  viewOf: (job: Job) => View,
  late?: Promise<unknown>,
): Promise<Listed<View>> {
  const rows: View[] = [];
  const list = async (): Promise<boolean> => {
    for await (const job of jobs) {
      if (rows.length === consoleJobsMax) return false;
      rows.push(viewOf(job));
    }
    return true;
  };
  const listed = list().catch(() => false);
  const isComplete = await Promise.race([listed, late?.then(() => false) ?? listed]);
  return { rows: [...rows], isComplete };
}

function deadJobView({ key, id, group, attempt, diedAtMs, error, data }: DeadJob): DeadJobView {
  return { key, id, group, attempt, diedAtMs, error: cut(error), data: dataText(data) };
}

function scheduleView({ id, group, cron, timeZone, nextAtMs, data }: RepeatingJob): ScheduleView {
  return { id, group, cron, timeZone, nextAtMs, data: dataText(data) };
}

function dataText(data: unknown): string {
  return cut(JSON.stringify(data ?? null));
}

function cut(text: string): string {
  if (text.length <= consoleJobTextLengthMax) return text;
  // A slice would keep the whole text in memory, so it is copied.
  const start = Buffer.from(text.slice(0, consoleJobTextLengthMax)).toString();
  return `${start}… (${(text.length - consoleJobTextLengthMax).toLocaleString('en')} more characters)`;
}
