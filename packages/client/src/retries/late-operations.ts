/** What becomes of operations that wait too long at a node (protocol rule 59). */
import { KvError } from '@kv/errors';

import type { Contact } from '../discovery/member.js';
import type { NodeChecks } from '../discovery/node-checks.js';
import { lateOperationMs, lateUnderLoadMs } from '../limits.js';
import type { Operation } from '../operations/base-operation.js';
import type { Schedule } from './schedule.js';

/** Checks each node at which an operation is late. The schedule lists the oldest operation first. */
export function checkLateNodes(schedule: Schedule<Operation>, checks: NodeChecks, nowMs: number): void {
  const contacts = new Set<Contact>();
  for (
    let each = schedule.first;
    each !== undefined && each.beganAtMs <= nowMs - lateOperationMs;
    each = each.after
  )
    if (isLate(each, nowMs)) contacts.add(each.contact!);
  for (const contact of contacts) void checks.check(contact, { probe: true });
}

function isLate(operation: Operation, nowMs: number): boolean {
  const { place, state, window, contact, sentAtMs } = operation;
  if (place !== undefined || state !== 'sent') return false;
  const waitedMs = nowMs - sentAtMs;
  if (!operation.isUnderLoad)
    return waitedMs >= Math.min(lateUnderLoadMs, 2 * (window?.slowestMs(nowMs) ?? 0));
  // A node whose disk hangs still answers reads, so it is checked too, but later.
  const isAnswering = nowMs - contact!.queue.heardAtMs < 2 * lateOperationMs;
  return waitedMs >= lateUnderLoadMs * (isAnswering ? 2 : 1);
}

/** Gives up the attempts that wait at a sick node, so that the next ones go to other nodes. */
export function failAttemptsAt(
  schedule: Schedule<Operation>,
  { contact, reason }: { readonly contact: Contact; readonly reason: string },
  nowMs: number,
): void {
  const operations: Operation[] = [];
  for (let each = schedule.first; each !== undefined; each = each.after)
    if (each.state === 'sent' && each.contact!.queue === contact.queue && each.isRetried)
      operations.push(each);
  for (const operation of operations) {
    const outcome = operation.isUnsent ? 'not-applied' : undefined;
    operation.lost(new KvError('unavailable', reason, { outcome }), nowMs);
  }
}
