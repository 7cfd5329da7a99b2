/**
 * Finds an upper bound for the reply that has a key's value, before that reply is asked for. Redis tells the length of a string, but not that
 * of a collection's items. By default MEMORY USAGE guesses from five of them, and it counts packed numbers and compressed lists as they are
 * stored. So here it has to visit every item, and its result is raised by the most that packing and compression can have saved. If that
 * bound does not show that the collection fits, its items are added up in small pages.
 */
import { valueBytesMax } from '@kv/client';

import { itemOverheadBytes } from '../values/encoding.js';
import type { SourceCommand } from './connection.js';
import { usualBytesMax } from './room.js';
import type { Source } from './source.js';
import { askAbout, type SourceKey, storedItems } from './source-key.js';

const lengthCommands: Readonly<Record<string, string>> = {
  string: 'strlen',
  hash: 'hlen',
  set: 'scard',
  zset: 'zcard',
  list: 'llen',
};

/** An item is at most this much larger in a reply than in memory. A packed integer of 8 bytes takes 27 in a reply. */
const itemGrowthBytesMax = 20;

/** LZF, with which Redis compresses lists, makes at most 264 bytes of 3. */
const compressionRatioMax = 88;

const measuredKeysMax = 16;
const pageMembersMax = 1024;

/** Lists are compressed again whenever pages of this size together have been read. */
const decompressedBytesMax = 64 * 1024;

export class KeySizer {
  readonly #source: Source;
  /** The source's `list-compress-depth`, which is asked for at the first list. */
  #compressDepth: Promise<string | undefined> | undefined;

  constructor(source: Source) {
    this.#source = source;
  }

  /** Sets the `replyBytes` or the `problem` of each key. The keys must have types that can be copied. */
  async size(keys: readonly SourceKey[]): Promise<void> {
    const { room } = this.#source;
    const itemCounts = new Map<SourceKey, number>();
    await askAbout(this.#source, keys, {
      commandOf: ({ name, type }) => [lengthCommands[type]!, name],
      take: (key, reply) => {
        const length = reply as number;
        if (key.type === 'string') {
          key.replyBytes = length;
          key.problem = room.problemWithValue(length);
          return;
        }
        const itemCount = key.type === 'hash' || key.type === 'zset' ? 2 * length : length;
        key.problem = room.problemWithValue(itemCount * itemOverheadBytes);
        if (key.problem === undefined) itemCounts.set(key, itemCount);
      },
    });
    await this.#sizeCollections(itemCounts);
  }

  async #sizeCollections(itemCounts: ReadonlyMap<SourceKey, number>): Promise<void> {
    const { room } = this.#source;
    const keys = [...itemCounts.keys()];
    const compressDepth = keys.some(({ type }) => type === 'list')
      ? await (this.#compressDepth ??= this.#source.setting('list-compress-depth'))
      : undefined;
    const large: SourceKey[] = [];
    const unbounded: SourceKey[] = [];
    await this.#source.sendEach(keys, {
      commandOf: ({ name }) => ['memory', 'usage', name, 'samples', 0],
      // The reply is short, but a pipeline that visits millions of items would block the source's other clients.
      replyBytesOf: (key) => Math.min(itemCounts.get(key)! * itemGrowthBytesMax, room.pipelineBytes / 2),
      take: (key, usage) => {
        if (usage === null) return;
        // Some services refuse MEMORY.
        if (typeof usage !== 'number') {
          key.problem = room.problemWith(usualBytesMax);
          unbounded.push(key);
          return;
        }
        const itemCount = itemCounts.get(key)!;
        const plainBytes = usage + itemCount * itemGrowthBytesMax;
        // Redis never compresses the two ends of a list.
        const mayBeCompressed = key.type === 'list' && itemCount > 2 && compressDepth !== '0';
        const boundBytes = plainBytes + (mayBeCompressed ? (compressionRatioMax - 1) * usage : 0);
        if (boundBytes <= room.bytes) {
          if (usage > valueBytesMax) large.push(key);
          else key.replyBytes = boundBytes;
          return;
        }
        // A single item may have nearly all the bytes, so pages would be no safer. But few sources compress lists, so a list
        // is measured instead of left out if the setting is unknown.
        key.problem = room.problemWith(compressDepth === undefined ? plainBytes : boundBytes);
        unbounded.push(key);
      },
    });
    for (const key of large) await this.#measure([key], { fitsRoom: true });
    while (unbounded.length > 0) {
      const keyCount = Math.min(measuredKeysMax, Math.ceil(room.membersOf(usualBytesMax) / measuredKeysMax));
      await this.#measure(unbounded.splice(0, keyCount), { fitsRoom: false });
    }
  }

  /** Adds up the items of collections in growing pages, which the room bounds unless they are known to fit. It leaves a collection as soon as that is too large. */
  async #measure(keys: readonly SourceKey[], { fitsRoom }: { readonly fitsRoom: boolean }): Promise<void> {
    const { room } = this.#source;
    const walks = new Map(keys.map((key) => [key, { cursor: '0', storedBytes: 0 }]));
    let decompressedBytes = 0;
    let memberBytesMax = usualBytesMax;
    for (let [start, count] = [0, 1]; walks.size > 0; start += count, count *= 2) {
      const membersMax = fitsRoom ? Infinity : room.membersOf(memberBytesMax);
      count = Math.min(count, pageMembersMax, Math.max(1, Math.floor(membersMax / walks.size)));
      await askAbout(this.#source, [...walks.keys()], {
        commandOf: (key): SourceCommand =>
          key.type === 'list'
            ? ['lrange', key.name, start, start + count - 1]
            : [`${key.type[0]!}scan`, key.name, walks.get(key)!.cursor, 'count', count],
        take: (key, reply) => {
          const walk = walks.get(key)!;
          const [cursor, items] = (key.type === 'list' ? ['', reply] : reply) as [Buffer | string, Buffer[]];
          const pageBytes = items.reduce((sum, { length }) => sum + `$${length}\r\n\r\n`.length + length, 0);
          key.replyBytes += pageBytes;
          decompressedBytes += pageBytes;
          for (const item of storedItems(key.type, items))
            walk.storedBytes += itemOverheadBytes + item.length;
          key.problem = room.problemWithValue(walk.storedBytes);
          if (walk.storedBytes > usualBytesMax && !fitsRoom) {
            memberBytesMax = valueBytesMax;
            key.problem ??= room.problemWith(valueBytesMax);
          }
          walk.cursor = cursor.toString();
          if (key.type === 'list' ? items.length < count : walk.cursor === '0') walks.delete(key);
        },
      });
      for (const key of keys) if (key.problem !== undefined) walks.delete(key);
      if (decompressedBytes < decompressedBytesMax && walks.size > 0) continue;
      decompressedBytes = 0;
      await this.#compressAgain(keys.filter(({ type }) => type === 'list'));
    }
  }

  /**
   * Before version 7, Redis leaves the part of a list in which a page ends decompressed, so paging would fill its memory. A search for
   * a member that does not exist passes all parts, and compresses each as it leaves it.
   */
  async #compressAgain(lists: readonly SourceKey[]): Promise<void> {
    if (/^redis_version:([7-9]|\d\d)/m.test(this.#source.info ?? '') || (await this.#compressDepth) === '0')
      return;
    await this.#source.sendEach(lists, {
      commandOf: ({ name }) => ['lpos', name, 'no member of any list'],
      take: () => undefined,
    });
  }
}
