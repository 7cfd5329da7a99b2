/**
 * Tells one node's slow link from the client's own slow line, which is slow for all nodes alike (protocol
 * rule *Slow lines*). Bytes excuse a delay only while no other owner would do better.
 *
 * While a node's line lags, new operations go to other owners, and its attempts follow in trials of doubling
 * size. If a line to another zone lags too, both stop. If another line proves much faster, all attempts
 * follow, and the node is passed over like one that stalls.
 */
import { sleep } from '@kv/arguments';
import { KvError } from '@kv/errors';

import { lateAnswerMs } from '../../limits/load.js';
import { fasterLineFactor, largeTransferMs, trialIntervalMs } from '../../limits/slow-lines.js';
import type { Lag } from '../../nodes/estimates/line.js';
import type { Contact, Member } from '../../nodes/health/member.js';
import type { AttemptPorts } from '../lifecycle/attempt-ports.js';
import { mayBeUploading } from '../lifecycle/attempt-timing.js';
import type { Operation } from '../lifecycle/base-operation.js';
import { transferOf } from '../lifecycle/overload.js';
import type { Schedule } from '../lifecycle/schedule.js';
import { operationsAt } from './late-operations.js';

type SlowLinksPorts = Omit<AttemptPorts, 'schedule'> & { readonly schedule: Schedule<Operation> };

export class SlowLinks {
  readonly #ports: SlowLinksPorts;
  readonly #lagging = new Set<Member>();
  /** When the client's own line last turned out to be the slow one. */
  #ownLineSlowAtMs = -Infinity;

  constructor(ports: SlowLinksPorts) {
    this.#ports = ports;
  }

  /** Looks for lines that have begun to lag. */
  look(nowMs: number): void {
    const { schedule } = this.#ports;
    for (let each = schedule.first; each && each.beganAtMs < nowMs - lateAnswerMs; each = each.after) {
      const lag = this.#lagOf(each, nowMs);
      if (lag && !this.#lagging.has(each.contact!.member)) void this.#examine(each.contact!, lag, nowMs);
    }
  }

  #lagOf(operation: Operation, nowMs: number): Lag | undefined {
    const { schedule, overload } = this.#ports;
    if (!operation.isAtNode || overload.clearsLine(operation, nowMs)) return undefined;
    if (schedule.wasDelayedSince(operation.sentAtMs, nowMs)) return undefined;
    const { line } = operation.contact!.member;
    return line.lagOf(transferOf(operation), this.#isLate(operation, nowMs), nowMs);
  }

  #isLate(operation: Operation, nowMs: number): boolean {
    const window = operation.window ?? operation.contact!.queue.plainWindow;
    return window.isLate(operation, nowMs, this.#ports.endpoints.client.farthestMs);
  }

  /** Such a line will soon lag too, or prove faster. Until then, using further nodes may only add to it. */
  #isUploadingElsewhere(nowMs: number): boolean {
    for (let each = this.#ports.schedule.first; each !== undefined; each = each.after) {
      if (!each.isAtNode || this.#lagging.has(each.contact!.member)) continue;
      if (this.#isLate(each, nowMs) && mayBeUploading(each, nowMs)) return true;
    }
    return false;
  }

  async #examine(contact: Contact, lag: Lag, nowMs: number): Promise<void> {
    const { schedule, endpoints, clock, timers } = this.#ports;
    const { member } = contact;
    const wasFaster = this.#hasFasterLine(lag);
    // The client's own line may have become slow just now, so only later transfers prove anything.
    for (const { line } of endpoints.nodes) line[lag.direction].reset(nowMs);
    this.#lagging.add(member);
    let laggedAtMs = nowMs;
    let trial: Operation[] = [];
    let trialSize = 1;
    // Answers that nobody awaits any more still hold up the line.
    while (nowMs - laggedAtMs < lateAnswerMs || trial.length > 0 || member.line.isHeldUp) {
      this.#judge(nowMs);
      await sleep(timers, trialIntervalMs);
      nowMs = clock.monotonicMs();
      const operations = operationsAt(schedule, contact);
      const [latest] = operations.flatMap((operation) => this.#lagOf(operation, nowMs) ?? []);
      if (latest !== undefined) [lag, laggedAtMs] = [latest, nowMs];
      if (this.#hasFasterLine(lag)) {
        member.stalls.passOverLink(nowMs);
        this.#moveOn(operations, Infinity, nowMs);
        break;
      }
      trial = trial.filter(({ state }) => state !== 'over');
      if (trial.length > 0 || latest === undefined || !member.line.isAvoided) continue;
      const candidates = operations.filter((each) => wasFaster || isDueForTrial(each, nowMs));
      trial = this.#moveOn(candidates.reverse(), trialSize, nowMs);
      trialSize += trial.length;
    }
    this.#lagging.delete(member);
    member.line.isAvoided = false;
    this.#judge(nowMs);
  }

  /**
   * The nodes of a zone may share one slow link, so they count as one. Each node counts by itself if it has
   * no zone, or if there is no other zone to try. Trials waste the client's own line, so the verdict that it
   * is slow stands for as long as any line lags.
   */
  #judge(nowMs: number): void {
    const zones = new Set(this.#ports.endpoints.nodes.flatMap(({ zone }) => zone ?? []));
    const links = new Set([...this.#lagging].map((each) => (zones.size > 1 && each.zone ? each.zone : each)));
    const isOwnLineSlow = links.size > 1 || nowMs - this.#ownLineSlowAtMs < largeTransferMs;
    if (isOwnLineSlow) this.#ownLineSlowAtMs = nowMs;
    const isAvoided = !isOwnLineSlow && !this.#isUploadingElsewhere(nowMs);
    for (const { line } of this.#lagging) line.isAvoided = isAvoided;
    this.#ports.endpoints.findNearer();
  }

  #hasFasterLine({ direction, bytesPerMs }: Lag): boolean {
    const others = this.#ports.endpoints.nodes.filter((node) => !this.#lagging.has(node));
    return others.some(({ line }) => line[direction].bytesPerMsMax > fasterLineFactor * bytesPerMs);
  }

  /** Returns the operations that have left. Updates stay, since other nodes would forward them there. */
  #moveOn(operations: readonly Operation[], countMax: number, nowMs: number): Operation[] {
    const { router, endpoints } = this.#ports;
    const moved: Operation[] = [];
    for (const operation of operations) {
      const { key, contact, goesHome, isAtNode } = operation;
      if (moved.length === countMax) break;
      if (!isAtNode || goesHome || key.length === 0) continue;
      const other = router.quorum > 0 ? router.another(key, contact!) : endpoints.alternativeTo(contact!);
      if (other === undefined || this.#lagging.has(other.member)) continue;
      const outcome = operation.isUnsent ? 'not-applied' : undefined;
      const error = new KvError('timeout', 'the bandwidth to the node is low', { outcome });
      if (operation.moveOn(error, nowMs)) moved.push(operation);
    }
    return moved;
  }
}

/**
 * Unless a line has been faster before, a value that is on its way is sent twice only after half of its time.
 * A get that has spent most of that time on one message probably has its value in it, and waits only while
 * that will arrive in time.
 */
function isDueForTrial(operation: Operation, nowMs: number): boolean {
  const { state, isWrite, isBulk, sentAtMs, bounds, contact } = operation;
  if (state === 'waiting') return true;
  if (nowMs - sentAtMs < bounds.timeoutMs / 2) return false;
  return isWrite || isBulk || contact!.member.line.messageBeganAtMs > (sentAtMs + nowMs) / 2;
}
