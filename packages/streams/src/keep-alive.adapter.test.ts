import { expect, it } from '@jest/globals';
import { createManualClock, createManualTimers } from '@kv/testing';

import { keepAlive } from './keep-alive.adapter.js';

it('keeps a connection whose pong waits behind large messages, until they stop', () => {
  const timers = createManualTimers(createManualClock());
  const socket = { bytesRead: 0, destroyed: false, once: () => undefined };
  const limits = { keepAliveMs: 100, keepAliveTimeoutMs: 100 };
  keepAlive(
    socket as never,
    { limits, ping: () => undefined, destroy: () => (socket.destroyed = true) },
    timers,
  );
  timers.advance(150);
  socket.bytesRead += 1_000_000;
  timers.advance(100);
  expect(socket.destroyed).toBe(false);
  socket.bytesRead += 20;
  timers.advance(100);
  expect(socket.destroyed).toBe(true);
});
