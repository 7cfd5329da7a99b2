import type { ClusterDescription, ClusterMember } from '@kv/client';
import { askMembers } from '@kv/doctor';
import { hashKey, partitionOfHash } from '@kv/storage';

import type { ImportClient } from './ports.js';

interface SurveyContext {
  readonly client: Pick<ImportClient, 'describe' | 'status'>;
  readonly signal: AbortSignal;
}

/** What one member has said about its partitions. */
interface Report {
  readonly askedAtMs: number;
  readonly locked: ReadonlySet<number>;
  /** These partitions may lack records, so they may lack a lock too. */
  readonly damaged: ReadonlySet<number>;
}

/**
 * A report counts for this long after it was asked for. So this is the most by which it can be older than a
 * read of the key.
 */
const reportAgeMsMax = 250;
const surveyIntervalMs = 100;

/**
 * A distant member is asked again before it has answered, or its reports would be too old for much of the
 * time.
 */
const questionsInFlightMax = 3;

/**
 * The members are listed anew after this time, and a list counts for twice as long. A member that fails is
 * not asked again sooner.
 */
const describeIntervalMs = 2_000;

/**
 * The survey begins after this many questions, because reading so few keys takes less time than connecting to
 * all members.
 */
const questionsBeforeSurveyDefault = 4_096;

/**
 * Keeps asking each member which partitions have locks, so that an import need not read the keys of the
 * others. A held lock lies on a majority of its owners, so recent reports of a majority rule it out, as a
 * read would. No member waits for another, since one may be frozen.
 */
export class LockSurvey {
  readonly #context: SurveyContext;
  #questionsBeforeSurvey: number;
  #described: { readonly cluster: ClusterDescription; readonly askedAtMs: number } | undefined;
  #describeAtMs = 0;
  #surveyAtMs = 0;
  /** These maps go by the members' numbers. */
  readonly #reports = new Map<number, Report>();
  readonly #questions = new Map<number, { inFlight: number; askAtMs: number }>();

  constructor(context: SurveyContext, questionsBeforeSurvey = questionsBeforeSurveyDefault) {
    this.#context = context;
    this.#questionsBeforeSurvey = questionsBeforeSurvey;
  }

  mayBeLock(key: Uint8Array, nowMs: number): boolean {
    if (this.#questionsBeforeSurvey > 0) this.#questionsBeforeSurvey -= 1;
    else if (nowMs >= this.#surveyAtMs) this.#survey(nowMs);
    if (!isRecent(this.#described, nowMs, 2 * describeIntervalMs)) return true;
    const { partitions, nextPartitions } = this.#described.cluster;
    const partition = partitionOfHash(hashKey(key), partitions.length);
    if (!this.#ruleOutLock(partitions[partition]!, partition, nowMs)) return true;
    // A change of members may have ended since it was described.
    return nextPartitions !== undefined && !this.#ruleOutLock(nextPartitions[partition]!, partition, nowMs);
  }

  #ruleOutLock(owners: readonly number[], partition: number, nowMs: number): boolean {
    let witnesses = 0;
    for (const owner of owners) {
      const report = this.#reports.get(owner);
      if (!isRecent(report, nowMs, reportAgeMsMax)) continue;
      if (report.locked.has(partition)) return false;
      if (!report.damaged.has(partition)) witnesses += 1;
    }
    return 2 * witnesses > owners.length;
  }

  #survey(nowMs: number): void {
    this.#surveyAtMs = nowMs + surveyIntervalMs;
    if (nowMs >= this.#describeAtMs) void this.#describe(nowMs);
    this.#askAll(nowMs);
  }

  async #describe(askedAtMs: number): Promise<void> {
    this.#describeAtMs = askedAtMs + describeIntervalMs;
    const cluster = await this.#context.client.describe().catch(() => undefined);
    if (cluster === undefined || cluster.epoch < (this.#described?.cluster.epoch ?? 0)) return;
    this.#described = { cluster, askedAtMs };
    this.#askAll(askedAtMs);
  }

  #askAll(nowMs: number): void {
    if (this.#described === undefined) return;
    const { cluster } = this.#described;
    for (const member of cluster.members) void this.#ask(member, cluster, nowMs);
  }

  async #ask(member: ClusterMember, cluster: ClusterDescription, askedAtMs: number): Promise<void> {
    const questions = this.#questions.get(member.number) ?? { inFlight: 0, askAtMs: 0 };
    if (askedAtMs < questions.askAtMs || questions.inFlight === questionsInFlightMax) return;
    this.#questions.set(member.number, questions);
    questions.inFlight += 1;
    questions.askAtMs = askedAtMs + surveyIntervalMs;
    const answer = (await askMembers({ ...cluster, members: [member] }, [], this.#context))[0]!;
    const status = 'status' in answer ? answer.status : undefined;
    const counts = status?.locks !== undefined && status.standing?.isAdmitted !== false;
    questions.inFlight -= 1;
    if (!counts) questions.askAtMs = askedAtMs + describeIntervalMs;
    if (!counts || askedAtMs < (this.#reports.get(member.number)?.askedAtMs ?? 0)) return;
    const locked = new Set(status.locks.partitions);
    this.#reports.set(member.number, { askedAtMs, locked, damaged: new Set(status.damagedPartitions) });
  }
}

/** The clock may have been set back, so an answer from the future is not recent either. */
function isRecent<Answer extends { readonly askedAtMs: number }>(
  answer: Answer | undefined,
  nowMs: number,
  ageMsMax: number,
): answer is Answer {
  return answer !== undefined && Math.abs(nowMs - answer.askedAtMs) <= ageMsMax;
}
