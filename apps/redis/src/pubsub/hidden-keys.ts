/**
 * The keys of pub/sub. They all lie under `__kv-redis-pubsub__:`, the gateway's `--key-prefix` and a slash. Each value is stored like a list.
 *
 *     batch/GATEWAY/NUMBER/TIME/NUMBER/TIME   topic, payload, topic, payload, …   The second pair names the previous batch. See also `parts.ts`.
 *     index/GATEWAY/FEED                      the revision of each page
 *     page/GATEWAY/FEED/NUMBER                revision, topic, count, topic, count, …
 *     probe                                   never exists, and is deleted to check the right to write, or that the cluster is back
 */
import { pubsubPrefix } from '../database.js';
import { decode, encode, storedTypeOf } from '../values/encoding.js';

export interface BatchId {
  /** The batches of a gateway are numbered from 1. */
  readonly number: number;
  /** The time by the cluster's clock, in Unix milliseconds. */
  readonly createdAtMs: number;
}

export interface BatchHeader extends BatchId {
  readonly gateway: string;
  /** The last earlier batch that was acknowledged. Its number is 0 if there is none. */
  readonly previous: BatchId;
}

export class HiddenKeys {
  /** Users need their rights on this prefix. */
  readonly prefix: string;
  readonly batches: Buffer;
  readonly indexes: Buffer;
  readonly probe: Buffer;

  constructor(keyPrefix = '') {
    // The slash is escaped, so that the keys of one key prefix never lie under those of another.
    this.prefix = `${pubsubPrefix.toString()}${keyPrefix.replace(/[%/]/g, encodeURIComponent)}/`;
    this.batches = this.#key('batch', '');
    this.indexes = this.#key('index', '');
    this.probe = this.#key('probe');
  }

  batch({ gateway, number, createdAtMs, previous }: BatchHeader): Buffer {
    return this.#key('batch', gateway, number, createdAtMs, previous.number, previous.createdAtMs);
  }

  /** Returns `undefined` for a key that no gateway has written. */
  headerOf(key: Uint8Array): BatchHeader | undefined {
    const [, gateway, ...texts] = /^(\w+)\/(\d+)\/(\d+)\/(\d+)\/(\d+)$/.exec(restOf(key, this.batches)) ?? [];
    if (gateway === undefined) return undefined;
    const [number, createdAtMs, ...previous] = texts.map(Number) as [number, number, number, number];
    return { gateway, number, createdAtMs, previous: { number: previous[0], createdAtMs: previous[1] } };
  }

  /** @param owner is `GATEWAY/FEED` */
  index(owner: string): Buffer {
    return this.#key('index', owner);
  }

  ownerOf(indexKey: Uint8Array): string {
    return restOf(indexKey, this.indexes);
  }

  page(owner: string, number: number): Buffer {
    return this.#key('page', owner, number);
  }

  #key(...parts: readonly (string | number)[]): Buffer {
    return Buffer.from(this.prefix + parts.join('/'));
  }
}

export function valueOf(items: readonly string[]): Buffer {
  return encode('list', items);
}

/** @throws CommandError if a value is damaged */
export function itemsOf(value: Uint8Array): string[] {
  return storedTypeOf(value) === 'list' ? decode(value) : [];
}

function restOf(key: Uint8Array, prefix: Buffer): string {
  return Buffer.from(key.subarray(prefix.length)).toString();
}
