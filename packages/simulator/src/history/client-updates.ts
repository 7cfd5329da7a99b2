/** Runs the updates and locks of a simulated client, and records them in the history. */
import { isKvError, type KvClient, type PutIfOptions } from '@kv/client';
import { hasCode } from '@kv/errors';
import type { Version } from '@kv/hlc';
import type { FenceRequest } from '@kv/proto';
import type { HistoryRecorder, UpdateAnswer, UpdateRequest } from '@kv/testing/checkers';

import { latin1 } from '../disk/record-scan.js';
import type { PlannedOperation } from '../plan/plan.js';
import type { World } from '../world/world.js';
import { digestOf } from './digest.adapter.js';
import type { EvidenceCollector } from './evidence.js';
import { valueOf } from './planned-value.js';
import { type Mark, markOfDelete, markOnWire } from './update-monitor.js';

export interface ClientUpdatesPorts {
  readonly client: KvClient;
  readonly world: World;
  readonly recorder: HistoryRecorder;
  readonly evidence: EvidenceCollector;
  /** Sleeps on the client's own timers. */
  sleep(delayMs: number): Promise<void>;
}

export interface Limits {
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
}

/** An update or lock in flight, with its id in the history. */
export interface Begun {
  readonly id: number;
  /** Resolves with the outcome as text for the trace, and rejects if the operation fails. */
  readonly ended: Promise<string>;
}

/** This is longer than any run. A touch uses it if the key is not meant to expire. */
const forEverMs = 10_000_000;

/** The shortest time to live that the client accepts for a lock. */
const lockTtlMs = 2_000;

export class ClientUpdates {
  readonly #number: number;
  readonly #ports: ClientUpdatesPorts;
  /** The last version that this client saw of each key. Its next condition expects that version. */
  readonly #seen = new Map<string, Version>();
  /** The last value that an update of this client wrote or met, by key. A condition with a digest expects it. */
  readonly #seenValues = new Map<string, string | undefined>();
  /** The versions in responses, by key and mark. `touch` and `increment` do not return them. */
  readonly #told = new Map<string, Version | undefined>();

  /** The key and the mark of each update, by its operation id. A fence names only that id. */
  readonly #names = new Map<string, string>();
  readonly #sent = new Set<string>();
  #fences = 0;
  /** The number of updates in flight, by key. */
  readonly #inFlight = new Map<string, number>();

  constructor(number: number, ports: ClientUpdatesPorts) {
    this.#number = number;
    this.#ports = ports;
  }

  saw(key: string, version: Version | undefined): void {
    if (version !== undefined) this.#seen.set(key, version);
  }

  onRequest(method: string, request: unknown): void {
    const name = nameOnWire(method, request);
    if (name === undefined) return;
    this.#names.set(idOf(request), name);
    this.#sent.add(name);
  }

  onResponse(method: string, response: unknown, request: unknown): void {
    const isFence = method === 'kv.Fence';
    if (isFence) this.#fences += 1;
    const name = isFence ? this.#names.get(idOf(request)) : nameOnWire(method, request);
    const { version } = response as { version?: Version };
    if (name !== undefined && version !== undefined) this.#told.set(name, version);
  }

  update(operation: PlannedOperation, limits: Limits): Begun {
    const { recorder, evidence, world } = this.#ports;
    const { key } = operation;
    const { request, mark } = this.#requestOf(operation);
    const update = recorder.update({ client: this.#number, key, request });
    evidence.updates.begin(key, mark, { update, sentMs: world.nowMs });
    const fences = this.#fences;
    const count = (change: number): void =>
      void this.#inFlight.set(key, (this.#inFlight.get(key) ?? 0) + change);
    count(1);
    const answered = this.#send(key, { request, mark }, limits).finally(() => count(-1));
    const ended = answered.then(
      (answer) => {
        // A touch that a later one has replaced never reaches a replica (rule *Call order*).
        const isReplaced = request.kind === 'touch' && !this.#sent.has(`${key} ${mark}`);
        update.ended(isReplaced ? 'not-applied' : answer);
        if (isReplaced) return 'replaced';
        if (answer.kind === 'applied') this.saw(key, answer.version as Version);
        if (answer.kind === 'refused') this.saw(key, answer.current?.version as Version | undefined);
        if (answer.kind === 'refused') this.#seenValues.set(key, answer.current?.value);
        else if (request.kind === 'put') this.#seenValues.set(key, request.value);
        return answer.kind;
      },
      (error: unknown) => {
        // The checkers take `not-applied` to mean that no replica holds the update,
        // and a fenced one may lie on a sick replica (rule *Fences*).
        const outcome = isKvError(error) && this.#fences === fences ? error.outcome : undefined;
        update.ended(outcome ?? 'unknown');
        throw error;
      },
    );
    return { id: update.id, ended };
  }

  /** Takes a lock. Half of the operations wait for it. Most hold it briefly, and some for a whole lease. */
  lock({ id, key, hold: planned }: PlannedOperation, limits: Limits): Begun {
    const { client, recorder, evidence } = this.#ports;
    const recorded = recorder.lock({ client: this.#number, key });
    const options = { ...limits, ttlMs: planned?.ttlMs ?? lockTtlMs };
    const hold = async (): Promise<string> => {
      const lock = await (id % 2 === 0 ? client.lock(key, options) : client.tryLock(key, options));
      recorded.ended(lock?.token);
      if (lock === undefined) return 'taken';
      await this.#ports.sleep(planned?.forMs ?? (id % 13 === 0 ? lockTtlMs : id % 20));
      lock.signal.throwIfAborted();
      if (evidence.judgesLeases) recorded.held();
      await lock.release();
      return `token ${lock.token}`;
    };
    return { id: recorded.id, ended: hold() };
  }

  #requestOf(operation: PlannedOperation): Marked {
    const { id, kind, key, ttlMs } = operation;
    const isUsed = (mark: Mark): boolean => this.#ports.evidence.updates.find(key, mark) !== undefined;
    const seen = this.#seen.get(key);
    if (kind === 'increment') {
      const by = BigInt(id % 5 === 0 ? -id - 2 : id + 2);
      // The history knows an increment by its amount on the wire. A lifetime of its own keeps it from being merged (rule *Call order*).
      const ownMs = (this.#inFlight.get(key) ?? 0) > 0 ? forEverMs + id : ttlMs;
      return { request: { kind, by, ttlMs: ownMs }, mark: `increment ${by}` };
    }
    if (kind === 'touch') {
      let ownMs = ttlMs || forEverMs + id;
      while (isUsed(`touch ${ownMs}`)) ownMs += 1;
      return { request: { kind, ttlMs: ownMs }, mark: `touch ${ownMs}` };
    }
    if (kind === 'delete-if-version' && seen !== undefined && !isUsed(markOfDelete(seen)))
      return { request: { kind: 'delete', expected: seen }, mark: markOfDelete(seen) };
    const value = valueOf(operation);
    const expected =
      kind === 'put-if-absent' || seen === undefined ? 'absent' : this.#expected(operation, seen);
    const keepsTtl = expected !== 'absent' && id % 3 === 0;
    return {
      request: { kind: 'put', value, expected, ttlMs: keepsTtl ? 'kept' : ttlMs },
      mark: `put ${value}`,
    };
  }

  /** A quarter of the puts that replace an entry need only its presence, and half of those also its value. */
  #expected({ id, key }: PlannedOperation, seen: Version): PutRequest['expected'] {
    if (id % 4 !== 1) return seen;
    const value = this.#seenValues.get(key);
    return id % 8 === 1 || value === undefined ? 'present' : { value };
  }

  async #send(key: string, { request, mark }: Marked, limits: Limits): Promise<UpdateAnswer> {
    const { client } = this.#ports;
    const told = () => this.#told.get(`${key} ${mark}`) ?? { timestamp: 0, node: 0 };
    if (request.kind === 'touch') {
      const isFound = await client.touch(key, { ...limits, ttlMs: request.ttlMs });
      return isFound ? { kind: 'applied', version: told() } : { kind: 'refused', current: undefined };
    }
    if (request.kind === 'increment') {
      try {
        const sum = await client.increment(key, request.by, { ...limits, ttlMs: request.ttlMs || undefined });
        return { kind: 'applied', version: told(), sum };
      } catch (error) {
        if (hasCode(error, 'invalid-argument')) return { kind: 'no-counter' };
        throw error;
      }
    }
    const result = await (request.kind === 'put'
      ? client.put(key, request.value, { ...limits, ...conditionOf(request) })
      : client.delete(key, { ...limits, ifVersion: request.expected as Version }));
    if (result.applied) return { kind: 'applied', version: result.version };
    return { kind: 'refused', current: result.current };
  }
}

type PutRequest = Extract<UpdateRequest, { kind: 'put' }>;

interface Marked {
  readonly request: UpdateRequest;
  readonly mark: Mark;
}

function nameOnWire(method: string, request: unknown): string | undefined {
  const mark = markOnWire(method, request);
  return mark && `${latin1((request as { key: Buffer }).key)} ${mark}`;
}

function idOf(request: unknown): string {
  return (request as Partial<FenceRequest>).operationId?.toString('hex') ?? '';
}

function conditionOf({ expected, ttlMs }: PutRequest): PutIfOptions {
  const lifetime = ttlMs === 'kept' ? { keepTtl: true } : { ttlMs: ttlMs || undefined };
  if (expected === 'absent') return { ...lifetime, ifAbsent: true };
  if (expected === 'present') return { ...lifetime, ifPresent: true };
  if ('value' in expected) return { ...lifetime, ifPresent: true, ifDigest: digestOf(expected.value) };
  return { ...lifetime, ifVersion: expected as Version };
}
