/** What a test can set and see of one node of the fake cluster. */
import type { KvError } from '@kv/errors';
import type {
  ReplicaReadRequest,
  ReplicaReadResponse,
  ReplicaWriteRequest,
  ReplicaWriteResponse,
  TicketRequest,
  TicketResponse,
} from '@kv/proto';

import type { CallOptions } from '../src/index.js';

export type Method =
  | 'get'
  | 'put'
  | 'delete'
  | 'ticket'
  | 'replicaRead'
  | 'replicaWrite'
  | 'putIf'
  | 'deleteIf'
  | 'increment'
  | 'commit'
  | 'atomicRead'
  | 'hold'
  | 'set'
  | 'fence'
  | 'touch'
  | 'range'
  | 'scan'
  | 'describe'
  | 'status';

export interface RecordedCall {
  readonly endpoint: string;
  readonly method: Method;
  readonly request: object;
  readonly options: CallOptions;
  /** The node's time when the call was made. */
  readonly serverTime: number;
}

/** What a call does instead of succeeding; consumed one per call of its method, `undefined` lets one pass. */
export type Fault =
  | { readonly fail: KvError; readonly afterMs?: number }
  /** Takes effect, and then fails. */
  | { readonly failAfter: KvError }
  /** Succeeds after this delay. */
  | { readonly slowMs: number }
  /** Answers only when aborted. */
  | 'hang'
  | undefined;

export interface FakeNode {
  up: boolean;
  serving: boolean;
  sick: boolean;
  /** The members that the node reports as unreachable. */
  unreachable?: { ids: string[] };
  /** The version of the software that the node reports. */
  version: string;
  /** The number of keys that the node reports. */
  keys: number;
  /** Tells all clients that their connection to it is lost. */
  disconnect(): void;
  /** Tells all clients that a part of an answer has arrived. */
  sendPart(messageBytes: number, arrivedBytes: number): void;
  /** How long a ping takes that travels behind the batches. */
  uploadMs: number;
  /** How far its clock is off, in milliseconds. */
  skewMs: number;
  /**
   * Overrides the node's answer to a replica read. By default it answers from the shared map, under its own
   * member number.
   */
  shows: (request: ReplicaReadRequest) => Partial<ReplicaReadResponse>;
  /** Overrides the node's answer to a replica write. */
  stores: (request: ReplicaWriteRequest) => Partial<ReplicaWriteResponse>;
  /** Overrides fields of the node's answer to a request for a ticket. */
  reserves: (request: TicketRequest) => Partial<TicketResponse>;
  readonly faults: Record<Method, Fault[]>;
}
