/**
 * The put in one round (rule *Fast path*). A ticket costs a round, in which a quorum shows that it has nothing above the new version. Here
 * the client proposes a version that it got in advance, and the owners check it while they store it. `write.ts` moves a write through
 * these states, and this file sends its messages:
 *
 *     proposed ── the local replica has something above it ──> declined: the answer brings a ticket for a second try
 *        └─> unproven: sent to the other owners
 *               ├─ one of them has stored it ────────────────> proven: the local replica gets it, and it goes on as a ticket
 *               ├─ all of them say that they have not ───────> declined
 *               └─ an answer is missing ─────────────────────> recovered: `write-recovery.ts` finds out which of the two it is
 *
 * 1. A proven version lies above every write that had ended before this one began. The local replica and the owner that has stored it are
 *    a quorum, and neither had anything above it.
 * 2. No replica holds a version that is not proven, because the local replica stores it last. So reads, ballots and repairs treat it like
 *    any other, and a write that gets another version has never been read under the first.
 * 3. No answer counts towards the write's quorum until its version is proven.
 */
import { viewRecords } from '@kv/storage';

import type { WriteAnswers } from '../../messages/answers.js';
import type { ReplicaChannel, WriteRequest } from '../../messages/channel.js';
import { isClean, notSent } from '../../messages/replies.js';
import { versionBytes } from '../../messages/version-column.js';
import { reserveAhead } from '../context.js';
import { WriteBatch } from './write-batch.js';

/**
 * Sends proposed versions to the other owners first. The held owners are written to once, with the records that are proven by then, and
 * answer `notSent` for the rest.
 */
export class ProposedBatch extends WriteBatch {
  /** The owners that get only proven records. A sick one is among them, because its silence would leave a version in doubt. */
  #held: number[] = [];
  /** The owners that have been sent the proposed versions, and have not answered. */
  #awaited: number[] = [];

  /** The local replica begins to write late, so the other two usually make the quorum, with their syncs side by side. */
  protected override askedAtFirst(): number {
    return this.replicaSet.members.length;
  }

  protected override prepare(deadlineAtMs: number): void {
    super.prepare(deadlineAtMs);
    // After a pause the first timestamp needs a sync. It begins now, so that the answers can bring versions for the next writes.
    reserveAhead(this.context);
  }

  override ask(member: number): void {
    const { placement, health } = this.context;
    if (member === placement.self || health?.avoided.has(member) === true) this.#held.push(member);
    else {
      this.#awaited.push(member);
      super.ask(member);
    }
    // The local replica is asked last.
    if (member === placement.self && this.#awaited.length === 0) this.#sendProven();
  }

  protected override send(channel: ReplicaChannel): void {
    channel.write(requestLike(this.request, { areProposed: true, isAlone: false }), this);
  }

  override onAnswers(from: number, answers: WriteAnswers, first: number): void {
    if (!this.#awaited.includes(from)) {
      super.onAnswers(from, answers, first);
      return;
    }
    const { operations, context } = this;
    this.#awaited = this.#awaited.filter((member) => member !== from);
    let unproven = 0;
    for (let index = 0; index < operations.length; index += 1) {
      const write = operations[index]!;
      if (!write.isUnproven) continue;
      write.isUnproven = !hasStored(answers, first + index);
      if (write.isUnproven) unproven += 1;
      else context.counters.fastWrites += 1;
    }
    super.onAnswers(from, answers, first);
    if (unproven === 0 || this.#awaited.length === 0) this.#sendProven(operations);
  }

  override onSoftTimeout(): void {
    if (this.operations.some(({ isUnproven }) => !isUnproven)) this.#sendProven();
    super.onSoftTimeout();
  }

  #sendProven(operations = this.operations): void {
    const held = this.#held;
    if (held.length === 0) return;
    this.#held = [];
    let count = 0;
    const places = operations.map(({ isUnproven }) => (isUnproven ? -1 : count++));
    const isWhole = count === this.request.count;
    const request = isWhole || count === 0 ? this.request : partOf(this.request, places);
    for (const member of held) {
      const channel = count === 0 ? undefined : this.context.replica(member);
      if (channel === undefined) super.onAnswers(member, this.noAnswer(), 0);
      else {
        // Nothing has to go ahead of these records any more.
        channel.write(requestLike(request, { areProposed: false, isAlone: true }), {
          onAnswers: (from, answers, first) =>
            isWhole
              ? super.onAnswers(from, answers, first)
              : super.onAnswers(from, spread(answers, first, places), 0),
        });
      }
    }
  }
}

function hasStored(answers: WriteAnswers, index: number): boolean {
  return answers.isStored(index) || answers.isAsExpected(index) || isClean(answers.answerAt(index));
}

function requestLike(
  { records, count, wantPrevious, expected, deadlineAtMs }: WriteRequest,
  { areProposed, isAlone }: Pick<WriteRequest, 'areProposed' | 'isAlone'>,
): WriteRequest {
  return { records, count, wantPrevious, expected, deadlineAtMs, isAlone, areProposed };
}

/** @param places says for each record where it stands in the part, or is -1 */
function partOf(request: WriteRequest, places: readonly number[]): WriteRequest {
  const indexes = [...places.keys()].filter((index) => places[index]! >= 0);
  const records = viewRecords(request.records);
  const { expected } = request;
  const expectedAt = (index: number) => expected!.subarray(index * versionBytes, (index + 1) * versionBytes);
  return {
    ...request,
    records: Buffer.concat(indexes.map((index) => records[index]!.bytes)),
    count: indexes.length,
    expected: expected && Buffer.concat(indexes.map(expectedAt)),
  };
}

/** Turns the answers to a part into answers to the whole batch. */
function spread(answers: WriteAnswers, first: number, places: readonly number[]): WriteAnswers {
  return {
    isNone: answers.isNone,
    incarnations: answers.incarnations,
    isStored: (index) => places[index]! >= 0 && answers.isStored(first + places[index]!),
    isAsExpected: (index) => places[index]! >= 0 && answers.isAsExpected(first + places[index]!),
    answerAt: (index) => (places[index]! < 0 ? notSent : answers.answerAt(first + places[index]!)),
  };
}
