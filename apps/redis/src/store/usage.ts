/** Counts keys and memory for DBSIZE and INFO. The cluster keeps no counts by prefix, so counting lists the keys, and its result is cached. */
import { isKvError, type NodeStatus } from '@kv/client';

import { type Database, pubsubPrefix, reservedRangeOf } from '../database.js';
import {
  checkTimeoutMs,
  countPauseFactor,
  figuresMsMin,
  quickCountBytes,
  quickCountKeys,
} from '../limits.js';
import type { Client, ResolvedPorts } from '../ports.js';
import { listKeys } from './listing.js';

export type Keyspace = ReadonlyMap<Database, { readonly keys: number; readonly expires: number }>;

/** The bytes and the prefixes are those of the fullest node, which is the first to refuse writes. */
export interface Memory {
  readonly usedBytes: number;
  readonly bytesMax: number;
  readonly evictPrefixes: readonly string[];
  readonly evictedKeys: number;
}

/** The figures as one user sees them. */
export class Usage {
  readonly #client: Client;
  readonly #ports: ResolvedPorts;
  readonly #sizes = new Map<Database, Cached<number>>();
  readonly #memory: Cached<Memory | undefined>;
  /** Its value is `undefined` if there are too many keys for a quick count. */
  readonly #smallKeyspace: Cached<Keyspace | undefined>;
  readonly #largeKeyspace: Cached<Keyspace | undefined>;

  constructor(client: Client, databases: readonly Database[], ports: ResolvedPorts) {
    this.#client = client;
    this.#ports = ports;
    this.#memory = new Cached(() => memoryOf(client), 0, ports);
    this.#smallKeyspace = new Cached(() => keyspaceOf(client, databases, { isQuick: true }), 0, ports);
    this.#largeKeyspace = new Cached(
      () => keyspaceOf(client, databases, { isQuick: false }),
      countPauseFactor,
      ports,
    );
  }

  get memory(): Memory | undefined {
    return this.#memory.value;
  }

  get keyspace(): Keyspace | undefined {
    return this.#smallKeyspace.value ?? this.#largeKeyspace.value;
  }

  /** Renews the figures that are due, and waits for that at most `waitMs`. A large keyspace is counted only if `isThorough`. */
  async refresh({
    isThorough,
    waitMs,
  }: {
    readonly isThorough: boolean;
    readonly waitMs: number;
  }): Promise<void> {
    const count = async (): Promise<void> => {
      await this.#smallKeyspace.refresh();
      if (this.#smallKeyspace.value !== undefined) this.#largeKeyspace.forget();
      else if (isThorough) await this.#largeKeyspace.refresh();
    };
    await this.#within(waitMs, Promise.all([this.#memory.refresh(), count()]));
  }

  /** A small database is counted each time. Returns `undefined` if the first count of a large one is not done yet. @throws KvError */
  async sizeOf(database: Database, timeLeftMs: () => number): Promise<number | undefined> {
    const small = await countKeys(this.#client, database, quickCountKeys, timeLeftMs());
    if (small < quickCountKeys) return small;
    const large =
      this.#sizes.get(database) ??
      new Cached(() => countKeys(this.#client, database), countPauseFactor, this.#ports);
    this.#sizes.set(database, large);
    await this.#within(timeLeftMs(), large.refresh());
    return large.value;
  }

  forget(): void {
    for (const cached of [this.#smallKeyspace, this.#largeKeyspace, ...this.#sizes.values()]) cached.forget();
  }

  async #within(ms: number, work: Promise<unknown>): Promise<void> {
    await Promise.race([work, this.#ports.sleep(ms)]);
  }
}

/** A figure that is measured again only after a pause of `pauseFactor` times the duration of its last measurement. */
class Cached<Value> {
  /** It is `undefined` before the first measurement, and after one that has failed. */
  value: Value | undefined;
  #dueAtMs = -Infinity;
  #measuring: Promise<void> | undefined;

  constructor(
    readonly measure: () => Promise<Value>,
    readonly pauseFactor: number,
    readonly ports: ResolvedPorts,
  ) {}

  async refresh(): Promise<void> {
    if (this.ports.clock.monotonicMs() >= this.#dueAtMs) await (this.#measuring ??= this.#renew());
  }

  forget(): void {
    this.value = undefined;
    this.#dueAtMs = -Infinity;
  }

  async #renew(): Promise<void> {
    const { clock, report } = this.ports;
    const beganAtMs = clock.monotonicMs();
    this.value = await this.measure().catch((error: unknown) => {
      if (!isKvError(error)) report(error);
      return undefined;
    });
    const pauseMs = this.value === undefined ? 0 : (clock.monotonicMs() - beganAtMs) * this.pauseFactor;
    this.#dueAtMs = clock.monotonicMs() + Math.max(figuresMsMin, pauseMs);
    this.#measuring = undefined;
  }
}

async function countKeys(
  client: Client,
  database: Database,
  limit?: number,
  timeoutMs = checkTimeoutMs,
): Promise<number> {
  const keys = listKeys(client, database, { limit, timeoutMs });
  let count = 0;
  while ((await keys.next()).done !== true) count += 1;
  return count;
}

/** This reads the values too, because only they come with their expiries. */
async function keyspaceOf(
  client: Client,
  databases: readonly Database[],
  { isQuick }: { readonly isQuick: boolean },
): Promise<Keyspace | undefined> {
  const counts = new Map(databases.map((database) => [database, { keys: 0, expires: 0 }]));
  // All databases lie under the prefix of database 0 without its `0:`.
  const prefix = databases[0]!.prefix.subarray(0, -2);
  const limit = isQuick ? quickCountKeys : undefined;
  let keys = 0;
  let bytes = 0;
  for await (const { key, value, expiresAtMs } of scanWithoutPubsub(client, prefix, limit)) {
    if (isQuick && (++keys === limit || (bytes += value.length) > quickCountBytes)) return undefined;
    const database = databases.find((each) => each.has(key));
    const count = database && counts.get(database);
    if (count === undefined) continue;
    count.keys += 1;
    count.expires += Number(expiresAtMs !== undefined);
  }
  return counts;
}

/** Skips the keys of pub/sub, whose messages could take much longer to read than all other keys. */
async function* scanWithoutPubsub(client: Client, prefix: Buffer, limit: number | undefined) {
  const options = { prefix, ordered: true, limit, timeoutMs: checkTimeoutMs };
  for await (const entry of client.scan(options)) {
    if (reservedRangeOf(entry.key)?.prefix !== pubsubPrefix) yield entry;
    else return yield* client.scan({ ...options, after: Buffer.from([...pubsubPrefix, 0xff]) });
  }
}

async function memoryOf(client: Client): Promise<Memory | undefined> {
  const options = { timeoutMs: checkTimeoutMs };
  const members = (await client.describe(options)).members.filter(({ state }) => state !== 'down');
  const results = await Promise.allSettled(members.map(({ address }) => client.status(address, options)));
  const nodes = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  const shareOf = ({ memoryBytes, memoryBytesMax }: NodeStatus): number => memoryBytes / memoryBytesMax;
  const [fullest] = nodes.sort((one, other) => shareOf(other) - shareOf(one));
  if (fullest === undefined) return undefined;
  return {
    usedBytes: fullest.memoryBytes,
    bytesMax: fullest.memoryBytesMax,
    evictPrefixes: fullest.eviction?.prefixes ?? [],
    evictedKeys: nodes.reduce((sum, { eviction }) => sum + (eviction?.evictedKeys ?? 0), 0),
  };
}
