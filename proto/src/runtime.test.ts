import { expect, it } from '@jest/globals';

import { encodeDirectly, GetResponse, PutRequest, SessionResponse, Version } from './index.js';
import { ReadResponse } from './internal.js';

const value = Buffer.from('a value');

it.each([
  ['a Buffer', (bytes: Buffer) => bytes],
  ['a Uint8Array', (bytes: Buffer) => new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length)],
])('decodes a value from %s as a view of the message, without a copy', (_, given) => {
  const results = [{ id: 1, get: GetResponse.fromPartial({ value }) }];
  const answer = encodeDirectly(SessionResponse, { results });
  const reply = encodeDirectly(ReadResponse, ReadResponse.fromPartial({ records: value }));
  const decoded = [
    SessionResponse.decode(given(answer)).results[0]!.get!.value,
    ReadResponse.decode(given(reply)).records,
  ];
  expect(decoded).toEqual([value, value]);
  answer.fill('x');
  reply.fill('x');
  expect(decoded.map(String)).toEqual(['xxxxxxx', 'xxxxxxx']);
});

it.each([0, 1, 2 ** 32, Number.MAX_SAFE_INTEGER])('keeps the 64-bit number %d', (number) => {
  const put = PutRequest.fromPartial({ ttlMs: -number || 0, stampAbove: number });
  expect(PutRequest.decode(PutRequest.encode(put).finish())).toEqual(put);
});

it('skips unknown fields of every wire type', () => {
  const unknown = Buffer.from('f80105' + 'f9010102030405060708' + 'fa01026869' + 'fd0101020304', 'hex');
  const known = Version.encode({ timestamp: 7, node: 9 }).finish();
  expect(Version.decode(Buffer.concat([unknown, known]))).toMatchObject({ timestamp: 7, node: 9 });
});
