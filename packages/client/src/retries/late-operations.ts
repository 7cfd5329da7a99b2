/** Has the nodes checked at which operations are late, and takes the operations away from a node that is sick (protocol rule 59). */
import { KvError } from '@kv/errors';

import type { Contact } from '../discovery/member.js';
import type { NodeChecks } from '../discovery/node-checks.js';
import { lateOperationMs } from '../limits.js';
import type { Operation } from '../operations/base-operation.js';
import type { TimePorts } from '../ports.js';
import type { Schedule } from './schedule.js';

export interface LateOperationsPorts extends TimePorts {
  readonly checks: NodeChecks;
}

export class LateOperations {
  readonly #schedule: Schedule<Operation>;
  readonly #ports: LateOperationsPorts;
  #cancelTimer: (() => void) | undefined;

  /** @param schedule lists the operations in flight, the oldest first */
  constructor(schedule: Schedule<Operation>, ports: LateOperationsPorts) {
    this.#schedule = schedule;
    this.#ports = ports;
    ports.checks.onSick = (contact, reason) => this.#failAttemptsAt(contact, reason);
  }

  /** An operation has begun. One timer serves all operations, and it lapses when none is left. */
  watch(): void {
    this.#cancelTimer ??= this.#ports.timers.after(lateOperationMs, this.#look);
  }

  close(): void {
    this.#cancelTimer?.();
  }

  readonly #look = (): void => {
    const { clock, checks } = this.#ports;
    const lateAtMs = clock.monotonicMs() - lateOperationMs;
    const contacts = new Set<Contact>();
    for (let each = this.#schedule.first; each !== undefined && each.beganAtMs <= lateAtMs; each = each.after)
      if (each.state === 'sent') contacts.add(each.contact!);
    for (const contact of contacts) void checks.check(contact, { probe: true });
    this.#cancelTimer = undefined;
    if (this.#schedule.size > 0) this.watch();
  };

  #failAttemptsAt({ queue }: Contact, reason: string): void {
    const nowMs = this.#ports.clock.monotonicMs();
    const operations: Operation[] = [];
    for (let each = this.#schedule.first; each !== undefined; each = each.after)
      if (each.state === 'sent' && each.contact!.queue === queue && each.isRetried) operations.push(each);
    for (const operation of operations) {
      const outcome = operation.isUnsent ? 'not-applied' : undefined;
      operation.lost(new KvError('unavailable', reason, { outcome }), nowMs);
    }
  }
}
