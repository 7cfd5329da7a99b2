import { hasCode, KvError } from '@kv/errors';

import type { CommandContext } from '../command.js';
import { type Series, seriesIn } from './catalog.js';
import type { Destination } from './destination.js';
import { clusterTagOf, type SeriesKind, SeriesWriter } from './files.js';
import { compareOrigins, type Label, type Origin } from './labels.js';
import type { Listing } from './listing.js';
import { Pacer } from './pacer.js';
import { recoveriesIn, recoveryFileOf } from './recoveries.js';

/** The destination, or the run so far, belongs to another cluster. */
export class ForeignClusterError extends Error {
  override readonly name = 'ForeignClusterError';

  constructor(problem: string) {
    super(`${problem}; give this cluster a new destination, also if it was made anew with the old settings`);
  }
}

type Context = Pick<CommandContext<unknown>, 'client' | 'io' | 'global' | 'signal'>;

const claimPrefix = 'cluster-';

const servingPollMs = 250;
const servingPollsMax = 8;

/** Prefixes of rights are UTF-8, which has no byte 0xff. So only a user who may read all keys may read this one. */
const keyOfNoPrefix = Uint8Array.of(0xff);

/** The cluster that is backed up. It keeps the files of two clusters apart, and tells the time by the nodes' wall clocks. */
export class SourceCluster {
  readonly #context: Context;
  #id: string | undefined;
  #origin: Origin = [];
  #addresses: readonly string[] = [];
  #clocks = { leadMs: 0, skewMs: 0 };
  #recoveredAtMs: number | undefined;
  /** The recoveries that the destination is known to have recorded. */
  #recorded: number[] = [];
  #readingsBegun = 0;
  #newestReading = 0;

  constructor(context: Context) {
    this.#context = context;
  }

  get nowMs(): number {
    return this.#context.io.nowMs() - this.#clocks.skewMs;
  }

  get label(): Label {
    return { ...this.#clocks, origin: this.#origin };
  }

  get #tag(): string {
    return clusterTagOf(this.#id!);
  }

  /** Converts a recent time of the cluster, which includes its lead, to that of the nodes' wall clocks. */
  wallMsOf(clusterMs: number): number {
    return clusterMs - this.#clocks.leadMs;
  }

  /** Throws unless the cluster is the same as at the first call, and the user may read all of it. A watch would silently show a part. */
  async check(): Promise<void> {
    const { client } = this.#context;
    const replaced = 'another cluster answers at the endpoints now';
    const { clusterId, members, recoveredAtMs } = await client.describe();
    if (clusterId !== (this.#id ??= clusterId)) throw new ForeignClusterError(replaced);
    this.#addresses = members.map(({ address }) => address);
    await client.getEntry(keyOfNoPrefix, { consistency: 'one' }).catch((cause: unknown) => {
      if (!hasCode(cause, 'permission-denied')) throw cause;
      throw new KvError('permission-denied', "a backup needs the permission read on the prefix ''", {
        cause,
      });
    });
    const { origin } = await client.vitals(await this.#servingNode());
    if (origin === undefined) return;
    if (origin.directories.length === 0)
      throw new KvError('unavailable', 'the node that answers has not joined the cluster yet');
    if (compareOrigins(this.#origin, origin.directories) === 'other') throw new ForeignClusterError(replaced);
    this.#origin = origin.directories;
    this.#recoveredAtMs = recoveredAtMs ?? this.#recoveredAtMs;
  }

  /** Records the recovery that the last check has found. That must come before a later state is stored. */
  async recordRecovery(destination: Destination): Promise<void> {
    const atMs = this.#recoveredAtMs;
    if (atMs === undefined || this.#recorded.includes(atMs)) return;
    await destination.write(recoveryFileOf(atMs), Buffer.alloc(0));
    this.#recorded.push(atMs);
  }

  /** After a start or a step of the clocks, the nodes say only a moment later that they serve. */
  async #servingNode(): Promise<string> {
    const { io, signal } = this.#context;
    for (let polls = 1; ; polls += 1) {
      try {
        return await this.readClock();
      } catch (error) {
        if (polls === servingPollsMax) throw error;
        await io.sleep(servingPollMs, signal);
      }
    }
  }

  /** Takes the time from the first serving node that answers, and returns that node's address. */
  async readClock(): Promise<string> {
    const { client, io, global } = this.#context;
    const number = ++this.#readingsBegun;
    const ask = async (endpoint: string) => {
      const askedMs = io.nowMs();
      const status = await client.status(endpoint);
      if (!status.serving || status.clusterId !== this.#id)
        throw new Error('this node may have a wrong clock');
      return { endpoint, askedMs, status };
    };
    const { endpoint, askedMs, status } = await Promise.any(global.endpoints.map(ask))
      .catch(() => Promise.any(this.#addresses.map(ask)))
      .catch((cause: unknown) => {
        throw new KvError('unavailable', 'no serving node reports its time', { cause });
      });
    if (number > this.#newestReading) {
      this.#newestReading = number;
      const { serverTimeMs, leadMs = 0 } = status;
      // A slow answer makes the nodes' time seem later, which can only make a mark seem late.
      this.#clocks = { leadMs, skewMs: Math.round(askedMs - (serverTimeMs - leadMs)) };
    }
    return endpoint;
  }

  /** Returns whether the series certainly comes from this cluster. */
  owns(series: Series): boolean {
    return compareOrigins(series.origin, this.#origin) === 'same';
  }

  /**
   * Reserves the destination for this cluster, and returns its files. It writes its claim before it looks for others a second time, so
   * of two clusters that begin together, at most one goes on.
   */
  async claim(destination: Destination): Promise<Listing> {
    const own = claimPrefix + this.#tag;
    const listing = await destination.list();
    this.#recorded = recoveriesIn(listing);
    let foreign = await this.#foreignFileIn(listing);
    if (foreign === undefined && !listing.others.has(own)) {
      await destination.write(own, Buffer.from(`${this.#id}\n`));
      foreign = await this.#foreignFileIn(await destination.list(claimPrefix));
      if (foreign !== undefined) await destination.delete(own).catch(() => undefined);
    }
    if (foreign === undefined) return listing;
    throw new ForeignClusterError(
      `${destination.name} holds the backups of another cluster, such as ${foreign}`,
    );
  }

  async #foreignFileIn(listing: Listing): Promise<string | undefined> {
    for (const name of listing.others.keys())
      if (/^cluster-\w+$/.test(name) && name !== claimPrefix + this.#tag) return name;
    const isForeign = ({ cluster, labels }: Series): boolean =>
      cluster !== this.#tag || labels.some(({ origin }) => compareOrigins(origin, this.#origin) === 'other');
    const pacer = new Pacer(this.#context.io);
    for (const series of seriesIn(listing)) {
      if (pacer.isDue) await pacer.pause();
      if (isForeign(series)) return series.listing.firstName();
    }
    return undefined;
  }

  beginSeries(kind: SeriesKind): SeriesWriter {
    const uuid = this.#context.io.crypto.randomUUID();
    return new SeriesWriter(kind, { beganMs: this.nowMs, cluster: this.#tag, uuid });
  }
}
