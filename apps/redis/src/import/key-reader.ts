/**
 * Reads keys of the source in the form in which the gateway stores them. Each value comes from one command, so it is never torn. The size
 * of all but short strings is found first, so that neither the source nor this process has to hold a huge reply.
 */
import { isLockEntry, valueBytesMax } from '@kv/client';

import { parseDouble } from '../commands/floats.js';
import { expiryMsMax } from '../limits.js';
import { encode, encodeString, itemOverheadBytes, type TypeName } from '../values/encoding.js';
import { Refusal, type Source, type SourceCommand } from './source.js';

/** A key with neither a value nor a problem has expired, or was deleted, since SCAN named it. */
export interface SourceKey {
  readonly name: Buffer;
  type: string;
  /** An estimate of the size that is still to be read. */
  bytes: number;
  value: Buffer | undefined;
  expiresAtMs: number | undefined;
  /** Says why the key cannot move. */
  problem: string | undefined;
}

const reads: Readonly<Record<string, (name: Buffer) => SourceCommand>> = {
  string: (name) => ['get', name],
  // For the name in lower case, ioredis makes an object of the reply, which damages binary fields.
  hash: (name) => ['HGETALL', name],
  set: (name) => ['smembers', name],
  zset: (name) => ['zrange', name, 0, -1, 'withscores'],
  list: (name) => ['lrange', name, 0, -1],
};

/** A string below this size is read without asking for its type and size, which saves two commands. */
const shortStringBytes = 16 * 1024;

/** The values of one pipeline have about this size together. */
const groupBytesMax = 8 * valueBytesMax;

/** Collections of an unknown size are measured in small steps, because each item may be large. */
const measuredKeysMax = 16;
const firstPageItems = 8;
const pageItemsMax = 1024;

const tooLarge = `its value would have more than ${valueBytesMax} bytes`;

export class KeyReader {
  readonly #source: Source;
  readonly #nowMs: () => number;
  #hasFieldExpiries = true;

  constructor(source: Source, nowMs: () => number) {
    this.#source = source;
    this.#nowMs = nowMs;
  }

  /** Yields the keys in groups of a bounded size. */
  async *read(names: readonly Buffer[]): AsyncGenerator<SourceKey[], void, undefined> {
    const keys = await this.#readShortStrings(names);
    await this.#describe(keys.filter(isUnread));
    while (keys.length > 0) {
      const group = takeGroup(keys);
      await this.#readValues(group);
      yield group;
    }
  }

  async #readShortStrings(names: readonly Buffer[]): Promise<SourceKey[]> {
    const heads = await this.#source.send(names.map((name) => ['getrange', name, 0, shortStringBytes - 1]));
    return names.map((name, index) => {
      const head = heads[index];
      // An absent key gives an empty string too.
      const isWhole = Buffer.isBuffer(head) && head.length > 0 && head.length < shortStringBytes;
      const value = isWhole ? encodeString(head) : undefined;
      return {
        name,
        type: isWhole ? 'string' : 'unknown',
        bytes: 0,
        value,
        expiresAtMs: undefined,
        problem: undefined,
      };
    });
  }

  async #describe(keys: readonly SourceKey[]): Promise<void> {
    await this.#ask(
      keys,
      ({ name }) => ['type', name],
      (key, reply) => {
        key.type = String(reply);
        if (!isSupported(key) && key.type !== 'none') key.problem = `the type ${key.type} is not supported`;
      },
    );
    await this.#ask(
      keys.filter(isString),
      ({ name }) => ['strlen', name],
      (key, reply) => {
        key.bytes = reply as number;
        if (key.bytes > valueBytesMax) key.problem = tooLarge;
      },
    );
    const collections = keys.filter((key) => isSupported(key) && !isString(key));
    // Some services refuse MEMORY. Then every collection has to be measured.
    const usages = await this.#source.send(collections.map(({ name }) => ['memory', 'usage', name]));
    const unknown: SourceKey[] = [];
    for (const [index, key] of collections.entries()) {
      const usage = usages[index];
      if (typeof usage !== 'number') unknown.push(key);
      else if (usage > valueBytesMax) await this.#measure([key]);
      else key.bytes = usage;
    }
    while (unknown.length > 0) await this.#measure(unknown.splice(0, measuredKeysMax));
  }

  /** Adds up the items of collections in growing pages. It leaves a collection as soon as that is too large. */
  async #measure(keys: readonly SourceKey[]): Promise<void> {
    const cursors = new Map(keys.map((key) => [key, '0']));
    let [start, count] = [0, firstPageItems];
    while (cursors.size > 0) {
      const pageOf = (key: SourceKey): SourceCommand =>
        key.type === 'list'
          ? ['lrange', key.name, start, start + count - 1]
          : [`${key.type[0]!}scan`, key.name, cursors.get(key)!, 'count', count];
      await this.#ask([...cursors.keys()], pageOf, (key, reply) => {
        const [cursor, items] = (key.type === 'list' ? ['', reply] : reply) as [Buffer | string, Buffer[]];
        for (const item of storedItems(key.type, items)) key.bytes += itemOverheadBytes + item.length;
        if (key.bytes > valueBytesMax) key.problem = tooLarge;
        cursors.set(key, cursor.toString());
        if (key.type === 'list' ? items.length < count : cursors.get(key) === '0') cursors.delete(key);
      });
      for (const key of keys) if (key.problem !== undefined) cursors.delete(key);
      start += count;
      count = Math.min(pageItemsMax, 2 * count);
    }
  }

  async #readValues(keys: readonly SourceKey[]): Promise<void> {
    const fields = new Map<SourceKey, Buffer[]>();
    await this.#ask(
      keys.filter((key) => isUnread(key) && isSupported(key)),
      ({ name, type }) => reads[type]!(name),
      (key, reply) => {
        if (Buffer.isBuffer(reply)) key.value = encodeString(reply);
        if (!Array.isArray(reply) || reply.length === 0) return;
        const items = reply as Buffer[];
        key.value = encode(key.type as TypeName, storedItems(key.type, items));
        if (key.type === 'hash' && this.#hasFieldExpiries)
          fields.set(
            key,
            items.filter((_, at) => at % 2 === 0),
          );
      },
    );
    await this.#findExpiringFields([...fields]);
    // The expiry is read last. A key that has expired meanwhile must not be stored without one.
    await this.#ask(
      keys,
      ({ name }) => ['pttl', name],
      (key, reply) => {
        const ttlMs = reply as number;
        if (ttlMs >= 0) key.expiresAtMs = this.#nowMs() + Math.min(ttlMs, expiryMsMax);
        if (ttlMs === -2) key.value = undefined;
        else if (key.value === undefined) key.problem = 'it changed while it was read';
        else if (key.value.length > valueBytesMax) key.problem = tooLarge;
        else if (isLockEntry(key))
          key.problem = 'it is a lock of @kv/client, whose copy would have no holder';
      },
    );
  }

  /** Since Redis 7.4 the fields of a hash can expire. In a copy they would stay for ever. */
  async #findExpiringFields(hashes: readonly (readonly [SourceKey, Buffer[]])[]): Promise<void> {
    const replies = await this.#source.send(
      hashes.map(([{ name }, fields]) => ['hpttl', name, 'fields', fields.length, ...fields]),
    );
    for (const [index, [key]] of hashes.entries()) {
      const reply = replies[index] as number[] | Refusal;
      if (!(reply instanceof Refusal)) {
        if (reply.some((ttlMs) => ttlMs !== -1)) key.problem = 'some of its fields have their own expiry';
      } else if (reply.message.startsWith('ERR')) this.#hasFieldExpiries = false;
      else key.problem = refused(reply);
    }
  }

  /** Sends a command for each key that has no problem yet. A refusal becomes the key's problem. */
  async #ask(
    keys: readonly SourceKey[],
    commandOf: (key: SourceKey) => SourceCommand,
    take: (key: SourceKey, reply: unknown) => void,
  ): Promise<void> {
    const asked = keys.filter(({ problem }) => problem === undefined);
    const replies = await this.#source.send(asked.map(commandOf));
    asked.forEach((key, index) => {
      const reply = replies[index];
      if (reply instanceof Refusal) key.problem = refused(reply);
      else take(key, reply);
    });
  }
}

const isString = ({ type }: SourceKey): boolean => type === 'string';
const isUnread = ({ value }: SourceKey): boolean => value === undefined;
const isSupported = ({ type }: SourceKey): boolean => Object.hasOwn(reads, type);
const refused = ({ message }: Refusal): string => `the source answers ${message}`;

/** Removes the first keys from the list, so that their values can be freed before the next group is read. */
function takeGroup(keys: SourceKey[]): SourceKey[] {
  let sum = 0;
  const end = keys.findIndex(({ bytes, problem }) => problem === undefined && (sum += bytes) > groupBytesMax);
  return keys.splice(0, end === -1 ? keys.length : end);
}

function storedItems(type: string, items: readonly Buffer[]): string[] {
  return items.map((item, at) => {
    const text = item.toString('latin1');
    return type === 'zset' && at % 2 === 1 ? String(parseDouble(text)) : text;
  });
}
