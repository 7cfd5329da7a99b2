import { toKvError } from '@kv/errors';
import type { Version } from '@kv/hlc';

import type { Batcher } from './batcher.js';
import { type Caller, promised, type RunningOperation } from './caller.js';
import {
  type CheckedWrite,
  checkKey,
  checkLevel,
  checkPut,
  checkReservation,
  checkWrite,
} from './check-request.js';
import { reserveAhead } from './context.js';
import { readLocally, writeLocally } from './local-operations.js';
import { Read } from './read.js';
import type {
  CallOptions,
  DeleteRequest,
  GetRequest,
  GetResult,
  PutRequest,
  ReplicaReadRequest,
  ReplicaReadResult,
  ReplicaWriteRequest,
  ReplicaWriteResult,
  ReservationRequest,
  ReservationResult,
  WriteResult,
} from './requests.js';
import { Reservation } from './reservation.js';
import { Write } from './write.js';

/** Begins an operation: the caller is told, perhaps before this returns, and may abandon what it no longer waits for. */
export type Submit<Request, Result> = (
  request: Request,
  options: CallOptions,
  caller: Caller<Result>,
) => RunningOperation;

/** Operations without a promise for each. What each does, and fails with, is said at `Coordinator`. */
export interface Submissions {
  readonly get: Submit<GetRequest, GetResult>;
  readonly put: Submit<PutRequest, WriteResult>;
  readonly delete: Submit<DeleteRequest, WriteResult>;
  readonly reserve: Submit<ReservationRequest, ReservationResult>;
  /** What the local replica shows. Rejects as `get` at ONE would if there were no other owner. */
  readonly replicaRead: Submit<ReplicaReadRequest, ReplicaReadResult>;
  /** Stores it in the local replica. Rejects as `put` at ONE would if there were no other owner. */
  readonly replicaWrite: Submit<ReplicaWriteRequest, ReplicaWriteResult>;
  /** A version for a later `replicaWrite`; undefined if none can be issued at once. */
  reserveAhead(): Version | undefined;
}

/** @param current of the newest view */
export function createSubmissions(current: () => Batcher): Submissions {
  const write = (checked: CheckedWrite, options: CallOptions, caller: Caller<WriteResult>) =>
    started(new Write(current(), checked, options, caller));
  return {
    get: checked((request, options, caller) => {
      checkKey(request.key);
      const read = { key: request.key, level: checkLevel(request.consistency) };
      return started(new Read(current(), read, options, caller));
    }),
    put: checked((request, options, caller) => write(checkPut(request), options, caller)),
    delete: checked((request, options, caller) => write(checkWrite(request), options, caller)),
    reserve: checked((request, options, caller) =>
      started(new Reservation(current(), checkReservation(request), options, caller)),
    ),
    replicaRead: checked((request, options, caller) =>
      readLocally(current().context, request, options, caller),
    ),
    replicaWrite: checked((request, options, caller) =>
      writeLocally(current().context, request, options, caller),
    ),
    reserveAhead: () => reserveAhead(current().context),
  };
}

/** The same operations as promises. */
export interface Promises {
  /** Rejects with `unavailable`, `timeout`, `corrupt`, `clock-drift`, `wrong-epoch`, `invalid-argument`. */
  get(request: GetRequest, options?: CallOptions): Promise<GetResult>;
  /** Rejects as `get`, and with `memory-full`, `disk-full`, `overloaded`. */
  put(request: PutRequest, options?: CallOptions): Promise<WriteResult>;
  /** Writes a tombstone, also for an absent key (rule 6). Rejects as `put`. */
  delete(request: DeleteRequest, options?: CallOptions): Promise<WriteResult>;
  /**
   * A version for one write at `linearizable`, above all that a quorum knows of the key (rule 10). Writes nothing.
   * Rejects as `get`, with outcome `not-applied`.
   */
  reserve(request: ReservationRequest, options?: CallOptions): Promise<ReservationResult>;
}

export function promisesOf(submit: Submissions): Promises {
  const promising =
    <Request, Result>(begin: Submit<Request, Result>) =>
    (request: Request, options: CallOptions = {}): Promise<Result> =>
      promised((caller) => begin(request, options, caller), options.signal);
  return {
    get: promising(submit.get),
    put: promising(submit.put),
    delete: promising(submit.delete),
    reserve: promising(submit.reserve),
  };
}

function started<Operation extends RunningOperation & { start(): void }>(operation: Operation): Operation {
  operation.start();
  return operation;
}

/** What a check throws is told to the caller like any other failure. */
function checked<Request, Result>(begin: Submit<Request, Result>): Submit<Request, Result> {
  return (request, options, caller) => {
    try {
      return begin(request, options, caller);
    } catch (error) {
      caller.reject(error instanceof TypeError ? error : toKvError(error));
      return ended;
    }
  };
}

const ended: RunningOperation = { abandon: () => undefined };
