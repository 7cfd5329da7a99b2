/**
 * Finds the nodes that are sick rather than dead (protocol rule *Node health*). A frozen node keeps its connections open,
 * and a node that is cut off from its peers even answers. So the client checks a node in three cases:
 *
 * - before it uses a node that it has not heard from for two seconds, so that no operation is handed to a node that froze meanwhile. A get
 *   that goes to two owners skips this check, because its own timer covers a frozen node;
 * - while operations at that node are late, so that they can go elsewhere long before their deadlines;
 * - while the watches at that node are quiet (`serving-nodes.ts`).
 *
 * Without watches, an idle client sends nothing, and a busy client of a healthy cluster sends nothing but its operations, unless it prefers
 * some nodes (`distance-checks.ts`).
 */
import type { CheckRequest, CheckResponse } from '@kv/proto';

import { contactTimeoutMs, heardMsMax, lateCheckMs, statusOverdueMs } from '../../limits/health.js';
import type { TimePorts } from '../../ports.js';
import type { TimestampBounds } from '../estimates/timestamp-bounds.js';
import type { Contact, Member } from '../health/member.js';
import { errorOf, type Sickness, silent, unreachable, unwell } from '../health/sickness.js';
import { TimedCalls } from '../health/timed-calls.js';
import type { EndpointPool } from './endpoint-pool.js';
import type { NodeListener } from './node-listener.js';

export interface NodeChecksPorts extends TimePorts {
  readonly endpoints: EndpointPool;
  readonly timestamps: TimestampBounds;
  readonly listener: NodeListener;
}

interface Check {
  /** Operations stop waiting for a check when it becomes overdue. */
  isAwaited: boolean;
  readonly awaited: Promise<void>;
  readonly ended: Promise<void>;
}

export class NodeChecks {
  readonly #ports: NodeChecksPorts;
  readonly #calls: TimedCalls;
  readonly #running = new Map<Member, Check>();
  readonly #warned = new Set<Member>();
  #isClosed = false;

  constructor(ports: NodeChecksPorts) {
    this.#ports = ports;
    this.#calls = new TimedCalls(ports.timers, ports.endpoints.client);
  }

  /** Whether the node has to be checked before it gets an operation. Without another node there is nothing to gain. */
  isDue(contact: Contact, nowMs: number): boolean {
    if (this.wasHeard(contact, nowMs) && !contact.member.isCheckOwed) return false;
    if (this.#running.get(contact.member)?.isAwaited === false) return false;
    return this.#ports.endpoints.alternativeTo(contact) !== undefined;
  }

  /** Whether the node has answered anything lately, so that it is hardly frozen. */
  wasHeard({ member }: Contact, nowMs: number): boolean {
    return nowMs - member.heardAtMs <= heardMsMax;
  }

  /** Notes that a get goes to this node without a check. If one was due, it stays due for other operations. */
  skip(contact: Contact, nowMs: number): void {
    if (!this.wasHeard(contact, nowMs)) contact.member.isCheckOwed = true;
  }

  isInFlight({ member }: Contact): boolean {
    return this.#running.has(member);
  }

  /**
   * Resolves once the node has answered, has failed, or is overdue. An overdue node gets no operations until it answers. Never rejects.
   *
   * @param probe makes the node probe its peers and its disk, so that a later check gets a fresh verdict
   * @param reserve asks for a version for the write that waits (protocol rule *Fast path*)
   * @param roundBeganAtMs is set if this check follows an overdue one, and tells when the first of them began
   */
  check(
    contact: Contact,
    {
      probe,
      reserve,
      roundBeganAtMs,
    }: CheckRequest & { readonly probe: boolean; readonly roundBeganAtMs?: number },
  ): Promise<void> {
    const { member } = contact;
    const running = this.#running.get(member);
    if (running !== undefined) return running.awaited;
    const { clock, timers } = this.#ports;
    const beganAtMs = clock.monotonicMs();
    const ended = this.#ask(contact, { probe, reserve, beganAtMs });
    const check: Check = {
      isAwaited: true,
      ended,
      awaited: new Promise((resolve) => {
        const cancelTimer = timers.after(statusOverdueMs + member.roundTrip.allowanceMs, () => {
          check.isAwaited = false;
          member.isOverdue = member.heardAtMs < beganAtMs;
          resolve();
          if (member.isOverdue && probe) this.#checkAnother(contact, { beganAtMs, roundBeganAtMs });
        });
        void ended.then(() => {
          cancelTimer();
          member.isOverdue = false;
          member.isCheckOwed = false;
          this.#running.delete(member);
          resolve();
        });
      }),
    };
    this.#running.set(member, check);
    return check.awaited;
  }

  /** Makes a node probe its peers, and asks which it cannot reach. Unlike a check, this leads to no verdict on that node, which may be busy. */
  warn(contact: Contact): void {
    const { member } = contact;
    // A node that has not answered the last warning would not answer another one sooner.
    if (this.#warned.has(member)) return;
    this.#warned.add(member);
    void this.#calls
      .check(contact, { probe: true })
      .then(
        (status) => this.#leaveUnreachable(status),
        () => undefined,
      )
      .finally(() => this.#warned.delete(member));
  }

  /** Resolves once the check in flight was answered or has failed. */
  async ended({ member }: Contact): Promise<void> {
    await this.#running.get(member)?.ended;
  }

  /** Gives a node no new operations until it has answered a check. */
  passOver(contact: Contact): void {
    void this.check(contact, { probe: true });
    contact.member.isOverdue = true;
  }

  close(): void {
    this.#isClosed = true;
    this.#calls.close();
  }

  /**
   * If the others are overdue too, the fault may be this client's own, and updates in flight had better go on waiting. The round ends at a
   * node that has answered since it began. Otherwise nodes that are all a little slow would be checked in a circle, and stay slow.
   */
  #checkAnother(
    overdue: Contact,
    {
      beganAtMs,
      roundBeganAtMs,
    }: { readonly beganAtMs: number; readonly roundBeganAtMs: number | undefined },
  ): void {
    const other = this.#ports.endpoints.alternativeTo(overdue);
    if (other === undefined || other.member.heardAtMs > (roundBeganAtMs ?? Infinity)) return;
    void this.check(other, { probe: true, roundBeganAtMs: roundBeganAtMs ?? beganAtMs });
  }

  async #ask(
    contact: Contact,
    { probe, reserve, beganAtMs }: CheckRequest & { readonly probe: boolean; readonly beganAtMs: number },
  ): Promise<void> {
    const { endpoints, timestamps, listener, clock } = this.#ports;
    const { member } = contact;
    const delayedBeforeMs = listener.loopDelaysMs(beganAtMs);
    try {
      const status = await this.#calls.check(contact, { probe, reserve });
      member.heardAtMs = clock.monotonicMs();
      if (member.heardAtMs - beganAtMs > lateCheckMs + member.roundTrip.allowanceMs / 2)
        member.caughtUpAtMs = member.heardAtMs;
      if (status.serving) timestamps.observe(member.clock, status.serverTime, member.heardAtMs, beganAtMs);
      timestamps.reserve(status.reserved, beganAtMs);
      if (status.sick === true) this.#leave(contact, unwell);
      if (!probe) return;
      this.#leaveUnreachable(status);
      listener.onCheckAnswered(contact, beganAtMs);
    } catch (error) {
      if (this.#isClosed || member.heardAtMs > beganAtMs) return;
      const nowMs = clock.monotonicMs();
      const delayedMs = listener.loopDelaysMs(nowMs).map((ms, index) => ms - delayedBeforeMs[index]!);
      const listenedMs = nowMs - beganAtMs - Math.max(0, ...delayedMs);
      if (listenedMs > contactTimeoutMs * 0.75) this.#leave(contact, silent);
      // Copying large values has kept this process from listening, so the next check decides.
      else if (nowMs - beganAtMs > contactTimeoutMs * 0.75 && member.line.carriesLargeValues(nowMs)) return;
      endpoints.blame(contact, error);
    }
  }

  /** An overdue node may only be busy, unless a healthy peer has found that not even its machine answers (protocol rule *Reachability*). */
  #leaveUnreachable(report: CheckResponse): void {
    if (report.sick === true || report.unreachable === undefined) return;
    const { ids } = report.unreachable;
    for (const { id = '', isOverdue, contact, base } of this.#ports.endpoints.nodes)
      if (isOverdue && ids.includes(id)) this.#leave(contact ?? base, unreachable);
  }

  #leave(contact: Contact, sickness: Sickness): void {
    if (!this.#ports.endpoints.leave(contact, errorOf(sickness))) return;
    // A node whose link is congested is cut off only now and then, and is slow in between.
    if (sickness === unwell) contact.member.stalls.passOverLink(this.#ports.clock.monotonicMs());
    this.#ports.listener.onSick(contact, sickness);
  }
}
