/** The plain puts and deletes of a simulated client, alone or through `putMany` and `deleteMany`. */
import { isKvError, type KvClient, type KvError, unknown, type WriteResult } from '@kv/client';
import {
  Declined,
  type DeleteRequest,
  type PutRequest,
  type PutResponse,
  type ReplicaWriteRequest,
} from '@kv/proto';
import type { HistoryRecorder, PreviousReport, RecordedWrite } from '@kv/testing/checkers';

import { isOfTransactions, type PlannedOperation } from '../plan/plan.js';
import type { EvidenceCollector } from './evidence.js';
import { valueOf } from './planned-value.js';
import { isSameVersion } from './read-responses.js';

interface ClientWritesPorts {
  readonly client: KvClient;
  readonly recorder: HistoryRecorder;
  readonly evidence: EvidenceCollector;
  /** Adds a line about an operation to the readable trace. */
  readonly note: (id: number, what: () => string) => void;
}

/** A write that has failed. `id` is its id in the history. */
export interface FailedWrite {
  readonly operation: PlannedOperation;
  readonly id: number;
  readonly error: unknown;
}

interface BegunWrite {
  readonly operation: PlannedOperation;
  readonly recorded: RecordedWrite;
  readonly value: string | undefined;
  /** The request, if the client has sent the write directly to two owners. */
  replicaWrite?: ReplicaWriteRequest;
  hasLeft?: boolean;
}

const writeMethods: ReadonlySet<string> = new Set(['kv.Put', 'kv.Delete', 'kv.Set', 'kv.ReplicaWrite']);

export class ClientWrites {
  readonly #number: number;
  readonly #ports: ClientWritesPorts;
  /** Counts writes as the client does, to recognise them on the wire. */
  #sequence = 0;
  readonly #bySequence = new Map<number, BegunWrite>();

  constructor(number: number, ports: ClientWritesPorts) {
    this.#number = number;
    this.#ports = ports;
  }

  /** Call this before the client begins a write that another history records. */
  skip(): void {
    this.#sequence += 1;
  }

  async write(operation: PlannedOperation, options: object): Promise<FailedWrite | undefined> {
    const { client } = this.#ports;
    const { key, ttlMs, wantPrevious } = operation;
    const write = this.#begin(operation);
    const asked = { ...options, previous: wantPrevious };
    try {
      const result = await (write.value === undefined
        ? client.delete(key, asked)
        : client.put(key, write.value, { ...asked, ttlMs: ttlMs || undefined }));
      this.#acknowledged(write, result);
      return undefined;
    } catch (error) {
      return failed(write, error);
    }
  }

  /** Sends the operations in one call. They must agree in their kind, level, timeout and `wantPrevious`. */
  async writeMany(operations: readonly PlannedOperation[]): Promise<FailedWrite[]> {
    const { client } = this.#ports;
    const { kind, level, timeoutMs, wantPrevious } = operations[0]!;
    const options = { consistency: level, timeoutMs, previous: wantPrevious };
    const writes: BegunWrite[] = [];
    // The client numbers a write when it draws it from the iterator, so each is begun only then.
    const drawn = operations.values().map((operation) => {
      writes.push(this.#begin(operation));
      const { key, ttlMs } = operation;
      return { key, value: writes.at(-1)!.value!, ttlMs: ttlMs || undefined };
    });
    const call =
      kind === 'put'
        ? client.putMany(drawn, options)
        : client.deleteMany(
            drawn.map(({ key }) => key),
            options,
          );
    const results = await call.catch((error: unknown) => (error as KvError).results!);
    return writes.flatMap((write, index) => {
      const result = results[index];
      if (isKvError(result)) return failed(write, result);
      this.#acknowledged(write, result as WriteResult<string>);
      return [];
    });
  }

  onRequest(method: string, request: unknown): void {
    const write = this.#writeOf(method, request);
    if (write === undefined) return;
    if (method === 'kv.ReplicaWrite') write.replicaWrite = request as ReplicaWriteRequest;
    write.hasLeft = true;
    this.#ports.evidence.requested((request as PutRequest).operationId, write.recorded);
  }

  /**
   * A node that declines a proposed version promises that no replica will ever hold it, unless it calls it void (rule *Fast path*). Only an
   * answer that reaches the client counts, because the second copy of a duplicated request is declined if the first was stored.
   */
  onResponse(method: string, response: unknown, request: unknown): void {
    const { declined } = response as Partial<PutResponse>;
    if (declined === undefined || declined === Declined.VOID) return;
    this.#writeOf(method, request)?.recorded.disown([(request as PutRequest).proposedVersion!]);
  }

  #writeOf(method: string, request: unknown): BegunWrite | undefined {
    if (!writeMethods.has(method)) return undefined;
    const { operationId, key } = request as PutRequest | DeleteRequest | ReplicaWriteRequest;
    if (isOfTransactions(key.toString())) return undefined;
    const write = this.#bySequence.get(operationId.readUInt32BE(12));
    if (write === undefined)
      throw new Error(`client${this.#number + 1} sends a write that it never began: ${key.toString()}`);
    return write;
  }

  #begin(operation: PlannedOperation): BegunWrite {
    const { id, kind, key, level, ttlMs } = operation;
    const value = kind === 'put' ? valueOf(operation) : undefined;
    const recorded = this.#ports.recorder.write({
      client: this.#number,
      key,
      level,
      value,
      ttlMs: kind === 'put' ? ttlMs : 0,
    });
    const write = { operation, recorded, value };
    this.#sequence += 1;
    this.#bySequence.set(this.#sequence, write);
    this.#ports.note(id, () => `${kind} ${key} at ${level} begins: ${value ?? ''} ttl ${ttlMs}`);
    return write;
  }

  #acknowledged(write: BegunWrite, { version, previous }: WriteResult<string>): void {
    const { operation, recorded, replicaWrite } = write;
    const { id, kind, key, wantPrevious } = operation;
    if (isSameVersion(replicaWrite?.version, version))
      this.#ports.evidence.acknowledgedAtQuorum(replicaWrite!);
    // The client itself gives a version to a write that a later one has overwritten (rule *Call order*).
    if (write.hasLeft !== true) recorded.stamped(version);
    recorded.ended({ outcome: 'ok', version, previous: previousReport(previous, wantPrevious) });
    this.#ports.note(id, () => `${kind} ${key}: ok ${version.timestamp}@${version.node}`);
  }
}

function failed({ operation, recorded }: BegunWrite, error: unknown): FailedWrite {
  recorded.ended({ outcome: (isKvError(error) ? error.outcome : undefined) ?? 'unknown' });
  return { operation, id: recorded.id, error };
}

function previousReport(previous: string | undefined | typeof unknown, wanted: boolean): PreviousReport {
  if (!wanted) return { kind: 'not-asked' };
  if (previous === undefined) return { kind: 'none' };
  return previous === unknown ? { kind: 'unknown' } : { kind: 'value', value: previous, version: undefined };
}
