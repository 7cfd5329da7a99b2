/** What becomes of operations that wait too long at a node (protocol rule *Node health*). */
import {
  contactTimeoutMs,
  lateOperationMs,
  lateUnderLoadMs,
  warnedNodesMax,
  warningIntervalMs,
  warningMsMax,
} from '../../limits/health.js';
import { pauseMsMin } from '../../limits/slow-lines.js';
import type { Contact } from '../../nodes/health/member.js';
import { errorOf, type Sickness } from '../../nodes/health/sickness.js';
import type { RoutingPorts } from '../lifecycle/attempt-ports.js';
import { mayBeUploading } from '../lifecycle/attempt-timing.js';
import type { Operation } from '../lifecycle/base-operation.js';
import { fillsLine } from '../lifecycle/overload.js';
import type { Schedule } from '../lifecycle/schedule.js';

/**
 * Checks each node at which an operation is late. At first it also warns a few other nodes, so that they are ready to take over.
 *
 * @returns when to look again, if that is sooner than usual
 */
export function checkLateNodes(
  schedule: Schedule<Operation>,
  { checks, endpoints, clock }: Pick<RoutingPorts, 'checks' | 'endpoints' | 'clock'>,
  nowMs: number,
): number | undefined {
  const oldestLateAtMs = schedule.first!.beganAtMs + lateOperationMs;
  if (oldestLateAtMs > nowMs) return oldestLateAtMs;
  const heardAtMs = Math.max(schedule.first!.beganAtMs, ...endpoints.nodes.map((node) => node.heardAtMs));
  // Under load, a client whose operations all wait hears nothing either, and has to learn from that.
  if (nowMs - heardAtMs > pauseMsMin && !schedule.first!.isUnderLoad) endpoints.client.pausedAtMs = nowMs;
  const late = lateOperations(schedule, nowMs);
  const contacts = new Set(late.map(({ contact }) => contact!));
  for (const contact of contacts) void checks.check(contact, { probe: true });
  for (const operation of late) {
    const contact = operation.contact!;
    const { line, quorumMonitor } = contact.member;
    if (mayBeUploading(operation, nowMs))
      line.confirm(nowMs, () =>
        overtakeAttemptsAt(schedule, { contact, askedAtMs: nowMs }, clock.monotonicMs()),
      );
    // A node that is cut off keeps a queued update until its deadline, so no failure would show that in time.
    if (!operation.isUnderLoad && nowMs - operation.sentAtMs >= contactTimeoutMs)
      quorumMonitor.suspect(operation, nowMs);
  }
  const isSudden = late[0]?.isUnderLoad === false && nowMs - late[0].beganAtMs < warningMsMax;
  if (!isSudden) return undefined;
  for (const { contact } of endpoints.nodes.slice(0, warnedNodesMax))
    if (contact !== undefined && !contacts.has(contact)) checks.warn(contact);
  return nowMs + warningIntervalMs;
}

/**
 * Takes late operations out of their windows once a check has overtaken them. They wait for another node or
 * for their keys, and are no load.
 * But a check also overtakes what waits for a slow line, and what a busy node has only just read.
 */
export function overtakeAttemptsAt(
  schedule: Schedule<Operation>,
  { contact, askedAtMs }: { readonly contact: Contact; readonly askedAtMs: number },
  nowMs: number,
): void {
  const { queue, member } = contact;
  if (member.line.isHeldUp || askedAtMs - member.caughtUpAtMs < lateUnderLoadMs) return;
  for (const operation of lateOperations(schedule, askedAtMs))
    if (operation.contact!.queue === queue && !mayFillLine(operation, nowMs))
      operation.window?.overtaken(operation, nowMs);
}

/** The value of a put has yet to travel while its ticket is late, so the put keeps its room unless it is stuck. */
function mayFillLine(operation: Operation, nowMs: number): boolean {
  const { kind, sentAtMs, contact } = operation;
  const { line } = contact!.member;
  const awaitsTicket = kind === 'ticket' && nowMs - sentAtMs < lateUnderLoadMs;
  if (awaitsTicket && fillsLine(operation, nowMs)) return true;
  return mayBeUploading(operation, nowMs) || line.hasJustDelivered(nowMs);
}

/** The schedule lists the oldest operation first. */
function lateOperations(schedule: Schedule<Operation>, atMs: number): Operation[] {
  const late: Operation[] = [];
  for (
    let each = schedule.first;
    each !== undefined && each.beganAtMs <= atMs - lateOperationMs;
    each = each.after
  )
    if (isLate(each, atMs)) late.push(each);
  return late;
}

function isLate({ state, isAtNode, window, sentAtMs, isUnderLoad }: Operation, nowMs: number): boolean {
  if (!isAtNode || state === 'waiting') return false;
  const usualMs = isUnderLoad ? Infinity : 2 * (window?.slowestMs(nowMs) ?? 0);
  return nowMs - sentAtMs >= Math.min(lateUnderLoadMs, usualMs);
}

/** Gives up the attempts that wait at a sick node, so that the next ones go to other nodes. */
export function failAttemptsAt(
  schedule: Schedule<Operation>,
  { contact, sickness }: { readonly contact: Contact; readonly sickness: Sickness },
  nowMs: number,
): void {
  for (const operation of operationsAt(schedule, contact)) {
    const outcome = operation.isUnsent ? 'not-applied' : undefined;
    operation.retryEarly(errorOf(sickness, outcome), nowMs);
  }
}

/** Returns the operations that wait at this node, and may have another attempt. */
export function operationsAt(schedule: Schedule<Operation>, { queue }: Contact): Operation[] {
  const operations: Operation[] = [];
  for (let each = schedule.first; each !== undefined; each = each.after)
    if (each.isAtNode && each.contact!.queue === queue && each.isRetried) operations.push(each);
  return operations;
}
