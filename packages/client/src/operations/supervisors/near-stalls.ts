/**
 * Notices soon that a node beside the client stalls (protocol rule *Node health*).
 * Such a node gets all gets and puts, and is never one of two owners that are asked together, so it would hold them all up.
 * Any other node is followed while it has an atomic read or a hold, because those are not hedged. Only they leave such a node.
 *
 * A late operation only causes a check, because it may wait for a disk or for another node. The node has stalled if that check is
 * overdue while another node answers. Its gets and puts are then retried elsewhere, and repeated stalls make it slow (`member.ts`).
 *
 * A node that is reading the burst of many clients is just as silent. Gets and ticket requests leave it anyway, because they write nothing.
 * A write stays, because its outcome would be `unknown` if it were given up here and then refused by the other nodes.
 */
import { KvError } from '@kv/errors';

import { nearCheckPauseMs, nearLateMs, stalledWriteMs } from '../../limits/health.js';
import type { Contact, Member } from '../../nodes/health/member.js';
import type { EndpointPool } from '../../nodes/pool/endpoint-pool.js';
import type { NodeChecks } from '../../nodes/pool/node-checks.js';
import type { TimePorts } from '../../ports.js';
import type { Operation } from '../lifecycle/base-operation.js';
import type { Overload } from '../lifecycle/overload.js';
import type { Schedule } from '../lifecycle/schedule.js';
import { operationsAt } from './late-operations.js';

export interface NearStallsPorts extends TimePorts {
  readonly endpoints: EndpointPool;
  readonly checks: NodeChecks;
  readonly schedule: Schedule<Operation>;
  readonly overload: Overload;
}

export class NearStalls {
  readonly #ports: NearStallsPorts;
  /** The nodes that are followed, each with the latest attempt that has asked for that. */
  readonly #followed = new Map<Member, Operation>();
  readonly #cancels = new Set<() => void>();
  #isClosed = false;

  constructor(ports: NearStallsPorts) {
    this.#ports = ports;
  }

  /** Called when an attempt is sent to its node. */
  expectAnswer(operation: Operation): void {
    const { member } = operation.contact!;
    if (!member.isBesideClient && !operation.mayTakeLong) return;
    const isFollowed = this.#followed.has(member);
    this.#followed.set(member, operation);
    if (!isFollowed) void this.#follow(member);
  }

  close(): void {
    this.#isClosed = true;
    for (const cancel of this.#cancels) cancel();
  }

  async #follow(member: Member): Promise<void> {
    do {
      await this.#sleep(nearLateMs);
      const { contact } = member;
      if (contact !== undefined && this.#seemsStalled(contact)) await this.#examine(contact);
    } while (member.base.queue.load > 0 && (member.isBesideClient || this.#followed.get(member)!.isAtNode));
    this.#followed.delete(member);
  }

  #seemsStalled(contact: Contact): boolean {
    const { schedule, overload, clock } = this.#ports;
    const nowMs = clock.monotonicMs();
    const sinceMs = nowMs - nearLateMs - contact.queue.backlogMs(nowMs);
    if (contact.member.heardAtMs > sinceMs || overload.wasSeenLately(nowMs)) return false;
    return operationsAt(schedule, contact).some(
      ({ batch, sentAtMs, latency }) => batch !== undefined && sentAtMs + latency.shortMs <= sinceMs,
    );
  }

  async #examine(contact: Contact): Promise<void> {
    const { endpoints, checks, clock } = this.#ports;
    const { member, connection } = contact;
    const { heardAtMs } = member;
    const { receivedBytes } = connection;
    const isUnanswered = (): boolean =>
      member.heardAtMs === heardAtMs && connection.receivedBytes === receivedBytes;
    await checks.check(contact, { probe: false });
    const overdueAtMs = clock.monotonicMs();
    // After a stall of this process the timers run first, so the answer may only be unread.
    if (isUnanswered()) await this.#sleep(1);
    if (!isUnanswered()) return this.#sleep(nearCheckPauseMs);
    const stalling = checks.ended(contact).then(() => clock.monotonicMs() - overdueAtMs);
    const other = await this.#answeringInsteadOf(contact);
    if (other === undefined) return checks.ended(contact);
    const detourMs = other.member.roundTrip.ms ?? 0;
    if (isUnanswered()) this.#retryElsewhere(contact, { detourMs, kinds: ['read'] });
    if (!member.isBesideClient) return checks.ended(contact);
    await Promise.race([stalling, this.#sleep(stalledWriteMs)]);
    const mayMoveWrites = isUnanswered() && (await this.#isCalmBeside(contact));
    const kinds = mayMoveWrites ? (['read', 'ticket', 'write'] as const) : (['read', 'ticket'] as const);
    if (isUnanswered()) this.#retryElsewhere(contact, { detourMs, kinds });
    const stalledMs = await stalling;
    member.stalls.add({ stalledMs, detourMs }, clock.monotonicMs());
    endpoints.findNearer();
  }

  async #answeringInsteadOf(contact: Contact): Promise<Contact | undefined> {
    const { endpoints, checks, clock } = this.#ports;
    const askedAtMs = clock.monotonicMs();
    for (let left = endpoints.nodes.length - 1; left > 0; left -= 1) {
      const other = endpoints.alternativeTo(contact);
      if (other === undefined) break;
      // The probes find out meanwhile whether the stalled node's machine is gone.
      await checks.check(other, { probe: true });
      if (other.member.heardAtMs >= askedAtMs) return other;
    }
    return undefined;
  }

  /** Returns whether another node still answers, and no node has lately shown load or a crowd of waiting clients. */
  async #isCalmBeside(contact: Contact): Promise<boolean> {
    const { overload, clock } = this.#ports;
    if ((await this.#answeringInsteadOf(contact)) === undefined) return false;
    const nowMs = clock.monotonicMs();
    return !overload.wasSeenLately(nowMs) && !overload.isCrowded(nowMs);
  }

  /** Updates stay, because giving one up might end it `unknown`. */
  #retryElsewhere(
    contact: Contact,
    { detourMs, kinds }: { readonly detourMs: number; readonly kinds: readonly Operation['kind'][] },
  ): void {
    const { schedule, clock } = this.#ports;
    const nowMs = clock.monotonicMs();
    for (const operation of operationsAt(schedule, contact)) {
      const { key, kind, isUpdate, mayTakeLong, failures, endsAtMs, latency } = operation;
      // A heavy read may itself keep each node silent, so it moves only once.
      if (mayTakeLong ? failures > 0 : !contact.member.isBesideClient) continue;
      const hasTime = endsAtMs - nowMs > latency.shortMs + detourMs;
      if (key.length === 0 || isUpdate || !kinds.includes(kind) || !hasTime) continue;
      const outcome = operation.isUnsent ? 'not-applied' : undefined;
      operation.retryEarly(
        new KvError('unavailable', 'the node has stalled', { reason: 'node-silent', outcome }),
        nowMs,
      );
    }
  }

  /** Never resolves once the client is closed. */
  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      if (this.#isClosed) return;
      const cancel = this.#ports.timers.after(ms, () => {
        this.#cancels.delete(cancel);
        resolve();
      });
      this.#cancels.add(cancel);
    });
  }
}
