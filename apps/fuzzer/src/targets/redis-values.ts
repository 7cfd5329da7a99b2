/** The Redis gateway's decoders of values: its stored collections, and what scripts unpack. */
import { deepEqual, doesNotMatch, equal } from 'node:assert/strict';
import { crc32 } from 'node:zlib';

import {
  collectionOf,
  CommandError,
  encodeItems,
  Hash,
  List,
  LuaLoader,
  MemberSet,
  SortedSet,
  stringOf,
} from '../internals.js';
import { mutate } from '../mutate.js';
import { type Target, unlessRefused } from '../target.js';

type Entry = Parameters<typeof stringOf>[0];

const readers = {
  string: (entry: Entry) => [Buffer.from(stringOf(entry)!).toString('latin1')],
  hash: (entry: Entry) => collectionOf(Hash, entry).items(),
  set: (entry: Entry) => collectionOf(MemberSet, entry).items(),
  zset: (entry: Entry) => collectionOf(SortedSet, entry).items(),
  list: (entry: Entry) => collectionOf(List, entry).items(),
};

/** A damaged value is refused with its cause, or gives items that can be stored and read again. Most cases have a checksum that fits. */
export const redisValue: Target = {
  cases: 30_000,
  run(random) {
    const type = random.pick(['string', 'hash', 'set', 'zset', 'list'] as const);
    const bytes = mutate(
      encodeItems(type, type === 'string' ? ['text'] : ['a', '-1.5', 'b', '2', 'c', 'Infinity']),
      random,
    );
    const end = bytes.length - 4;
    if (end >= 0 && random.below(8) > 0) bytes.writeUInt32BE(crc32(bytes.subarray(0, end)), end);
    const read = (value: Buffer): readonly string[] => readers[type]({ value, expiresAtMs: undefined });
    const items = unlessRefused(
      () => read(bytes),
      (error) => error instanceof CommandError && /^(?:CORRUPT|WRONGTYPE) /.test(error.message),
    );
    if (items !== undefined) deepEqual(read(encodeItems(type, items)), items);
    return items !== undefined;
  },
};

export const luaStruct = unpacking('struct.unpack(ARGV[1], ARGV[2])', [
  ['Bc0I', '\x03abc\x01\x00\x00\x00'],
  ['>!4hi8ds', '\x00\x01\x00\x00abcdefghijklmnoptext\x00'],
]);

export const luaMsgpack = unpacking('cmsgpack.unpack(ARGV[1] .. ARGV[2])', [
  ['\x82\xa1a\x93\x01\xc3\xcd\x01\x00', '\xa1b\xcb\x3f\xf8\x00\x00\x00\x00\x00\x00'],
  ['\xdd\x00\x00\x00\x02\xd9\x02hi', '\xdf\x00\x00\x00\x01\xd1\xff\x00\xc2'],
]);

const loader = new LuaLoader();

/** Damaged input must be unpacked, or raise an ordinary error of Lua. It must neither throw in the gateway nor reach a limit of scripts. */
function unpacking(call: string, samples: readonly (readonly string[])[]): Target {
  const script = { sha: call, source: Buffer.from(`${call} return 1`) };
  return {
    cases: 3_000,
    async run(random) {
      const damaged = random.below(2);
      const intact = random.pick(samples).map((text) => Buffer.from(text, 'latin1'));
      const args = intact.map((bytes, index) => (index === damaged ? mutate(bytes, random) : bytes));
      const { reply, isAborted } = (await loader.get()).run(script, {
        keys: [],
        args,
        seed: 1,
        call: () => null,
      });
      equal(isAborted, false);
      doesNotMatch(JSON.stringify(reply), /Error running script/);
      return reply === 1;
    },
  };
}
