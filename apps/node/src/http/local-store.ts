/**
 * The store on which the console runs `@kv/queue`, because a node does not install the client. It calls the services that gRPC
 * calls, so the same rights and limits apply. It has only what a queue needs without a worker. The queue takes it for an
 * embedded store, and so uses the node's clock instead of asking for the time by a write.
 */
import { checkNames, nextTurn, prefixOfNames } from '@kv/arguments';
import { CommitRequest, GetRequest, RangeRequest, type ScanEntry, type Version } from '@kv/proto';
import type { QueueStore } from '@kv/queue';
import { boundsOfPrefix } from '@kv/replication';

import { asBuffer } from '../messages/wire-bytes.js';
import type { Timers } from '../ports.js';
import { localPrincipal } from '../security/principal.js';
import { rangeReadable } from '../security/readable-keys.js';
import { runOperation } from '../server/single-call.js';
import type { CallContext, KvService } from '../transport.js';

export interface LocalStorePorts {
  readonly kv: Pick<KvService, 'range' | 'session'>;
  readonly timers: Timers;
  /** The user of all calls. Its signal ends them. */
  readonly context: CallContext;
}

interface Range extends Partial<Readonly<Record<'prefix' | 'gt' | 'gte' | 'lt', string | undefined>>> {
  readonly limit?: number | undefined;
}

interface Entry {
  readonly value: unknown;
  readonly version: Version | undefined;
}

/** One run of a transaction's function. Its keys are whole, and a write of `undefined` is a delete. */
interface Attempt {
  readonly reads: Map<string, Entry | undefined>;
  readonly writes: Map<string, string | undefined>;
}

// An option that a later queue passes must not be ignored.
const rangeNames = new Set(['prefix', 'gt', 'gte', 'lt', 'limit']);
const noNames = new Set<string>();

export class LocalStore implements QueueStore {
  readonly prefix: string;
  readonly #ports: LocalStorePorts;

  constructor(ports: LocalStorePorts, prefix = '') {
    this.#ports = ports;
    this.prefix = prefix;
  }

  namespace(...names: string[]): LocalStore {
    return new LocalStore(this.#ports, prefixOfNames(this.prefix, names));
  }

  /** All values are JSON. */
  typed(): this {
    return this;
  }

  async getEntry(key: string): Promise<Entry | undefined> {
    const request = GetRequest.create({ key: Buffer.from(this.prefix + key) });
    const { found, value, version } = await runOperation(this.#ports.kv, 'get', request, await this.#turn());
    return found ? { value: parsed(value), version } : undefined;
  }

  /** A queue asks only for one key's version and size. With `getMetadata`, it would take this store for a client. */
  async getAtomic([key]: readonly [string]) {
    const request = GetRequest.create({ key: Buffer.from(this.prefix + key), omitValue: true });
    const entry = await runOperation(this.#ports.kv, 'get', request, await this.#turn());
    return [entry.found ? entry : undefined];
  }

  put(key: string, value: unknown, options?: object): Promise<void> {
    return this.transaction((attempt) => this.in(attempt).put(key, value, options));
  }

  delete(key: string): Promise<void> {
    return this.transaction((attempt) => this.in(attempt).delete(key));
  }

  async *keys(range: Range): AsyncGenerator<string> {
    for await (const { key } of this.#range(range, { omitValues: true })) yield this.#ownKey(key);
  }

  /** Without a worker, a queue makes only ordered scans without values. */
  async *scan({ prefix, after, limit }: Range & { readonly after?: string }) {
    for await (const { key, version } of this.#range({ prefix, gt: after, limit }, { omitValues: true }))
      yield { key: this.#ownKey(key), version };
  }

  async *entries(range: Range): AsyncGenerator<[string, unknown]> {
    for await (const { key, value } of this.#range(range, { omitValues: false }))
      yield [this.#ownKey(key), parsed(value)];
  }

  /** Runs the function again until none of the keys that it has read has changed before the commit. */
  async transaction<Result>(act: (attempt: Attempt) => Result | Promise<Result>): Promise<Result> {
    for (;;) {
      const attempt: Attempt = { reads: new Map(), writes: new Map() };
      const result = await act(attempt);
      if (attempt.writes.size === 0) return result;
      const { applied } = await runOperation(this.#ports.kv, 'commit', commitOf(attempt), await this.#turn());
      if (applied) return result;
    }
  }

  in({ reads, writes }: Attempt) {
    const get = async (key: string): Promise<unknown> => {
      const whole = this.prefix + key;
      if (writes.has(whole)) return writes.get(whole) && JSON.parse(writes.get(whole)!);
      return reads.getOrInsert(whole, reads.has(whole) ? undefined : await this.getEntry(key))?.value;
    };
    return {
      get,
      has: async (key: string) => (await get(key)) !== undefined,
      put: (key: string, value: unknown, options: object = {}): void => {
        checkNames(options, noNames);
        writes.set(this.prefix + key, JSON.stringify(value));
      },
      delete: (key: string): void => void writes.set(this.prefix + key, undefined),
    };
  }

  async *#range(range: Range, { omitValues }: { readonly omitValues: boolean }): AsyncGenerator<ScanEntry> {
    const {
      prefix = '',
      gt,
      gte = gt === undefined ? '' : `${gt}\0`,
      lt,
      limit,
    } = checkNames(range, rangeNames);
    const bytesOf = (key: string): Buffer => Buffer.from(this.prefix + key);
    const end = asBuffer(boundsOfPrefix(bytesOf(prefix)).before);
    const before = lt !== undefined && bytesOf(lt).compare(end) < 0 ? bytesOf(lt) : end;
    let from = bytesOf(gte).compare(bytesOf(prefix)) > 0 ? bytesOf(gte) : bytesOf(prefix);
    for (let left = limit ?? Infinity; left > 0 && from.length > 0 && from.compare(before) < 0;) {
      const context = await this.#turn();
      const request = RangeRequest.create({
        from,
        before,
        omitValues,
        limit: Math.min(left, pageEntriesMax),
      });
      // For a user who may read only some queues, each listing ends with a refusal, which the node must not count as an error.
      const { principal = localPrincipal } = context;
      await rangeReadable(principal.identity(), { ...request, consistency: 'quorum' }, noEntries);
      const { entries, next } = await this.#ports.kv.range(request, context);
      yield* entries;
      left -= entries.length;
      from = next;
    }
  }

  #ownKey(key: Uint8Array): string {
    return asBuffer(key).toString().slice(this.prefix.length);
  }

  /** A node that holds all keys itself answers without I/O, so its clients get a turn before each call. */
  async #turn(): Promise<CallContext> {
    const { timers, context } = this.#ports;
    await nextTurn(timers);
    context.signal.throwIfAborted();
    return context;
  }
}

/** The console shows only the beginning of a listing, so it asks for small pages. */
const pageEntriesMax = 1_024;

const noEntries = () => Promise.resolve({ entries: [], rest: undefined });
const parsed = (value: Uint8Array): unknown => JSON.parse(asBuffer(value).toString());

function commitOf({ reads, writes }: Attempt): CommitRequest {
  return CommitRequest.create({
    checks: [...reads].map(([key, entry]) => ({
      key: Buffer.from(key),
      ifAbsent: entry === undefined,
      ifVersion: entry?.version,
    })),
    writes: [...writes].map(([key, text]) => ({
      key: Buffer.from(key),
      value: Buffer.from(text ?? ''),
      tombstone: text === undefined,
    })),
  });
}
