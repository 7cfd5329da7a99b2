import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';

import { expect, it } from '@jest/globals';

import { Connection } from './index.js';

it('a connection takes the patienceMs of release 0.1 as its soft timeout', async () => {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const delaysMs: number[] = [];
  const after = (delayMs: number) => {
    delaysMs.push(delayMs);
    return () => undefined;
  };
  const connection = new Connection(
    { host: '127.0.0.1', port: (server.address() as AddressInfo).port },
    { patienceMs: 123, windowBytes: 65_536, attemptMs: 1, keepAliveMs: 1, keepAliveTimeoutMs: 1 },
    { timers: { after } },
  );
  const connected = connection.connected({ timeoutMs: 1 }).catch(() => undefined);
  connection.close();
  await connected;
  server.close();
  expect(delaysMs).toContain(123);
});
