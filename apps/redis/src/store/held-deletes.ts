/**
 * Lets the consecutive deletes of a pipeline share a commit. Each has read its key, and is held until the earlier commands of its connection
 * are answered. When the first one is due, those directly behind it may take effect at the same instant. The commit checks the versions that
 * they have read, so each reply is exact. A delete gets one such chance: after a conflict or a refusal it runs alone.
 */
import { outcomeOf } from '../commands/joint.js';
import { hints } from '../commands/step.js';
import type { Turn } from '../commands/turn.js';
import { joinedDeleteBytesMax, joinedDeletesMin, joinedKeysMax, manyKeysMsMin } from '../limits.js';
import { storedBytesOf } from '../values/value.js';
import type { BatchPorts } from './batch.js';
import { type Answers, noAnswers } from './draft.js';
import { type Job, timeoutMsOfAll } from './job.js';
import type { Group, KeyQueue, QueuedJob } from './key-queue.js';

export class HeldDeletes {
  readonly #byTurn = new WeakMap<Turn, Set<QueuedJob>>();
  readonly #tried = new WeakSet<QueuedJob>();

  /** Notes a job that goes back into its queue. */
  note(queued: QueuedJob): void {
    const { isHeld, step, turn } = queued.job;
    if (isHeld && step.hint === hints.deletes)
      this.#byTurn.set(turn, (this.#byTurn.get(turn) ?? new Set<QueuedJob>()).add(queued));
  }

  /** If this queue begins with a delete that is due, and enough deletes follow it, this takes them all out of their queues. */
  take({ waiting }: KeyQueue, monotonicMs: number): Group | undefined {
    const first = waiting[0]?.job;
    if (first?.isHeld !== true || !first.turn.isFirst) return undefined;
    if (first.turn.deadlineMs - monotonicMs < manyKeysMsMin) return undefined;
    const commands = this.#commandsFrom(first.turn);
    if (commands.length < joinedDeletesMin) return undefined;
    const queuedJobs = commands.flat();
    const queues = queuedJobs.flatMap((queued) => queued.queues);
    for (const queued of queuedJobs) this.#tried.add(queued);
    for (const queue of queues) queue.waiting.shift();
    return { queuedJobs, queues, jobsMax: Infinity };
  }

  /** Returns the jobs of each consecutive command. A command must take part with all its remaining keys, or later ones would overtake it. */
  #commandsFrom(first: Turn): QueuedJob[][] {
    const commands: QueuedJob[][] = [];
    let keys = 0;
    let bytes = 0;
    for (let turn: Turn | undefined = first; turn !== undefined;) {
      const held = this.#byTurn.get(turn);
      if (held === undefined || keys + held.size > joinedKeysMax) break;
      const ready = [...held].filter((queued) => this.#isReady(queued));
      keys += ready.length;
      for (const { job } of ready) bytes += storedBytesOf(job.seen);
      const command = ready[0]?.job.run;
      if (command?.stepsLeft !== ready.length || bytes > joinedDeleteBytesMax) break;
      commands.push(ready);
      turn = command.nextTurn;
    }
    return commands;
  }

  #isReady(queued: QueuedJob): boolean {
    const { isBusy, waiting } = queued.queues[0]!;
    if (isBusy || waiting[0] !== queued || this.#tried.has(queued)) return false;
    return queued.missed === undefined && queued.job.seen?.version !== undefined;
  }
}

/** Runs the jobs that `take` has returned. @throws KvError */
export async function deleteTogether(jobs: readonly Job[], { client, clock }: BatchPorts): Promise<Answers> {
  const outcomes = jobs.map(({ step, seen }) => outcomeOf(step, seen, clock.nowMs())!);
  // GETDEL keeps a value that is not a string.
  if (outcomes.some(({ entry }) => entry !== undefined)) return noAnswers;
  const checks = jobs.map(({ uses, seen }) => ({ key: uses[0]!.key, ifVersion: seen!.version! }));
  const writes = checks.map(({ key }) => ({ type: 'delete' as const, key }));
  const timeoutMs = timeoutMsOfAll(jobs, clock.monotonicMs());
  const { applied } = await client.commit({ checks, writes }, { timeoutMs });
  return applied ? { jobs, replies: outcomes.map(({ reply }) => reply) } : noAnswers;
}
