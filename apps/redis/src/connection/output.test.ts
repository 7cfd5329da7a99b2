import { Writable } from 'node:stream';

import { expect, test } from '@jest/globals';
import { ticking } from '@kv/testing';

import { socketBytesMax } from '../limits.js';
import { Output } from './output.js';

test('a socket gets a large reply piece by piece, and closes after the last', async () => {
  let [receivedBytes, bufferedBytesMax] = [0, 0];
  const socket = new Writable({
    write(chunk: Buffer, _, done) {
      receivedBytes += chunk.length;
      bufferedBytesMax = Math.max(bufferedBytesMax, socket.writableLength);
      setImmediate(done);
    },
  });
  const output = new Output(socket, ticking.timers);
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
  expect([receivedBytes, output.heldBytes]).toEqual([heldBytes, 0]);
  expect(bufferedBytesMax).toBeLessThan(2 * socketBytesMax);
});
