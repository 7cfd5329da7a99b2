/** Gives a lone worker on a healthy cluster more jobs than it can run, and judges which of them it starts next. */
import type { QueueFleet, QueuesRun } from './queue-fleet.js';

interface WaitingJob {
  readonly group: string | undefined;
  readonly priority: number;
  readonly addedAtMs: number;
}

/** The worker knows of a job after this time. */
const noticeMs = 500;

/** A group may get a second turn while the worker still reads the jobs of another. */
const turnsInARowMax = 2;

export async function runTurns(fleet: QueueFleet, { world, evidence }: QueuesRun): Promise<void> {
  const { random } = fleet;
  const waiting = new Map<number, WaitingJob>();
  const started: (WaitingJob & { readonly startedAtMs: number })[] = [];
  const object = (text: string): void => evidence.object('job-turns', undefined, text);
  const waitedAt = (atMs: number) => waiting.values().filter(({ addedAtMs }) => addedAtMs < atMs - noticeMs);

  function judgeStart(job: WaitingJob): void {
    const { group, priority } = job;
    if (waitedAt(world.nowMs).some((other) => other.priority > priority))
      object(`a job of priority ${priority} starts while one of a higher priority waits`);
    started.push({ ...job, startedAtMs: world.nowMs });
    const row = started.filter((other) => other.priority === priority).slice(-1 - turnsInARowMax);
    if (row.length <= turnsInARowMax || row.some((other) => other.group !== group)) return;
    if (waitedAt(row[0]!.startedAtMs).some((other) => other.priority === priority && other.group !== group))
      object(`the group ${group} gets ${row.length} turns in a row while another waits`);
  }

  fleet.start('turns', (process) =>
    process.queue.work(async (number) => {
      const job = waiting.get(number)!;
      waiting.delete(number);
      judgeStart(job);
      await process.sleep(fleet.hasFaults ? 600 : 0);
    }, fleet.workerOptions),
  );
  const producer = fleet.start('turns');
  let count = 0;
  while (fleet.hasFaults) {
    const options = { group: random.pick(['a', 'a', 'b', undefined]), priority: random.pick([-1, 0, 0, 5]) };
    const numbers = Array.from({ length: random.pick([1, 2, 5]) }, () => (count += 1));
    for (const number of numbers) waiting.set(number, { ...options, addedAtMs: world.nowMs });
    await producer.queue.addMany(numbers.map((data) => ({ data, ...options })));
    await producer.sleep(random.below(2_400));
  }
}
