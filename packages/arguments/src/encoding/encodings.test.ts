import { runInNewContext } from 'node:vm';

import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';

import { bytesOf } from './bytes.js';
import { codecFor, codecs } from './encodings.js';

const encode = (encoding: unknown, value: unknown) =>
  bytesOf(codecFor('valueEncoding', encoding).plain(value, 'value'), 'value');
const decode = (encoding: unknown, bytes: Uint8Array) =>
  codecFor('valueEncoding', encoding).decode(bytes, 0, bytes.length, 'value');

const invalid = (message: string) =>
  expect.objectContaining({ code: 'invalid-argument', message: expect.stringContaining(message) });

describe('encodings', () => {
  it('give back what they were given', async () => {
    const given = {
      utf8: fc.string({ unit: 'binary' }),
      json: fc.jsonValue({ stringUnit: 'binary' }),
      binary: fc.uint8Array(),
    };
    for (const encoding of ['utf8', 'json', 'binary'] as const) {
      await fc.assert(
        fc.property(given[encoding], (input) => {
          // JSON cannot hold -0, so the expected value takes the same round trip.
          const expected: unknown = encoding === 'json' ? JSON.parse(JSON.stringify(input)) : input;
          expect(decode(encoding, encode(encoding, input))).toEqual(expected);
        }),
      );
    }
  });

  it('write text as UTF-8, also where bytes are the rule', () => {
    for (const encoding of ['utf8', 'binary']) expect([...encode(encoding, 'é')]).toEqual([0xc3, 0xa9]);
  });

  it('read what lies between others', () => {
    const bytes = Buffer.from('"a""é""b"');
    expect(codecs.utf8.decode(bytes, 3, 7, 'value')).toBe('"é"');
    expect(codecs.json.decode(bytes, 3, 7, 'value')).toBe('é');
    expect([...codecs.binary.decode(bytes, 3, 7, 'value')]).toEqual([...bytes.subarray(3, 7)]);
  });

  it('keep a byte order mark, which is part of the text', () => {
    expect(decode('utf8', encode('utf8', '\ufeffa'))).toBe('\ufeffa');
  });

  it.each(['utf8', 'binary'])('refuse half a surrogate pair (%s)', (encoding) => {
    for (const text of ['\ud800', 'a\udc00b', '\udc00\ud800']) {
      expect(() => encode(encoding, text)).toThrow(invalid('surrogate'));
    }
    expect(encode(encoding, '\ud83d\ude00')).toHaveLength(4);
  });

  it('refuse bytes that are no UTF-8 as text, both ways', () => {
    const bytes = Uint8Array.of(0x61, 0xff);
    expect(() => encode('utf8', bytes)).toThrow(invalid('not valid UTF-8'));
    expect(() => decode('utf8', bytes)).toThrow(invalid('not valid UTF-8'));
    expect(decode('binary', encode('binary', bytes))).toEqual(bytes);
  });

  it('refuse stored bytes that are no JSON', () => {
    expect(() => decode('json', Buffer.from('{'))).toThrow(invalid('not JSON'));
  });

  it.each([1, null, {}, [1], undefined, new Uint16Array(1), new ArrayBuffer(1)])(
    'refuse %p as a type',
    (input) => {
      for (const encoding of ['utf8', 'binary']) expect(() => encode(encoding, input)).toThrow(TypeError);
    },
  );

  it('take bytes of another realm, as jsdom and vm have', () => {
    const foreign: unknown = runInNewContext('Uint8Array.of(0x68, 0x69)');
    expect(foreign instanceof Uint8Array).toBe(false);
    for (const encoding of ['utf8', 'binary']) expect([...encode(encoding, foreign)]).toEqual([0x68, 0x69]);
  });

  it.each([
    ['utf-8', 'utf-8'],
    ['toString', 'toString'],
    [{ name: 'x', encode: String }, '{ name, encode, decode }'],
    [5, 'number'],
    [null, 'null'],
  ])('are chosen by a known name, or given as two functions: %p is refused', (encoding, mentioned) => {
    expect(() => codecFor('valueEncoding', encoding)).toThrow(mentioned);
    expect(() => codecFor('valueEncoding', encoding)).toThrow(/^valueEncoding: /);
  });
});

describe("an encoding of the application's own", () => {
  const dates = {
    name: 'date',
    encode: (date: Date) => date.toISOString(),
    decode: (bytes: Buffer) => new Date(String(bytes)),
  };

  it('holds what the others cannot', () => {
    const date = new Date(0);
    expect(decode(dates, encode(dates, date))).toEqual(date);
    const integers = { name: 'integer', encode: String, decode: (bytes: Buffer) => BigInt(String(bytes)) };
    expect(decode(integers, encode(integers, 2n ** 80n))).toBe(2n ** 80n);
  });

  it('may be an object with a state, and use its bytes again', () => {
    const scratch = Buffer.alloc(1);
    class Shifted {
      name = 'shifted';
      shift = 1;
      encode(value: number) {
        scratch[0] = value + this.shift;
        return scratch;
      }
      decode(bytes: Buffer) {
        return bytes[0]! - this.shift;
      }
    }
    const codec = codecFor<number, number>('valueEncoding', new Shifted());
    const encoded = [5, 6].map((value) => bytesOf(codec.plain(value, 'value'), 'value'));
    expect(encoded.map((bytes) => codec.decode(bytes, 0, 1, 'value'))).toEqual([5, 6]);
  });

  it('that fails says so, with its own error as the cause', () => {
    expect(() => encode(dates, new Date(NaN))).toThrow(invalid("the value cannot be encoded as 'date'"));
    const strict = {
      name: 'strict',
      encode: String,
      decode: () => {
        throw new RangeError('no');
      },
    };
    expect(() => decode(strict, Buffer.from('a'))).toThrow(
      expect.objectContaining({ cause: new RangeError('no') }),
    );
  });

  it('that returns a promise, or nothing, is refused', () => {
    expect(() => encode({ ...dates, encode: () => Promise.resolve('') }, 1)).toThrow(TypeError);
    expect(() => encode({ ...dates, encode: () => undefined }, 1)).toThrow(
      /encode must return a string or a Uint8Array/,
    );
  });
});
