import type { KvError } from '@kv/errors';
import { kvErrorFromMessage, type Operation, type OperationResult } from '@kv/proto';

import type { Contact } from '../discovery/member.js';
import { QueuedRequest } from './request.js';

/** The operation of which it is a part. */
export interface Divided {
  readonly timeoutMs: number;
  readonly bytes: number;
  /** Well or not, as the part tells. */
  partOver(part: Part, nowMs: number): void;
}

/** What that node is asked: exactly one of these. */
export type PartMessage = Partial<Pick<Operation, 'get' | 'replicaRead' | 'replicaWrite' | 'fence'>>;

/** One of several requests of an operation, each to a node of its own. */
export class Part extends QueuedRequest {
  /** Also one that holds an error. */
  result: OperationResult | undefined = undefined;
  /** Undefined as long as it has not failed. */
  error: KvError | undefined = undefined;
  readonly fence: Operation['fence'];
  readonly contact: Contact;
  readonly #operation: Divided;

  constructor(operation: Divided, { get, replicaRead, replicaWrite, fence }: PartMessage, contact: Contact) {
    super(operation.bytes);
    this.get = get;
    this.replicaRead = replicaRead;
    this.replicaWrite = replicaWrite;
    this.fence = fence;
    this.timeoutMs = operation.timeoutMs;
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
