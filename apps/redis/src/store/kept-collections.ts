/**
 * Keeps large collections between commands, so that a read of one member neither fetches nor decodes all of them.
 *
 * A copy says only which bytes belong to one version of its key, and that stays true for ever. So no write has to invalidate a copy, and
 * all users can share it. Everything else comes from a strong read by the user's own client: the right to read, the current version and
 * the expiry. The decoded collection lives as long as its bytes do (`value.ts`).
 */
import { onTombstone, type TombstoneListener, type TombstoneOption } from '@kv/arguments';
import type { Version } from '@kv/client';
import { LRUCache } from 'lru-cache';

import { nameOf } from '../commands/step.js';
import { keptValueBytesMin, rememberedVersionsMax } from '../limits.js';
import type { Client, Clock, GatewayPorts } from '../ports.js';
import { countItems, hasMarker } from '../values/encoding.js';
import { bytesOf, type Entry, isSameVersion, passOnDecoding, type Value } from '../values/value.js';
import { timeoutMsUntil } from './job.js';

interface Copy {
  readonly bytes: Uint8Array;
  readonly version: Version;
  readonly isOwnWrite: boolean;
}

interface ReadOptions extends TombstoneOption {
  readonly timeoutMs: number;
}

/** A write that the cluster has acknowledged. */
interface Written {
  readonly value: Value;
  readonly bytes: Uint8Array;
  readonly version: Version;
  readonly replacedBytes: number;
}

export class KeptCollections {
  /** Counts the reads that fetched an unchanged collection again, because there was no room for its copy. */
  misses = 0;
  readonly bytesMax: number;
  readonly #copies: LRUCache<string, Copy>;
  /** A version stays here when its copy is evicted. */
  readonly #versions = new LRUCache<string, Version>({ max: rememberedVersionsMax });
  readonly #clock: Clock;
  readonly #warn: GatewayPorts['warn'];

  constructor({ clock, warn }: Pick<GatewayPorts, 'clock' | 'warn'>, bytesMax: number) {
    this.#copies = new LRUCache({ maxSize: bytesMax, sizeCalculation: ({ bytes }) => memoryBytesOf(bytes) });
    this.#clock = clock;
    this.#warn = warn;
    this.bytesMax = bytesMax;
  }

  get bytes(): number {
    return this.#copies.calculatedSize;
  }

  /** Makes a strong read of any key. It fetches the value only if no current copy is kept. @throws KvError */
  read(
    client: Client,
    key: Buffer,
    timeoutMs: number,
    listener?: TombstoneListener,
  ): Promise<Entry | undefined> {
    const copy = this.#copyOf(key);
    const options = { timeoutMs, [onTombstone]: listener };
    return copy === undefined ? this.#fetch(client, key, options) : this.#check(copy, client, key, options);
  }

  /** Returns whether the copy of the key comes from a write of this gateway. */
  hasOwnWrite(key: Buffer): boolean {
    return this.#copyOf(key)?.isOwnWrite === true;
  }

  /** Takes an entry that the cluster has sent, and returns an equal one that shares its decoding with other reads of that version. */
  share(key: Buffer, entry: Entry | undefined): Entry | undefined {
    if (entry?.version === undefined || !isWorthKeeping(bytesOf(entry.value))) return entry;
    const copy = this.#copyOf(key);
    if (copy !== undefined && isSameVersion(copy.version, entry.version))
      return { ...entry, value: copy.bytes };
    if (isSameVersion(this.#versions.get(nameOf(key)), entry.version)) this.#noteMiss();
    // The value may be a view of a much larger message, which must not be kept with it.
    const bytes = Buffer.from(bytesOf(entry.value));
    this.#keep(key, { bytes, version: entry.version, isOwnWrite: false });
    return { ...entry, value: bytes };
  }

  noteWrite(key: Buffer, { value, bytes, version, replacedBytes }: Written): void {
    this.forget(key);
    // Members are slices of the text that they were decoded from. So a collection that has shrunk much holds more than its size tells.
    if (!isWorthKeeping(bytes) || replacedBytes > 2 * bytes.length) return;
    passOnDecoding(value, bytes);
    this.#keep(key, { bytes, version, isOwnWrite: true });
  }

  forget(key: Buffer): void {
    if (this.#copies.size === 0) return;
    this.#copies.delete(nameOf(key));
    this.#versions.delete(nameOf(key));
  }

  #copyOf(key: Buffer): Copy | undefined {
    return this.#copies.size === 0 ? undefined : this.#copies.get(nameOf(key));
  }

  #fetch(client: Client, key: Buffer, options: ReadOptions): Promise<Entry | undefined> {
    return client.getEntry(key, options).then((entry) => this.share(key, entry));
  }

  async #check(copy: Copy, client: Client, key: Buffer, options: ReadOptions): Promise<Entry | undefined> {
    const deadlineMs = this.#clock.monotonicMs() + options.timeoutMs;
    const current = await client.getMetadata(key, options);
    if (current !== undefined && isSameVersion(current.version, copy.version))
      return { value: copy.bytes, version: current.version, expiresAtMs: current.expiresAtMs };
    if (this.#copyOf(key) === copy) this.forget(key);
    if (current === undefined) return undefined;
    return this.#fetch(client, key, {
      ...options,
      timeoutMs: timeoutMsUntil(deadlineMs, this.#clock.monotonicMs()),
    });
  }

  #noteMiss(): void {
    this.misses += 1;
    this.#warn?.(
      `the cache of ${this.bytesMax} bytes had no room for a collection in use (misses so far: ${this.misses}); ` +
        'frequent misses slow all clients, so raise --collection-cache-size',
    );
  }

  #keep(key: Buffer, copy: Copy): void {
    this.#versions.set(nameOf(key), copy.version);
    // The cache does not take a copy that cannot fit, so such a copy pushes out no others.
    this.#copies.set(nameOf(key), copy);
  }
}

function isWorthKeeping(bytes: Uint8Array): boolean {
  return bytes.length >= keptValueBytesMin && hasMarker(bytes);
}

/** The content is held as bytes, as the decoded text of up to twice that size, and as the members that a write has added. */
const contentFactor = 4;
/** An item needs the head of a string, and its places in a map and in the order of scans. */
const decodedItemBytes = 80;

function memoryBytesOf(bytes: Uint8Array): number {
  return contentFactor * bytes.length + decodedItemBytes * countItems(bytes);
}
