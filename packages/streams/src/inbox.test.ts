import { expect, it, jest } from '@jest/globals';
import { framed } from '@kv/proto';

import { bytesPerCost, Inbox } from './inbox.js';

const frameOf = (text: string) => framed(Buffer.from(text));

it('hands out the parts of messages in order, wherever the network cut them', () => {
  const partsOf = (message: Buffer) =>
    [...message].map((byte) => ({ message: Buffer.of(byte), cost: 1 })).values();
  const bytes = Buffer.concat(['ab', '', 'cde'].map(frameOf));
  for (let cut = 0; cut <= bytes.length; cut += 1) {
    const inbox = new Inbox({ bytesMax: 10, partsOf });
    let text = '';
    for (const chunk of [bytes.subarray(0, cut), bytes.subarray(cut)]) {
      inbox.add(chunk);
      for (let part = inbox.next(); part !== undefined; part = inbox.next()) text += part.message.toString();
    }
    expect([text, inbox.heldBytes]).toEqual(['abcde', 0]);
  }
});

it('decompresses one message at a time, and charges it by its full size', () => {
  const decompress = jest.fn(() => Buffer.alloc(1_000 * bytesPerCost));
  const inbox = new Inbox({ bytesMax: 10, decompress });
  const compressed = frameOf('z').fill(1, 0, 1);
  inbox.add(Buffer.concat([compressed, compressed]));
  expect(inbox.next()?.cost).toBeGreaterThan(1_000);
  expect(decompress).toHaveBeenCalledTimes(1);
});
