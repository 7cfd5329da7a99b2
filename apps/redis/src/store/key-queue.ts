/**
 * Decides which jobs run together. Each key has a queue, and a job waits in the queues of all its keys. Only one batch at a time works on
 * a key. The waiting jobs that are connected by free keys form the next batch, in the order of their arrival. So the commands of a
 * connection on one key keep their order, and commands on hot keys do not compete. A job waits only for running batches and earlier jobs,
 * unless it stands back, so none starves. Reads and plain SETs on a key without a queue need none (`lone-job.ts`).
 */
import type { Waiter } from '../commands/turn.js';
import { joinedKeysMax } from '../limits.js';
import type { ErrorReply } from '../resp/reply.js';
import type { Job } from './job.js';

export interface KeyQueue extends Waiter {
  readonly name: string;
  /** The jobs are in the order of their numbers. */
  waiting: QueuedJob[];
  /** True while a batch or a lone job works on the key. */
  isBusy: boolean;
  /** True if the key's latest batch was one of suspects, which are connections that the cluster has lately refused. */
  servedSuspects: boolean;
  /** The time that a job must have left to take part in a commit on this key. */
  neededMs: number;
  /** Resolved when a batch ends and no write waits. */
  writesEnded?: PromiseWithResolvers<void> | undefined;
}

/** A job with its place in the queues of its keys. */
export interface QueuedJob {
  readonly job: Job;
  readonly number: number;
  /** The job queues for its undeclared keys too, once it has found one of them busy. */
  undeclared?: readonly string[];
  queues: readonly KeyQueue[];
  /** The most jobs that its batch may have. It falls when a batch is refused, until the job that causes the refusal is alone. */
  jobsMax: number;
  /** True if the job has too little time for a commit. It must not join one, because the earliest deadline would cut off all its jobs. */
  isHurried?: boolean;
  /** When another writer last won a key on which the job worked or waited. */
  conflictAtMs?: number;
  /** The job's last batch has run out of time without effect. Another attempt needs a later deadline than that batch had, or `turn.mayWait`. */
  missed?: { readonly deadlineMs: number; readonly reply: ErrorReply } | undefined;
}

/** The jobs of one batch, and the queues of their keys. */
export interface Group {
  readonly queuedJobs: QueuedJob[];
  readonly queues: KeyQueue[];
  jobsMax: number;
  isHurried?: boolean;
}

export function byNumber(one: QueuedJob, other: QueuedJob): number {
  return one.number - other.number;
}

/**
 * Returns the groups that can start after these queues have changed. No two of them share a key.
 *
 * @param standsBack picks the jobs that must not start now
 */
export function readyGroups(
  changed: Iterable<KeyQueue>,
  standsBack: (queued: QueuedJob) => boolean,
): Set<Group> {
  const groups = new Map<KeyQueue, Group>();
  const blocked = new Set<KeyQueue>();
  // A job that stands back blocks its keys only for the later jobs of its own connection.
  const heldByPipeline = new Map<object, Set<KeyQueue>>();
  for (const queued of jobsAround(changed)) {
    const { queues, job } = queued;
    const held = heldByPipeline.get(job.turn.pipeline);
    const isFree = !queues.some((queue) => queue.isBusy || blocked.has(queue));
    if (isFree && (standsBack(queued) || queues.some((queue) => held?.has(queue))))
      heldByPipeline.set(job.turn.pipeline, addAll(held ?? new Set(), queues));
    else if (!isFree || !join(queued, groups)) addAll(blocked, queues);
  }
  return new Set(groups.values());
}

/** Returns the jobs that are connected with these queues, in their order. In each queue it stops at the first that has a busy key. */
function jobsAround(changed: Iterable<KeyQueue>): QueuedJob[] {
  const reached = new Set(changed);
  const isStuck = new Map<QueuedJob, boolean>();
  for (const { waiting } of reached) {
    for (const queued of waiting) {
      if (!isStuck.has(queued)) {
        isStuck.set(
          queued,
          queued.queues.some(({ isBusy }) => isBusy),
        );
        if (isStuck.get(queued) === false) addAll(reached, queued.queues);
      }
      if (isStuck.get(queued) === true) break;
    }
  }
  return [...isStuck.keys()].sort(byNumber);
}

/** Unites a job with the groups that have its keys, unless the result would be too large. Returns whether it did. */
function join(queued: QueuedJob, groups: Map<KeyQueue, Group>): boolean {
  const own: Group = { queuedJobs: [queued], queues: [], jobsMax: queued.jobsMax };
  const parts = [own];
  for (const queue of queued.queues) {
    const group = groups.get(queue);
    if (group === undefined) own.queues.push(queue);
    else if (!parts.includes(group)) parts.push(group);
  }
  let largest = own;
  let keys = 0;
  let jobs = 0;
  let jobsMax = Infinity;
  for (const part of parts) {
    if (part.queues.length > largest.queues.length) largest = part;
    keys += part.queues.length;
    jobs += part.queuedJobs.length;
    jobsMax = Math.min(jobsMax, part.jobsMax);
  }
  if (jobs > jobsMax || keys > Math.max(joinedKeysMax, largest.queues.length, queued.queues.length))
    return false;
  const isHurried = queued.isHurried === true || parts.some((part) => part.isHurried);
  if (isHurried && keys > 1 && jobs > 1) return false;
  largest.isHurried = isHurried;
  largest.jobsMax = jobsMax;
  for (const queue of own.queues) groups.set(queue, largest);
  for (const part of parts) {
    if (part === largest) continue;
    for (const each of part.queuedJobs) largest.queuedJobs.push(each);
    for (const queue of part.queues) {
      largest.queues.push(queue);
      groups.set(queue, largest);
    }
  }
  return true;
}

function addAll(set: Set<KeyQueue>, queues: readonly KeyQueue[]): Set<KeyQueue> {
  for (const queue of queues) set.add(queue);
  return set;
}
