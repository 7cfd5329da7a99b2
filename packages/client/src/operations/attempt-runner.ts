import type { KvError } from '@kv/errors';

import type { BusyPoll } from '../batching/busy-poll.js';
import type { EndpointPool } from '../discovery/endpoint-pool.js';
import type { Contact } from '../health/member.js';
import type { NodeChecks } from '../health/node-checks.js';
import type { SystemPorts } from '../ports.js';
import type { Router } from '../routing/router.js';
import type { TwoOwners } from '../routing/two-owners.js';

/** An operation calls these methods as its attempt goes on. `Attempts` implements and describes them. */
export interface AttemptRunner<Operation> {
  readonly ports: AttemptsPorts;
  readonly overload: {
    wasSeenLately(atMs: number): boolean;
    graceMs(operation: Operation, nowMs: number): number;
    loopDelayMs(operation: Operation, nowMs: number): number;
  };
  nextUpdateId(): Buffer;
  send(operation: Operation, contact: Contact, nowMs: number): void;
  dropIfLate(operation: Operation, nowMs: number): boolean;
  hurry(operation: Operation, afterMs: number, nowMs: number): void;
  extend(operation: Operation, nowMs: number): void;
  postpone(operation: Operation, waitMs: number, nowMs: number): void;
  reroute(operation: Operation, nowMs: number): void;
  failed(operation: Operation, error: KvError, nowMs: number): void;
  stop(operation: Operation, nowMs: number): void;
  settle(operation: Operation, error: unknown, nowMs: number): void;
}

export interface AttemptsPorts extends SystemPorts {
  readonly endpoints: EndpointPool;
  readonly checks: NodeChecks;
  readonly router: Router;
  readonly busyPoll: BusyPoll;
  readonly twoOwners: TwoOwners;
}
