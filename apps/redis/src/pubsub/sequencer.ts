/**
 * A watch reports batches in any order, and some of them twice. This file puts them into the order in which each gateway wrote them.
 *
 * - A batch names the last one before it that was acknowledged, and is held until that one is delivered. No batch names a failed one, so
 *   a failed batch blocks nothing. It is dropped if a later one has been delivered.
 * - A batch whose outcome was unknown is written again under its number, with a new time. Only the first of these to arrive is delivered.
 * - The batches that come before the watch's first mark are the backlog. They are not delivered, and only say where each gateway stands.
 *   The exception is this gateway itself, whose batches are delivered from the feed's start on.
 * - The horizon lies `batchArrivalMs` before the latest mark. Every acknowledged batch that was created before the horizon has been
 *   reported. So an older batch that comes now is a late duplicate or a restored copy, and a batch that still waits for an older one shows
 *   that messages are lost.
 * - A gateway repeats a batch, or goes on with a message in parts, for at most `publishWaitMs`. So it can be forgotten once it has been
 *   silent for `publisherMemoryMs`.
 */
import { batchArrivalMs, publisherMemoryMs } from '../limits.js';
import type { BatchHeader } from './hidden-keys.js';

export interface Batch extends BatchHeader {
  readonly value: Uint8Array;
  /** True if the batch was stored anew, as by `kv import`. */
  readonly isCopy: boolean;
}

/** The progress of the batches of one publishing gateway. */
interface Stream {
  /** The number of the last batch that was delivered, or 0. */
  delivered: number;
  latestCreatedAtMs: number;
  /** Maps the number of a missing batch to the batch that waits for it. */
  readonly held: Map<number, Batch>;
}

export class Sequencer {
  readonly #streams = new Map<string, Stream>();
  /** It is `undefined` before the first mark. */
  #horizonMs: number | undefined;
  #firstHorizonMs = 0;
  readonly #ownGateway: string;

  /** @param own names the last batch that this gateway has begun to write, or has the number 0 */
  constructor(own: Pick<BatchHeader, 'gateway' | 'number'>) {
    this.#ownGateway = own.gateway;
    this.#streams.set(own.gateway, { delivered: own.number, latestCreatedAtMs: Infinity, held: new Map() });
  }

  remembers(gateway: string): boolean {
    return this.#streams.has(gateway);
  }

  /** Takes a batch that the watch has reported, and returns the batches that are now to be delivered, in their order. */
  accept(batch: Batch): Batch[] {
    const horizonMs = this.#horizonMs;
    if (batch.createdAtMs < (horizonMs ?? 0)) return [];
    // A recent copy from another cluster is recognised here. One from this cluster may have replaced a batch that is still missing.
    if (batch.isCopy && !this.#streams.has(batch.gateway)) return [];
    const stream = this.#streamOf(batch);
    const isOwn = batch.gateway === this.#ownGateway;
    if (horizonMs === undefined && !isOwn) stream.delivered = Math.max(stream.delivered, batch.number);
    if (batch.number <= stream.delivered) return [];
    const { previous } = batch;
    // The previous batch may have expired before the listing, or belong to a gateway that has been forgotten.
    const beginsStream =
      !isOwn && previous.createdAtMs < (stream.delivered === 0 ? horizonMs! : this.#firstHorizonMs);
    if (previous.number > stream.delivered && !beginsStream) {
      // If two batches name the same previous batch, the earlier of the two has failed. So only the later one is kept.
      if (batch.number > (stream.held.get(previous.number)?.number ?? 0))
        stream.held.set(previous.number, batch);
      return [];
    }
    const due: Batch[] = [];
    for (let next: Batch | undefined = batch; next !== undefined; next = stream.held.get(next.number)) {
      stream.held.delete(next.previous.number);
      stream.delivered = next.number;
      due.push(next);
    }
    return due;
  }

  /** Takes the time of a `synced` event. It returns `lost` if an acknowledged batch can no longer arrive. */
  mark(atMs: number): 'complete' | 'lost' {
    const horizonMs = Math.max(this.#horizonMs ?? 0, atMs - batchArrivalMs);
    if (this.#horizonMs === undefined) this.#firstHorizonMs = horizonMs;
    this.#horizonMs = horizonMs;
    for (const [gateway, { held, latestCreatedAtMs }] of this.#streams) {
      for (const { previous } of held.values()) if (previous.createdAtMs < horizonMs) return 'lost';
      if (latestCreatedAtMs < horizonMs - publisherMemoryMs) this.#streams.delete(gateway);
    }
    return 'complete';
  }

  #streamOf({ gateway, createdAtMs }: Batch): Stream {
    const stream = this.#streams.get(gateway) ?? { delivered: 0, latestCreatedAtMs: 0, held: new Map() };
    stream.latestCreatedAtMs = Math.max(stream.latestCreatedAtMs, createdAtMs);
    this.#streams.set(gateway, stream);
    return stream;
  }
}
