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
  /** The transport assigns the id. */
  id = 0;
  /** The time limit that is sent to the node. */
  timeoutMs = 0;
  get: GetRequest | undefined = undefined;
  put: PutRequest | undefined = undefined;
  delete: DeleteRequest | undefined = undefined;
  ticket: TicketRequest | undefined = undefined;
  replicaRead: ReplicaReadRequest | undefined = undefined;
  replicaWrite: ReplicaWriteRequest | undefined = undefined;
  /** The batch that carries the request, while it is in flight. */
  batch: Batch | undefined = undefined;
  /** The request's position in its batch, or in the queue until it is sent. */
  index = 0;

  /** @param bytes The approximate size of the request in a message. */
  constructor(readonly bytes: number) {}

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
