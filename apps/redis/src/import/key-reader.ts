/**
 * Reads keys of the source in the form in which the gateway stores them. Each value comes from one command, so it is never torn. The size
 * of all but short strings is found first, so that neither the source nor this process has to hold a huge reply.
 */
import { isLockEntry, valueBytesMax } from '@kv/client';

import { expiryMsMax, importPipelineBytesMax } from '../limits.js';
import { encode, encodeString, type TypeName } from '../values/encoding.js';
import { Refusal, type SourceCommand } from './connection.js';
import { KeySizer } from './key-sizer.js';
import { tooLarge } from './room.js';
import type { Source } from './source.js';
import { askAbout, type SourceKey, storedItems } from './source-key.js';

const reads: Readonly<Record<string, (name: Buffer) => SourceCommand>> = {
  string: (name) => ['get', name],
  // For the name in lower case, ioredis makes an object of the reply, which damages binary fields.
  hash: (name) => ['HGETALL', name],
  set: (name) => ['smembers', name],
  zset: (name) => ['zrange', name, 0, -1, 'withscores'],
  list: (name) => ['lrange', name, 0, -1],
};

/** A short string is read without asking for its type and size, which saves three commands. The room decides what is short, within these bounds. */
const shortStringBytes = { min: 512, max: 16_000 };

/** The source holds all words of a command at once, so the fields of a large hash are named in several commands. */
const fieldsPerCommandMax = 256;

export class KeyReader {
  readonly #source: Source;
  readonly #sizer: KeySizer;
  readonly #nowMs: () => number;
  #hasFieldExpiries = true;

  constructor(source: Source, nowMs: () => number) {
    this.#source = source;
    this.#sizer = new KeySizer(source);
    this.#nowMs = nowMs;
  }

  /** Yields the keys in groups of a bounded size. */
  async *read(names: readonly Buffer[]): AsyncGenerator<SourceKey[], void, undefined> {
    const keys = await this.#readShortStrings(names);
    await this.#describe(keys.filter(isUnread));
    while (keys.length > 0) {
      const group = takeGroup(keys);
      await this.#readValues(group);
      await this.#readExpiries(group);
      yield group;
    }
  }

  async #readShortStrings(names: readonly Buffer[]): Promise<SourceKey[]> {
    const { min, max } = shortStringBytes;
    const headBytes = Math.max(
      min,
      Math.min(max, Math.floor(this.#source.room.pipelineBytes / names.length)),
    );
    const keys: SourceKey[] = [];
    await this.#source.sendEach(names, {
      commandOf: (name) => ['getrange', name, 0, headBytes - 1],
      replyBytesOf: () => headBytes,
      take: (name, head) => {
        // An absent key gives an empty string too.
        const isWhole = Buffer.isBuffer(head) && head.length > 0 && head.length < headBytes;
        keys.push({
          name,
          type: isWhole ? 'string' : 'unknown',
          replyBytes: 0,
          value: isWhole ? encodeString(head) : undefined,
          expiresAtMs: undefined,
          problem: undefined,
        });
      },
    });
    return keys;
  }

  async #describe(keys: readonly SourceKey[]): Promise<void> {
    await askAbout(this.#source, keys, {
      commandOf: ({ name }) => ['type', name],
      take: (key, reply) => {
        key.type = String(reply);
        if (!isSupported(key) && key.type !== 'none') key.problem = `the type ${key.type} is not supported`;
      },
    });
    await this.#sizer.size(keys.filter(isSupported));
  }

  async #readValues(keys: readonly SourceKey[]): Promise<void> {
    const hashes: FieldsOfHash[] = [];
    await askAbout(this.#source, keys.filter(isUnread).filter(isSupported), {
      commandOf: ({ name, type }) => reads[type]!(name),
      replyBytesOf: ({ replyBytes }) => replyBytes,
      take: (key, reply) => {
        if (Buffer.isBuffer(reply)) key.value = encodeString(reply);
        if (!Array.isArray(reply) || reply.length === 0) return;
        const items = reply as Buffer[];
        key.value = encode(key.type as TypeName, storedItems(key.type, items));
        if (key.type !== 'hash' || !this.#hasFieldExpiries) return;
        const fields = items.filter((_, at) => at % 2 === 0);
        while (fields.length > 0) hashes.push({ key, fields: fields.splice(-fieldsPerCommandMax) });
      },
    });
    await this.#findExpiringFields(hashes);
  }

  /** Since Redis 7.4 the fields of a hash can expire. In a copy they would stay for ever. */
  #findExpiringFields(hashes: readonly FieldsOfHash[]): Promise<void> {
    return this.#source.sendEach(hashes, {
      commandOf: ({ key, fields }) => ['hpttl', key.name, 'fields', fields.length, ...fields],
      take: ({ key }, reply) => {
        if (reply instanceof Refusal) {
          if (reply.message.startsWith('ERR')) this.#hasFieldExpiries = false;
          else key.problem = reply.problem;
          return;
        }
        const ttlsMs = (reply ?? []) as number[];
        if (ttlsMs.some((ttlMs) => ttlMs >= 0)) key.problem = 'some of its fields have their own expiry';
        // A field is gone, so the value is out of date. The expiry of the key will show whether the whole hash is gone.
        else if (ttlsMs.includes(absent)) key.value = undefined;
      },
    });
  }

  /** The expiry is read last. A key that has expired meanwhile must not be stored without one, nor be named as left out. */
  #readExpiries(keys: readonly SourceKey[]): Promise<void> {
    return this.#source.sendEach(keys, {
      commandOf: ({ name }) => ['pttl', name],
      take: (key, reply) => {
        if (reply === absent) key.value = key.problem = undefined;
        else if (reply instanceof Refusal) key.problem ??= reply.problem;
        else key.problem ??= problemOf(key);
        if (typeof reply === 'number' && reply >= 0)
          key.expiresAtMs = this.#nowMs() + Math.min(reply, expiryMsMax);
      },
    });
  }
}

interface FieldsOfHash {
  readonly key: SourceKey;
  readonly fields: readonly Buffer[];
}

/** PTTL and HPTTL give this for a key or a field that does not exist. */
const absent = -2;

const isUnread = ({ value }: SourceKey): boolean => value === undefined;
const isSupported = ({ type }: SourceKey): boolean => Object.hasOwn(reads, type);

/** Removes the first keys from the list, so that their values can be freed before the next group is read. */
function takeGroup(keys: SourceKey[]): SourceKey[] {
  let sum = 0;
  const end = keys.findIndex(
    ({ replyBytes, problem }) => problem === undefined && (sum += replyBytes) > importPipelineBytesMax,
  );
  return keys.splice(0, end === -1 ? keys.length : Math.max(1, end));
}

/** Says why a key that still exists cannot move with the value that was read. */
function problemOf(key: SourceKey): string | undefined {
  if (key.value === undefined) return 'it changed while it was read';
  if (key.value.length > valueBytesMax) return tooLarge;
  return isLockEntry(key) ? 'it is a lock of @kv/client, whose copy would have no holder' : undefined;
}
