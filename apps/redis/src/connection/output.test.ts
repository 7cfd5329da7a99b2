import { Writable } from 'node:stream';

import { expect, test } from '@jest/globals';
import { ticking } from '@kv/testing';

import { socketBytesMax } from '../limits.js';
import { Output } from './output.js';
import { HeldValues, SharedValues } from './shared-values.js';

test('a socket gets a large reply piece by piece, and closes after the last', async () => {
  let [receivedBytes, bufferedBytesMax] = [0, 0];
  const socket = new Writable({
    write(chunk: Buffer, _, done) {
      receivedBytes += chunk.length;
      bufferedBytesMax = Math.max(bufferedBytesMax, socket.writableLength);
      setImmediate(done);
    },
  });
  const shared = new SharedValues();
  const output = new Output(socket, ticking.timers, new HeldValues(shared));
  const advance = (): void => {
    output.flush();
    output.end();
  };

  output.write(Array<Buffer>(20).fill(Buffer.alloc(2 ** 20)), 2);
  const { heldBytes } = output;
  socket.on('drain', advance);
  advance();
  await new Promise((resolve) => socket.on('close', resolve));

  expect(heldBytes).toBeGreaterThan(20 * 2 ** 20);
  expect([receivedBytes, output.heldBytes, shared.bytes]).toEqual([heldBytes, 0, 0]);
  expect(bufferedBytesMax).toBeLessThan(2 * socketBytesMax);
});

test.each([
  ['a plain socket', {}, 0],
  ['a TLS socket', { encrypted: true }, socketBytesMax],
])('unread replies with equal values hold one buffer, beside what %s copies', (_, kind, copiedBytes) => {
  const shared = new SharedValues();
  const page = 'p'.repeat(1_000_000);
  const replies = [Buffer.from(page), [Buffer.from(page)], page, Buffer.from(`x${page}`).subarray(1)];

  for (const reply of [...replies, `${page.slice(1)}q`]) {
    const socket = Object.assign(new Writable({ write: () => undefined }), kind);
    const output = new Output(socket, ticking.timers, new HeldValues(shared));
    output.write(reply, 2);
    output.flush();
    expect(output.ownBytes).toBeCloseTo(copiedBytes, -2);
  }

  expect(shared.bytes).toBe(2 * page.length);
});
