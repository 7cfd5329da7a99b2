import { refusalOf } from '@kv/access';
import { KvError } from '@kv/errors';
import { type Version, zeroTimestamp } from '@kv/hlc';
import type { OperationFields, OperationResult, PutIfResponse } from '@kv/proto';
import type {
  Caller,
  CallOptions,
  ConsistencyLevel,
  GetResult,
  PutRequest,
  ReplicaReadResult,
  ReplicaWriteResult,
  ReservationResult,
  RunningOperation,
  Submissions,
  Update,
  UpdateResult,
  WriteResult,
} from '@kv/replication';

import { requestOverheadBytes } from '../limits.js';
import { updateOf } from '../messages/update-messages.js';
import type { MeteredCall } from '../monitoring/call-meter.js';
import { authorize, type Principal } from '../security/principal.js';
import { answerWithinMs, toConsistency, toVersion } from './call-options.js';
import {
  fromConditionalResult,
  fromGetResult,
  fromIncrementResult,
  fromReplicaReadResult,
  fromReplicaWriteResult,
  fromWriteResult,
} from './kv-messages.js';
import type { LoadShedder } from './load-shedder.js';
import type { ResultMessages } from './result-messages.js';

export type OperationName = Exclude<OperationFields['request'], undefined>;

export interface SessionOperation extends RunningOperation, MeteredCall {
  readonly id: number;
  /** Undefined: it asks for nothing that this node knows. */
  readonly name: OperationName | undefined;
  /** Its failure says nothing of an outcome. */
  readonly isRead: boolean;
  /** @throws KvError if it is refused: nothing was begun then */
  begin(): void;
}

/** The session, as its operations see it. */
export interface OperationHost {
  readonly requestTimeoutMs: number;
  readonly submit: Submissions;
  readonly shedder: LoadShedder;
  readonly principal: Principal;
  /** When the message came that is being read. */
  readonly receivedAtMs: number;
  /** Undefined: a value of so many bytes may be answered. */
  refusalOfValue(bytes: number): KvError | undefined;
  /** The operation is over. Its result goes to what is returned; undefined if nobody waits for it any more. */
  end(operation: SessionOperation): ResultMessages | undefined;
  fail(operation: SessionOperation, error: unknown): void;
  /** An operation of the message that is being read will fail. */
  noteRefusal(): void;
}

export function createOperation(fields: OperationFields, host: OperationHost): SessionOperation {
  const { id, request } = fields;
  const kind = request === undefined ? undefined : kinds[request];
  try {
    if (kind !== undefined) return new Submitted(fields, kind, host);
    throw new KvError('invalid-argument', 'the operation asks for nothing this node knows', {
      outcome: 'not-applied',
    });
  } catch (error) {
    host.noteRefusal();
    // Others of its message are carried out, so it is told when it would have begun.
    const begin = (): never => {
      throw error;
    };
    return {
      id,
      name: request,
      beganAtMs: host.receivedAtMs,
      isRead: kind?.isRead === true,
      begin,
      abandon: () => undefined,
    };
  }
}

/** What the coordinator is asked for, and what the client is told. */
interface Kind {
  readonly isRead?: true;
  /** Of the value that a read has found. */
  valueBytes?(result: never): number;
  submit(operation: Submitted, submit: Submissions): RunningOperation;
  result(result: never, operation: Submitted): OperationResult;
}

/** A conflict answers with a value, as a read does. A write that was applied cannot be refused any more. */
const conditional: Omit<Kind, 'result'> = {
  valueBytes: ({ before, after }: UpdateResult) => (after === undefined ? (before.value?.length ?? 0) : 0),
  submit: submitUpdate,
};

const kinds: Readonly<Record<OperationName, Kind>> = {
  get: {
    isRead: true,
    valueBytes: (result: GetResult) => (result.found ? result.value.length : 0),
    submit: (operation, submit) => submit.get(operation, operation, operation),
    result: (result: GetResult, { id, omitsValue }) => ({ id, get: fromGetResult(result, omitsValue) }),
  },
  put: {
    submit: (operation, submit) => submit.put(operation, operation, operation),
    result: (result: WriteResult, operation) => ({
      id: operation.id,
      put: fromWriteResult(result, operation.reserveAhead()),
    }),
  },
  delete: {
    submit: (operation, submit) => submit.delete(operation, operation, operation),
    result: (result: WriteResult, operation) => ({
      id: operation.id,
      delete: fromWriteResult(result, operation.reserveAhead()),
    }),
  },
  ticket: {
    submit: (operation, submit) => submit.reserve(operation, operation, operation),
    result: ({ version, serverTime, isContended }: ReservationResult, { id }) => ({
      id,
      ticket: { ticket: version, serverTime, contended: isContended },
    }),
  },
  putIf: {
    ...conditional,
    result: (result: UpdateResult, operation) => ({
      id: operation.id,
      putIf: conditionalResponse(result, operation),
    }),
  },
  deleteIf: {
    ...conditional,
    result: (result: UpdateResult, operation) => ({
      id: operation.id,
      deleteIf: conditionalResponse(result, operation),
    }),
  },
  increment: {
    submit: submitUpdate,
    result: (result: UpdateResult, operation) => ({
      id: operation.id,
      increment: fromIncrementResult(result, operation.serverTime()),
    }),
  },
  set: {
    submit: (operation, submit) => {
      const { key, ttlMs, wantPrevious, operationId, lowerBound, upperBound } = operation;
      const request = {
        key,
        value: valueOf(operation),
        ttlMs,
        wantPrevious,
        operationId,
        lowerBound,
        upperBound,
      };
      return submit.set(request, operation, operation);
    },
    result: (result: WriteResult, { id }) => ({ id, set: fromWriteResult(result, undefined) }),
  },
  fence: {
    submit: (operation, submit) => {
      const { key, lowerBound, upperBound } = operation;
      if (lowerBound === 0 || upperBound === 0)
        throw new KvError('invalid-argument', 'a fence needs both bounds of its update', {
          outcome: 'not-applied',
        });
      const request = { key, update: { kind: 'read', isFence: true }, lowerBound: upperBound } as const;
      return submit.update(request, operation, operation);
    },
    result: ({ before }: UpdateResult, operation) => ({
      id: operation.id,
      fence: {
        notApplied: before.version.timestamp <= operation.lowerBound,
        serverTime: operation.serverTime(),
      },
    }),
  },
  replicaRead: {
    isRead: true,
    valueBytes: ({ record }: ReplicaReadResult) => record?.bytes.length ?? 0,
    submit: (operation, submit) => submit.replicaRead(operation, operation, operation),
    result: (result: ReplicaReadResult, { id, omitsValue }) => ({
      id,
      replicaRead: fromReplicaReadResult(result, omitsValue),
    }),
  },
  replicaWrite: {
    submit: (operation, submit) => {
      const { key, reserved: version = noVersion, operationId } = operation;
      const { ttlMs, wantPrevious, leads, secondReplica } = operation;
      const value = valueOf(operation);
      const request = { key, value, ttlMs, version, operationId, wantPrevious, leads, secondReplica };
      return submit.replicaWrite(request, operation, operation);
    },
    result: (result: ReplicaWriteResult, { id }) => ({ id, replicaWrite: fromReplicaWriteResult(result) }),
  },
};

function submitUpdate(operation: Submitted, submit: Submissions): RunningOperation {
  const { key, update, lowerBound, upperBound, wantPrevious } = operation;
  const request = { key, update: update!, lowerBound, upperBound, omitPrevious: !wantPrevious };
  return submit.update(request, operation, operation);
}

function conditionalResponse(result: UpdateResult, operation: Submitted): PutIfResponse {
  return fromConditionalResult(result, {
    wantPrevious: operation.wantPrevious,
    serverTime: operation.serverTime(),
  });
}

/** Undefined = a tombstone. */
function valueOf({ isTombstone, value }: Submitted): Uint8Array | undefined {
  if (!isTombstone) return value;
  if (value.length === 0) return undefined;
  throw new KvError('invalid-argument', 'a tombstone has no value', { outcome: 'not-applied' });
}

export const operationNames = Object.keys(kinds) as readonly OperationName[];

/** Which is refused. */
const noVersion: Version = { timestamp: zeroTimestamp, node: 0 };

/**
 * One object from an operation's bytes to its result: the request, its options, who is told, and what can be abandoned. An object for
 * each of these was most of the work of a small operation, and of the garbage.
 */
class Submitted implements SessionOperation, PutRequest, CallOptions, Caller<unknown> {
  readonly id: number;
  readonly name: OperationName;
  readonly beganAtMs: number;
  readonly isRead: boolean;
  readonly timeoutMs: number;
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly isTombstone: boolean;
  readonly ttlMs: number;
  readonly consistency: ConsistencyLevel;
  readonly wantPrevious: boolean;
  readonly omitsValue: boolean;
  readonly operationId: Uint8Array;
  readonly lowerBound: number;
  readonly upperBound: number;
  readonly reserved: Version | undefined;
  readonly leads: boolean;
  readonly secondReplica: number;
  readonly update: Update | undefined;
  readonly #reserves: boolean;
  readonly #kind: Kind;
  readonly #host: OperationHost;
  /** What the load shedder counts for it: 0 before it was taken on, and once it was given back. */
  #takenBytes = 0;
  /** Undefined as long as it is being begun; it may be answered within that. */
  #running: RunningOperation | undefined;

  constructor(fields: OperationFields, kind: Kind, host: OperationHost) {
    const { timeoutMs } = fields;
    const { requestTimeoutMs } = host;
    const who = host.principal.identity();
    this.name = fields.request!;
    authorize(who, this.name, fields.key);
    this.id = fields.id;
    this.beganAtMs = host.receivedAtMs;
    this.isRead = kind.isRead === true;
    this.timeoutMs =
      timeoutMs === 0 ? requestTimeoutMs : Math.min(requestTimeoutMs, answerWithinMs(timeoutMs));
    this.key = fields.key;
    this.value = fields.value;
    this.isTombstone = fields.tombstone;
    this.ttlMs = fields.ttlMs;
    this.consistency = toConsistency(fields.consistency);
    // What a write replaced is told only to those who may read it.
    this.wantPrevious =
      !fields.omitPrevious && !this.isRead && refusalOf(who, 'get', fields.key) === undefined;
    this.omitsValue = fields.omitValue;
    this.operationId = fields.operationId;
    this.lowerBound = fields.stampAbove;
    this.upperBound = fields.stampNotAfter;
    this.reserved = toVersion(fields.ticket, this.name === 'replicaWrite' ? 'version' : 'ticket');
    this.leads = fields.leads;
    this.secondReplica = fields.twin;
    this.update = kind.submit === submitUpdate ? updateOf(fields) : undefined;
    this.#reserves = fields.reserve;
    this.#kind = kind;
    this.#host = host;
  }

  get principal(): Principal {
    return this.#host.principal;
  }

  begin(): void {
    const { shedder, submit } = this.#host;
    const bytes = requestOverheadBytes + this.key.length + this.value.length;
    shedder.take(bytes, this.principal.client);
    this.#takenBytes = bytes;
    this.#running = this.#kind.submit(this, submit);
  }

  abandon(): void {
    this.#giveBack();
    this.#running?.abandon();
  }

  resolve(result: unknown): void {
    this.#giveBack();
    const valueBytes = this.omitsValue ? 0 : (this.#kind.valueBytes?.(result as never) ?? 0);
    // The load shedder has counted a small value already.
    const refusal = valueBytes > requestOverheadBytes ? this.#host.refusalOfValue(valueBytes) : undefined;
    if (refusal === undefined) this.#host.end(this)?.add(this.#kind.result(result as never, this));
    else this.#host.fail(this, refusal);
  }

  reject(error: unknown): void {
    this.#giveBack();
    this.#host.fail(this, error);
  }

  /** A version for another write of the client, if it wants to give that one to two owners. */
  reserveAhead(): Version | undefined {
    return this.#reserves ? this.#host.submit.reserveAhead() : undefined;
  }

  serverTime(): number {
    return this.#host.submit.serverTime();
  }

  #giveBack(): void {
    if (this.#takenBytes === 0) return;
    this.#host.shedder.give(this.#takenBytes, this.principal.client);
    this.#takenBytes = 0;
  }
}
