import { hasCode, KvError } from '@kv/errors';

import type { CommandContext } from '../command.js';
import type { Destination } from './destination.js';
import { type SeriesKind, seriesOf, SeriesWriter } from './files.js';

/** The destination, or the run so far, belongs to another cluster. */
export class ForeignClusterError extends Error {
  override readonly name = 'ForeignClusterError';
}

type Context = Pick<CommandContext<unknown>, 'client' | 'io' | 'global'>;

const claimPrefix = 'cluster-';

/** Prefixes of rights are UTF-8, which has no byte 0xff. So only a user who may read all keys may read this one. */
const keyOfNoPrefix = Uint8Array.of(0xff);

/** The cluster that is backed up. It keeps the files of two clusters apart, and tells the time by the nodes' clocks. */
export class SourceCluster {
  readonly #context: Context;
  #id: string | undefined;
  #clockAheadMs = 0;

  constructor(context: Context) {
    this.#context = context;
  }

  get nowMs(): number {
    return this.#context.io.nowMs() + this.#clockAheadMs;
  }

  /** The start of the cluster's id, as the names of files have it. */
  get #tag(): string {
    return this.#id!.slice(0, 8);
  }

  /** Throws unless the cluster is the same as at the first call, and the user may read all of it. A watch would silently show a part. */
  async check(): Promise<void> {
    const { client } = this.#context;
    const { clusterId } = await client.describe();
    if (clusterId !== (this.#id ??= clusterId))
      throw new ForeignClusterError(
        'another cluster answers at the endpoints now; give it a new destination',
      );
    await client.getEntry(keyOfNoPrefix, { consistency: 'one' }).catch((cause: unknown) => {
      if (!hasCode(cause, 'permission-denied')) throw cause;
      throw new KvError('permission-denied', "a backup needs the right read on the prefix ''", { cause });
    });
    await this.readClock();
  }

  /** Never rejects. Without an answer, the last reading stays. */
  async readClock(): Promise<void> {
    const { client, io, global } = this.#context;
    const read = async (endpoint: string): Promise<number> => {
      const askedMs = io.nowMs();
      const { serving, clusterId, serverTimeMs } = await client.status(endpoint);
      if (!serving || clusterId !== this.#id) throw new Error('this node may have a wrong clock');
      // A slow answer makes the time seem later, which can only make a mark seem late.
      return Math.round(serverTimeMs - askedMs);
    };
    this.#clockAheadMs = await Promise.any(global.endpoints.map(read)).catch(() => this.#clockAheadMs);
  }

  /**
   * Reserves the destination for this cluster. It writes its claim before it looks for others a second time, so of two clusters that
   * begin together, at most one goes on.
   *
   * @returns the names of the destination's files
   */
  async claim(destination: Destination): Promise<string[]> {
    const own = claimPrefix + this.#tag;
    const isForeign = (name: string): boolean =>
      /^cluster-\w+$/.test(name) ? name !== own : (seriesOf(name)?.cluster ?? this.#tag) !== this.#tag;
    const names = await destination.list();
    let foreign = names.find(isForeign);
    if (foreign === undefined && !names.includes(own)) {
      await destination.write(own, Buffer.from(`${this.#id}\n`));
      foreign = (await destination.list(claimPrefix)).find(isForeign);
      if (foreign !== undefined) await destination.delete(own);
    }
    if (foreign === undefined) return names;
    throw new ForeignClusterError(
      `${destination.name} holds the backups of another cluster, such as ${foreign}; give this one a new destination`,
    );
  }

  beginSeries(kind: SeriesKind): SeriesWriter {
    const uuid = this.#context.io.crypto.randomUUID();
    return new SeriesWriter(kind, { beganMs: this.nowMs, cluster: this.#tag, uuid });
  }
}
