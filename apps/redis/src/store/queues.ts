import { isKvError, type KvError } from '@kv/client';

import { keyNameOf, nameOf } from '../commands/step.js';
import {
  checkIntervalMs,
  commitRoundTrips,
  commitTimeFactor,
  manyKeysMsMin,
  operationMsMin,
  travelTimeFactor,
} from '../limits.js';
import type { ResolvedPorts } from '../ports.js';
import { bulk, isError, type Reply } from '../resp/reply.js';
import type { BatchPorts } from './batch.js';
import type { BatchOwner } from './commit.js';
import { afterConflicts, hasLostToConflicts, noteConflict, overdueReply } from './conflicts.js';
import { type Answers, noAnswers } from './draft.js';
import { defect, failureReply, isPassing } from './failures.js';
import { deleteTogether, HeldDeletes } from './held-deletes.js';
import { deadlineOfAll, isOverdue, type Job, type JobSink, timeoutMsOfAll } from './job.js';
import { byNumber, type Group, type KeyQueue, readyGroups, type QueuedJob } from './key-queue.js';
import { loneKeyOf, startAlone } from './lone-job.js';
import { LoneJob, LoneJobTable } from './lone-job-table.js';
import { recovers, rehearse } from './retries.js';

export interface QueuesPorts extends BatchPorts, Pick<ResolvedPorts, 'report' | 'timers'> {
  /** @throws KvError */
  readonly carryOut: (jobs: readonly Job[], owner: BatchOwner) => Promise<Answers>;
  readonly quorum: { readonly isShaky: boolean; noteSuccess(): void };
  readonly onSuccess: () => void;
  readonly onFailure: (error: KvError) => void;
}

/** Keeps the waiting jobs of one user, starts the batches that `readyGroups` forms, and hands out their replies. */
export class Queues implements JobSink {
  /** A key has a queue only while a job waits for it or a batch works on it. */
  readonly #byName = new Map<string, KeyQueue>();
  readonly #loneJobs = new LoneJobTable();
  readonly #heldDeletes = new HeldDeletes();
  readonly #ports: QueuesPorts;
  /**
   * The connections that the cluster has refused a job, with the time of the refusal. Their next jobs would probably spoil a batch too, so
   * they share batches only with each other, and take turns with all other connections.
   */
  readonly #suspects = new Map<object, number>();
  #changed = new Set<KeyQueue>();
  #jobCount = 0;

  constructor(ports: QueuesPorts) {
    this.#ports = ports;
  }

  submit(job: Job): void {
    if (!this.#mustRehearse(job) && this.#startAlone(job)) return;
    const queues = job.uses.map((use) => this.#queueOf(keyNameOf(use), use.key));
    const queued = { job, queues, number: this.#jobCount++, jobsMax: Infinity };
    if (queues.every(isUnused) && !isOverdue(job.turn, this.#ports.clock.monotonicMs())) {
      void this.#run({ queuedJobs: [queued], queues, jobsMax: Infinity });
      return;
    }
    for (const queue of queues) queue.waiting.push(queued);
    if (!queues.some(({ isBusy }) => isBusy)) this.#wake(queues[0]!);
  }

  has(name: string): boolean {
    return this.#byName.has(name);
  }

  /** Resolves when the key has no write in flight or waiting. Returns `undefined` if it has no queue. */
  whenWritten(name: string): Promise<void> | undefined {
    const queue = this.#byName.get(name);
    return queue && (queue.writesEnded ??= Promise.withResolvers()).promise;
  }

  /** Fails the overdue jobs, and starts those that have got more time. Otherwise they would wait for their keys or their turn. */
  sweep(monotonicMs: number): void {
    for (const [pipeline, refusedAtMs] of this.#suspects)
      if (monotonicMs - refusedAtMs > checkIntervalMs) this.#suspects.delete(pipeline);
    this.#failOverdue(
      [...this.#byName.values()].flatMap(({ waiting }) => waiting),
      monotonicMs,
    );
    for (const queue of this.#byName.values()) if (!queue.isBusy) this.#wake(queue);
  }

  #mustRehearse(job: Job): boolean {
    return this.#ports.quorum.isShaky && mayWrite(job) && job.turn.mayWait;
  }

  /** Returns whether the job has taken the short way. */
  #startAlone(job: Job): boolean {
    const key = loneKeyOf(job);
    if (key === undefined || (this.#byName.size > 0 && this.#byName.has(nameOf(key)))) return false;
    const lone = new LoneJob(job, key, this.#jobCount++);
    if (!this.#loneJobs.hasRoomFor(lone)) return false;
    const { deadlineMs } = job.turn;
    const onEnd = (reply: Reply | undefined): void => {
      if (reply === undefined) this.#putBack([queuedOf(lone)]);
      else {
        this.#ports.onSuccess();
        job.succeed(reply);
      }
      this.#endAlone(lone);
    };
    const onError = (error: unknown): void => {
      this.#fail([queuedOf(lone)], error, deadlineMs);
      this.#endAlone(lone);
    };
    if (!startAlone(job, this.#ports, onEnd, onError)) return false;
    this.#loneJobs.add(lone);
    return true;
  }

  #endAlone(lone: LoneJob): void {
    const { queue, key } = lone;
    this.#loneJobs.delete(lone);
    if (queue === undefined || this.#loneJobs.on(key).length > 0) return;
    queue.isBusy = false;
    this.#wake(queue);
  }

  /** A new queue is busy until the lone jobs on its key have ended. */
  #queueOf(name: string, key?: Buffer): KeyQueue {
    const found = this.#byName.get(name);
    if (found !== undefined) return found;
    const loneJobs = this.#loneJobs.on(key ?? bulk(name));
    const queue: KeyQueue = {
      name,
      waiting: [],
      isBusy: loneJobs.length > 0,
      servedSuspects: false,
      neededMs: operationMsMin,
      wake: () => this.#wake(queue),
    };
    for (const lone of loneJobs) lone.queue = queue;
    this.#byName.set(name, queue);
    return queue;
  }

  /** Looks at the queue in a microtask. Each job that ends wakes the next, so direct calls could overflow the stack on many overdue jobs. */
  #wake(queue: KeyQueue): void {
    if (queue.writesEnded !== undefined && !queue.isBusy && !queue.waiting.some(({ job }) => mayWrite(job))) {
      queue.writesEnded.resolve();
      queue.writesEnded = undefined;
    }
    if (isUnused(queue)) {
      if (this.#byName.get(queue.name) === queue) this.#byName.delete(queue.name);
      return;
    }
    if (this.#changed.size === 0) void Promise.resolve().then(() => this.#startReady());
    this.#changed.add(queue);
  }

  #startReady(): void {
    const changed = this.#changed;
    this.#changed = new Set();
    const monotonicMs = this.#ports.clock.monotonicMs();
    const isPlain = (queued: QueuedJob): boolean =>
      queued.queues.length === 1 &&
      queued.jobsMax === Infinity &&
      !queued.job.isHeld &&
      !this.#isSuspect(queued.job) &&
      !lacksTime(queued, monotonicMs);
    for (const queue of changed) {
      const deletes = this.#heldDeletes.take(queue, monotonicMs);
      if (deletes !== undefined) void this.#run(deletes, (jobs) => deleteTogether(jobs, this.#ports));
    }
    // Usually the whole queue of a hot key is its next batch, and the search for groups would cost up to 15 % of the rate.
    for (const queue of changed) {
      if (!queue.isBusy && queue.waiting.length > 0 && queue.waiting.every(isPlain))
        void this.#runOrRetry({ queuedJobs: queue.waiting.splice(0), queues: [queue], jobsMax: Infinity });
    }
    const areSuspectsDue = this.#suspects.size > 0 && ![...changed].some((queue) => queue.servedSuspects);
    this.#startGroups(changed, areSuspectsDue, monotonicMs);
    if (this.#suspects.size > 0) this.#startGroups(changed, !areSuspectsDue, monotonicMs);
  }

  #startGroups(changed: ReadonlySet<KeyQueue>, ofSuspects: boolean, monotonicMs: number): void {
    const standsBack = (queued: QueuedJob): boolean => {
      const { job, queues } = queued;
      queued.isHurried = isHurried(queued, monotonicMs);
      const isHeld = !job.turn.isFirst && (job.isHeld || lacksTime(queued, monotonicMs));
      if (isHeld) job.turn.wakeWhenFirst(queues[0]!);
      return isHeld || this.#isSuspect(job) !== ofSuspects;
    };
    for (const group of readyGroups(changed, standsBack)) {
      if (this.#failOverdue(group.queuedJobs, monotonicMs)) {
        for (const queue of group.queues) this.#wake(queue);
        continue;
      }
      remove(new Set(group.queuedJobs.sort(byNumber)), group.queues);
      void this.#runOrRetry(group);
    }
  }

  #isSuspect({ turn }: Job): boolean {
    return this.#suspects.has(turn.pipeline);
  }

  /**
   * Returns whether any of the waiting jobs was overdue. A job is not refused while an earlier command of its connection may still
   * succeed, since that gives it more time, and its reply could not be sent sooner anyway.
   */
  #failOverdue(queuedJobs: readonly QueuedJob[], monotonicMs: number): boolean {
    const late = new Set(
      queuedJobs.filter((queued) =>
        queued.job.turn.isFirst ? lacksTime(queued, monotonicMs) : queued.job.turn.deadlineMs < monotonicMs,
      ),
    );
    if (late.size === 0) return false;
    const queues = new Set([...late].flatMap((queued) => queued.queues));
    remove(late, queues);
    for (const queue of queues) this.#wake(queue);
    for (const { job, missed } of late) job.fail(missed?.reply ?? overdueReply(job.turn, monotonicMs));
    return true;
  }

  #runOrRetry(group: Group): Promise<void> {
    return group.queuedJobs.some(({ missed }) => missed?.deadlineMs === Infinity)
      ? this.#retry(group)
      : this.#run(group);
  }

  /** Keeps the keys of waiting jobs until the cluster answers again, or until one of the jobs must be failed. */
  async #retry(group: Group): Promise<void> {
    const { queuedJobs, queues } = group;
    const { client, clock, timers } = this.#ports;
    const jobs = queuedJobs.map(({ job }) => job);
    for (const queue of queues) queue.isBusy = true;
    const haveTime = (): boolean => !queuedJobs.some((queued) => lacksTime(queued, clock.monotonicMs()));
    const probe = () =>
      client.getEntry(jobs[0]!.uses[0]!.key, { timeoutMs: timeoutMsOfAll(jobs, clock.monotonicMs()) });
    if (await recovers(timers, haveTime, probe)) {
      for (const queued of queuedJobs) queued.missed = undefined;
      return this.#run(group);
    }
    this.#putBack(queuedJobs);
    for (const queue of queues) {
      queue.isBusy = false;
      this.#wake(queue);
    }
  }

  async #run(group: Group, carryOut = this.#ports.carryOut): Promise<void> {
    const { queuedJobs, queues } = group;
    for (const queue of queues) queue.isBusy = true;
    const jobs = queuedJobs.map(({ job }) => job);
    const { client, clock } = this.#ports;
    const deadlineMs = deadlineOfAll(jobs);
    const beganAtMs = clock.monotonicMs();
    const { pipeline } = jobs[0]!.turn;
    const committingKeys = queues.length > 1 ? queues.length : 0;
    pipeline.committingKeys += committingKeys;
    let answers: Answers = noAnswers;
    let hasEnded = false;
    const owner: BatchOwner = {
      // The function of a transaction that has timed out may still be running, and must not take keys that nobody would release.
      claim: (job, names) => !hasEnded && this.#claim(group, job, names),
      onConflict: () => noteConflict(group, clock.monotonicMs()),
    };
    try {
      const mayBegin = !jobs.some((job) => this.#mustRehearse(job)) || (await rehearse(jobs, client, clock));
      if (mayBegin) answers = await carryOut(jobs, owner);
      // An error may be the gateway's own refusal, which says nothing about the cluster.
      if (!answers.replies.every(isError)) this.#ports.onSuccess();
      if (answers.jobs.length < jobs.length) {
        const answered = new Set(answers.jobs);
        this.#putBack(queuedJobs.filter(({ job }) => !answered.has(job)));
      }
    } catch (error) {
      const hasLost = hasLostToConflicts(group, error, deadlineMs, clock.monotonicMs());
      this.#fail(queuedJobs, hasLost ? afterConflicts(error) : error, deadlineMs);
    }
    hasEnded = true;
    pipeline.committingKeys -= committingKeys;
    const commitMs = queues.length > 1 && answers.jobs.length > 0 ? clock.monotonicMs() - beganAtMs : 0;
    const neededMs = neededMsAfter(commitMs, this.#ports.offset.farthestRoundTripMs);
    for (const [index, job] of answers.jobs.entries()) job.succeed(answers.replies[index] ?? null);
    for (const queue of queues) {
      queue.isBusy = false;
      queue.neededMs = Math.max(queue.neededMs, neededMs);
      queue.servedSuspects = this.#isSuspect(jobs[0]!);
      this.#wake(queue);
    }
  }

  #claim(group: Group, job: Job, names: readonly string[]): boolean {
    const own = new Set(group.queues.map(({ name }) => name));
    const others = names.filter((name) => !own.has(name));
    if (others.some((name) => this.#byName.get(name)?.isBusy ?? this.#loneJobs.on(bulk(name)).length > 0)) {
      group.queuedJobs.find((each) => each.job === job)!.undeclared = names;
      return false;
    }
    for (const queue of others.map((name) => this.#queueOf(name))) {
      queue.isBusy = true;
      group.queues.push(queue);
    }
    return true;
  }

  #putBack(queuedJobs: readonly QueuedJob[]): void {
    for (const queued of queuedJobs) {
      const names = queued.job.uses.map(keyNameOf).concat(queued.undeclared ?? []);
      queued.queues = names.map((name) => this.#queueOf(name));
      for (const { waiting } of queued.queues) waiting.push(queued);
      this.#heldDeletes.note(queued);
    }
    for (const { waiting } of new Set(queuedJobs.flatMap(({ queues }) => queues))) waiting.sort(byNumber);
  }

  /** After a permanent error, such as a missing right or full memory, a batch is halved until the job that causes it is alone. */
  #fail(queuedJobs: readonly QueuedJob[], cause: unknown, deadlineMs: number): void {
    if (!isKvError(cause)) this.#ports.report(cause);
    const error = isKvError(cause) ? cause : defect;
    this.#ports.onFailure(error);
    if (isPassing(error)) {
      this.#failOrWait(queuedJobs, error, deadlineMs);
      return;
    }
    if (error.outcome !== 'unknown') {
      if (queuedJobs.length > 1) {
        for (const queued of queuedJobs) queued.jobsMax = Math.ceil(queuedJobs.length / 2);
        this.#putBack(queuedJobs);
        return;
      }
      this.#suspects.set(queuedJobs[0]!.job.turn.pipeline, this.#ports.clock.monotonicMs());
    }
    for (const { job } of queuedJobs) job.fail(failureReply(error, { mayWrite: mayWrite(job) }));
  }

  /**
   * Puts back the jobs that have had no effect and may get another attempt. A job is not put back if a later one of its connection may have
   * written, because the two would change places.
   */
  #failOrWait(queuedJobs: readonly QueuedJob[], error: KvError, deadlineMs: number): void {
    const isUnknown = error.outcome === 'unknown';
    const wasTooSlow = !isUnknown && (error.code === 'overloaded' || error.code === 'timeout');
    const reply = failureReply(error, { mayWrite: false });
    const mayHaveWritten = new Set<object>();
    const again = new Set<QueuedJob>();
    for (const queued of queuedJobs.toReversed()) {
      const { job } = queued;
      const { pipeline, mayWait } = job.turn;
      if (isUnknown && mayWrite(job)) mayHaveWritten.add(pipeline);
      if (mayHaveWritten.has(pipeline) || !(mayWait || wasTooSlow)) continue;
      queued.missed = { deadlineMs: mayWait ? Infinity : deadlineMs, reply };
      again.add(queued);
    }
    this.#putBack([...again]);
    for (const queued of queuedJobs)
      if (!again.has(queued)) queued.job.fail(failureReply(error, { mayWrite: mayWrite(queued.job) }));
  }
}

/** Returns the time that a job must have left for a commit on keys whose last commit took `commitMs`. */
function neededMsAfter(commitMs: number, roundTripMs: number): number {
  const travelMs = Math.min(commitMs, commitRoundTrips * roundTripMs);
  return Math.min(manyKeysMsMin, travelTimeFactor * travelMs + commitTimeFactor * (commitMs - travelMs));
}

function mayWrite({ step }: Job): boolean {
  return step.hint.kind !== 'reads';
}

/** `#putBack` fills in the queues. */
function queuedOf({ job, number }: LoneJob): QueuedJob {
  return { job, queues: [], number, jobsMax: Infinity };
}

function lacksTime(queued: QueuedJob, monotonicMs: number): boolean {
  const { job, missed } = queued;
  if (job.turn.mayWait) return false;
  if (missed !== undefined && job.turn.deadlineMs <= missed.deadlineMs) return true;
  return job.needsCommit ? isHurried(queued, monotonicMs) : isOverdue(job.turn, monotonicMs);
}

function isHurried({ job, queues }: QueuedJob, monotonicMs: number): boolean {
  const { deadlineMs } = job.turn;
  return queues.some(({ neededMs }) => deadlineMs - monotonicMs < neededMs);
}

function isUnused({ isBusy, waiting }: KeyQueue): boolean {
  return !isBusy && waiting.length === 0;
}

function remove(queuedJobs: ReadonlySet<QueuedJob>, queues: Iterable<KeyQueue>): void {
  for (const queue of queues) queue.waiting = queue.waiting.filter((queued) => !queuedJobs.has(queued));
}
