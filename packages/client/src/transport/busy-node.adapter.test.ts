import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

import { expect, it } from '@jest/globals';
import { createManualClock, createManualTimers } from '@kv/testing';

import { cleanups, serve, status } from '../../test/grpc-node.js';
import { grpcTransport } from './grpc-transport.adapter.js';

const nextTurn = () => new Promise((resolve) => setImmediate(resolve));

it('a client is served on its first connection if a busy node accepts that only after a minute', async () => {
  const { endpoint } = await serve({});
  const queue = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1');
  await once(queue, 'listening');
  const clock = createManualClock();
  const timers = createManualTimers(clock);
  const { port } = queue.address() as AddressInfo;
  const connection = grpcTransport({}, { clock, timers }).connect(`127.0.0.1:${port}`);
  const ask = () => connection.status({}, { signal: new AbortController().signal });

  const first = ask();
  const [waiting] = (await once(queue, 'connection')) as [Socket];
  await nextTurn();
  await nextTurn();
  timers.advance(60_000);
  await expect(first).rejects.toMatchObject({ code: 'unavailable', outcome: 'not-applied' });

  const node = connect(Number(endpoint.split(':')[1]), '127.0.0.1');
  for (const socket of [waiting, node]) socket.on('error', () => undefined);
  cleanups.push(() => {
    connection.close();
    queue.close();
    node.destroy();
  });
  waiting.pipe(node).pipe(waiting);
  expect(await ask()).toMatchObject(status);
});
