import { describe, expect, it } from '@jest/globals';

import { KvClient } from '../api/kv-client.js';
import { codecOf } from './encoding.js';

describe('encodings of the client', () => {
  it('copy bytes when they encode and when they decode', () => {
    const codec = codecOf('valueEncoding', 'binary');
    const mine = Uint8Array.of(1, 2, 3);
    const encoded = codec.encode(mine, 'value');
    mine[0] = 9;
    expect(encoded[0]).toBe(1);

    const message = Buffer.from([0, 1, 2, 3, 0]);
    const decoded = codec.decode(message.subarray(1, 4), 'value');
    message.fill(9);
    expect(decoded).toEqual(Uint8Array.of(1, 2, 3));
    expect(decoded.buffer.byteLength).toBe(3); // Does not keep the message in memory.
    expect(Buffer.isBuffer(decoded)).toBe(false);
  });
});

describe('the type of values', () => {
  it('is inferred from a custom encoding', async () => {
    const client = new KvClient(['127.0.0.1:1'], {
      valueEncoding: {
        name: 'date',
        encode: (date: Date) => date.toISOString(),
        decode: (bytes) => new Date(String(bytes)),
      },
    });
    const read = async (): Promise<Date | undefined> => client.get('a');
    await client.close();
    await expect(read()).rejects.toMatchObject({ code: 'closed' });
  });
});
