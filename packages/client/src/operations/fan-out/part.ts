import type { KvError } from '@kv/errors';
import { kvErrorFromMessage, type Operation, type OperationResult } from '@kv/proto';

import { QueuedRequest } from '../../nodes/batching/request.js';
import type { Contact } from '../../nodes/health/member.js';

/** An operation that sends its requests as parts. */
export interface Divided {
  readonly timeoutMs: number;
  readonly holdWaitMs?: number | undefined;
  readonly bytes: number;
  /** Called when a part has been answered or has failed. */
  partOver(part: Part, nowMs: number): void;
}

/** The request of a part. Exactly one field is set. */
export type PartMessage = Partial<
  Pick<Operation, 'get' | 'ticket' | 'replicaRead' | 'replicaWrite' | 'fence'>
>;

/** One of several requests of an operation, each of which goes to a different node. */
export class Part extends QueuedRequest {
  /** The node's answer, which may hold an error. */
  result: OperationResult | undefined = undefined;
  /** Set if the node answered with an error, or the request was lost. */
  error: KvError | undefined = undefined;
  readonly fence: Operation['fence'];
  readonly holdWaitMs: number | undefined;
  readonly contact: Contact;
  readonly #operation: Divided;

  constructor(
    operation: Divided,
    { get, ticket, replicaRead, replicaWrite, fence }: PartMessage,
    contact: Contact,
  ) {
    super(operation.bytes);
    this.get = get;
    this.ticket = ticket;
    this.replicaRead = replicaRead;
    this.replicaWrite = replicaWrite;
    this.fence = fence;
    this.timeoutMs = operation.timeoutMs;
    this.holdWaitMs = operation.holdWaitMs;
    this.contact = contact;
    this.#operation = operation;
  }

  leaves(): boolean {
    return true;
  }

  answered(result: OperationResult, nowMs: number): void {
    this.result = result;
    if (result.error !== undefined) this.error = kvErrorFromMessage(result.error);
    this.#operation.partOver(this, nowMs);
  }

  lost(error: KvError, nowMs: number): void {
    this.error = error;
    this.#operation.partOver(this, nowMs);
  }

  withdraw(): void {
    this.contact.queue.withdraw(this);
  }
}
