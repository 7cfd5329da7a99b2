import { isKvError, KvError } from '@kv/client';

import { nameOf } from '../commands/step.js';
import { checkIntervalMs, commitTimeFactor, manyKeysMsMin, operationMsMin } from '../limits.js';
import type { GatewayPorts } from '../ports.js';
import type { Claim } from './commit.js';
import { type Answers, noAnswers } from './draft.js';
import { failureReply, isPassing, overdue } from './failures.js';
import { deadlineOfAll, isOverdue, type Job, type JobSink } from './job.js';
import { byNumber, type Group, type KeyQueue, readyGroups, type Ticket } from './key-queue.js';

export interface QueuesPorts extends Pick<GatewayPorts, 'clock' | 'report'> {
  /** @throws KvError */
  readonly carryOut: (jobs: readonly Job[], claim: Claim) => Promise<Answers>;
  readonly onSuccess: () => void;
  readonly onFailure: (error: KvError) => void;
}

/** Keeps the waiting jobs of one user, starts the batches that `readyGroups` forms, and hands out their replies. */
export class Queues implements JobSink {
  /** A key has a queue only while a job waits for it or works on it. */
  readonly #byName = new Map<string, KeyQueue>();
  readonly #ports: QueuesPorts;
  /**
   * The connections that the cluster has refused a job, with the time of the refusal. Their next jobs would probably spoil a batch too, so
   * they share batches only with each other, and take turns with all other connections.
   */
  readonly #suspects = new Map<object, number>();
  #changed = new Set<KeyQueue>();
  #ticketCount = 0;

  constructor(ports: QueuesPorts) {
    this.#ports = ports;
  }

  submit(job: Job): void {
    const queues = job.uses.map(({ key }) => this.#queueOf(nameOf(key)));
    const ticket = { job, queues, number: this.#ticketCount++, jobsMax: Infinity };
    if (queues.every(isUnused) && !isOverdue(job.turn, this.#ports.clock.monotonicMs())) {
      void this.#run({ tickets: [ticket], queues, jobsMax: Infinity });
      return;
    }
    for (const queue of queues) queue.waiting.push(ticket);
    if (!queues.some(({ isBusy }) => isBusy)) this.#wake(queues[0]!);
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

  #queueOf(name: string): KeyQueue {
    const found = this.#byName.get(name);
    if (found !== undefined) return found;
    const queue: KeyQueue = {
      name,
      waiting: [],
      isBusy: false,
      servedSuspects: false,
      neededMs: operationMsMin,
      wake: () => this.#wake(queue),
    };
    this.#byName.set(name, queue);
    return queue;
  }

  /** Looks at the queue in a microtask. Each job that ends wakes the next, so direct calls could overflow the stack on many overdue jobs. */
  #wake(queue: KeyQueue): void {
    if (isUnused(queue)) {
      if (this.#byName.get(queue.name) === queue) this.#byName.delete(queue.name);
      return;
    }
    if (this.#changed.size === 0) queueMicrotask(() => this.#startReady());
    this.#changed.add(queue);
  }

  #startReady(): void {
    const changed = this.#changed;
    this.#changed = new Set();
    const monotonicMs = this.#ports.clock.monotonicMs();
    const isPlain = (ticket: Ticket): boolean =>
      ticket.queues.length === 1 &&
      ticket.jobsMax === Infinity &&
      !ticket.job.isHeld &&
      !this.#isSuspect(ticket.job) &&
      !lacksTime(ticket, monotonicMs);
    // Usually the whole queue of a hot key is its next batch, which saves the search for groups.
    for (const queue of changed) {
      if (!queue.isBusy && queue.waiting.length > 0 && queue.waiting.every(isPlain))
        void this.#run({ tickets: queue.waiting.splice(0), queues: [queue], jobsMax: Infinity });
    }
    const areSuspectsDue = this.#suspects.size > 0 && ![...changed].some((queue) => queue.servedSuspects);
    this.#startGroups(changed, areSuspectsDue, monotonicMs);
    if (this.#suspects.size > 0) this.#startGroups(changed, !areSuspectsDue, monotonicMs);
  }

  #startGroups(changed: ReadonlySet<KeyQueue>, ofSuspects: boolean, monotonicMs: number): void {
    const standsBack = (ticket: Ticket): boolean => {
      const { job, queues } = ticket;
      ticket.isHurried = isHurried(ticket, monotonicMs);
      const isHeld = !job.turn.isFirst && (job.isHeld || lacksTime(ticket, monotonicMs));
      if (isHeld) job.turn.wakeWhenFirst(queues[0]!);
      return isHeld || this.#isSuspect(job) !== ofSuspects;
    };
    for (const group of readyGroups(changed, standsBack)) {
      if (this.#failOverdue(group.tickets, monotonicMs)) {
        for (const queue of group.queues) this.#wake(queue);
        continue;
      }
      remove(new Set(group.tickets.sort(byNumber)), group.queues);
      void this.#run(group);
    }
  }

  #isSuspect({ turn }: Job): boolean {
    return this.#suspects.has(turn.pipeline);
  }

  /**
   * Returns whether any of the waiting tickets was overdue. A job is not refused while an earlier command of its connection may still
   * succeed, since that gives it more time, and its reply could not be sent sooner anyway.
   */
  #failOverdue(tickets: readonly Ticket[], monotonicMs: number): boolean {
    const late = new Set(
      tickets.filter((ticket) =>
        ticket.job.turn.isFirst ? lacksTime(ticket, monotonicMs) : ticket.job.turn.deadlineMs < monotonicMs,
      ),
    );
    if (late.size === 0) return false;
    const queues = new Set([...late].flatMap((ticket) => ticket.queues));
    remove(late, queues);
    for (const queue of queues) this.#wake(queue);
    for (const { job, missed } of late) job.fail(missed?.reply ?? overdue);
    return true;
  }

  async #run(group: Group): Promise<void> {
    const { tickets, queues } = group;
    for (const queue of queues) queue.isBusy = true;
    const jobs = tickets.map(({ job }) => job);
    const { clock } = this.#ports;
    const deadlineMs = deadlineOfAll(jobs);
    const beganAtMs = clock.monotonicMs();
    const { pipeline } = jobs[0]!.turn;
    const committingKeys = queues.length > 1 ? queues.length : 0;
    pipeline.committingKeys += committingKeys;
    let answers = noAnswers;
    let hasEnded = false;
    try {
      // The function of a transaction that has timed out may still be running, and must not take keys that nobody would release.
      answers = await this.#ports.carryOut(jobs, (job, names) => !hasEnded && this.#claim(group, job, names));
      if (answers.jobs.length > 0) this.#ports.onSuccess();
      if (answers.jobs.length < jobs.length) {
        const answered = new Set(answers.jobs);
        this.#putBack(tickets.filter(({ job }) => !answered.has(job)));
      }
    } catch (error) {
      this.#fail(tickets, error, deadlineMs);
    }
    hasEnded = true;
    pipeline.committingKeys -= committingKeys;
    const commitMs = queues.length > 1 && answers.jobs.length > 0 ? clock.monotonicMs() - beganAtMs : 0;
    const neededMs = Math.min(manyKeysMsMin, commitTimeFactor * commitMs);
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
    if (others.some((name) => this.#byName.get(name)?.isBusy)) {
      group.tickets.find((each) => each.job === job)!.undeclared = names;
      return false;
    }
    for (const queue of others.map((name) => this.#queueOf(name))) {
      queue.isBusy = true;
      group.queues.push(queue);
    }
    return true;
  }

  #putBack(tickets: readonly Ticket[]): void {
    for (const ticket of tickets) {
      const names = ticket.job.uses.map(({ key }) => nameOf(key)).concat(ticket.undeclared ?? []);
      ticket.queues = names.map((name) => this.#queueOf(name));
      for (const { waiting } of ticket.queues) waiting.push(ticket);
    }
    for (const { waiting } of new Set(tickets.flatMap(({ queues }) => queues))) waiting.sort(byNumber);
  }

  /** After a permanent error, such as a missing right or full memory, a batch is halved until the job that causes it is alone. */
  #fail(tickets: readonly Ticket[], cause: unknown, deadlineMs: number): void {
    if (!isKvError(cause)) this.#ports.report(cause);
    const error = isKvError(cause) ? cause : defect;
    this.#ports.onFailure(error);
    if (error.outcome !== 'unknown' && (error.code === 'overloaded' || error.code === 'timeout')) {
      const missed = { deadlineMs, reply: failureReply(error, { mayWrite: false }) };
      for (const ticket of tickets) ticket.missed = missed;
      this.#putBack(tickets);
      return;
    }
    if (error.outcome !== 'unknown' && !isPassing(error)) {
      if (tickets.length > 1) {
        for (const ticket of tickets) ticket.jobsMax = Math.ceil(tickets.length / 2);
        this.#putBack(tickets);
        return;
      }
      this.#suspects.set(tickets[0]!.job.turn.pipeline, this.#ports.clock.monotonicMs());
    }
    for (const { job } of tickets)
      job.fail(failureReply(error, { mayWrite: job.step.hint.kind !== 'reads' }));
  }
}

function lacksTime(ticket: Ticket, monotonicMs: number): boolean {
  const { job, missed } = ticket;
  if (missed !== undefined && job.turn.deadlineMs <= missed.deadlineMs) return true;
  return job.needsCommit ? isHurried(ticket, monotonicMs) : isOverdue(job.turn, monotonicMs);
}

function isHurried({ job, queues }: Ticket, monotonicMs: number): boolean {
  const { deadlineMs } = job.turn;
  return queues.some(({ neededMs }) => deadlineMs - monotonicMs < neededMs);
}

function isUnused({ isBusy, waiting }: KeyQueue): boolean {
  return !isBusy && waiting.length === 0;
}

function remove(tickets: ReadonlySet<Ticket>, queues: Iterable<KeyQueue>): void {
  for (const queue of queues) queue.waiting = queue.waiting.filter((ticket) => !tickets.has(ticket));
}

const defect = new KvError('internal', 'the gateway has failed; see its log', { outcome: 'unknown' });
