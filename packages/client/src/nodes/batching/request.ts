import type { KvError } from '@kv/errors';
import type {
  DeleteRequest,
  GetRequest,
  Operation,
  OperationResult,
  PutRequest,
  ReplicaReadRequest,
  ReplicaWriteRequest,
  TicketRequest,
} from '@kv/proto';

/**
 * A request to one node. It is both the wire message, in which one field says what is asked, and the receiver of the result. One
 * object serves both purposes to save an allocation per operation.
 */
export abstract class QueuedRequest implements Operation {
  // The fields are only declared, and set in the constructor. V8 defines the fields of a class with many subclasses far more slowly.
  /** The transport assigns the id. */
  declare id: number;
  /** The time limit that is sent to the node. */
  declare timeoutMs: number;
  declare get: GetRequest | undefined;
  declare put: PutRequest | undefined;
  declare delete: DeleteRequest | undefined;
  declare ticket: TicketRequest | undefined;
  declare replicaRead: ReplicaReadRequest | undefined;
  declare replicaWrite: ReplicaWriteRequest | undefined;
  /** The batch that carries the request, while it is in flight. */
  declare batch: Batch | undefined;
  /** The request's position in its batch, or in the queue until it is sent. */
  declare index: number;
  /** The approximate size of the request in a message. */
  declare readonly bytes: number;

  constructor(bytes: number) {
    this.id = this.timeoutMs = this.index = 0;
    this.get = this.put = this.delete = this.ticket = undefined;
    this.replicaRead = this.replicaWrite = this.batch = undefined;
    this.bytes = bytes;
  }

  /**
   * Called just before the request is sent, which is the last moment to set its time limit and timestamp bounds. If it returns
   * `false`, the queue drops the request without sending it.
   */
  abstract leaves(nowMs: number): boolean;
  /**
   * At most one of `answered` and `lost` is called, once, and never from within the queue's `add`.
   *
   * @param nowMs The monotonic time, read once for all results that arrived together.
   */
  abstract answered(result: OperationResult, nowMs: number): void;
  abstract lost(error: KvError, nowMs: number): void;
}

export interface Batch {
  withdraw(index: number): void;
}
