import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';

import { expect, it } from '@jest/globals';

import { systemTimers } from './system.adapter.js';

it('a timer fires after an answer that arrived while the event loop was blocked', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1').resume();
  const accepted = once(server, 'connection') as Promise<[Socket]>;
  const [[peer]] = await Promise.all([accepted, once(socket, 'connect')]);
  await nextTurn();
  const first = new Promise((resolve) => {
    systemTimers().after(1, () => resolve('time-out'));
    socket.on('data', () => resolve('answer'));
  });
  peer.end('answer');
  server.close();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
  expect(await first).toBe('answer');
});
