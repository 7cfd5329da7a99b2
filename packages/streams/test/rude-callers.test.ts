/** An error that nobody listens to, or an exception in a listener, would end the process of these tests. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';

import { describe, expect, it } from '@jest/globals';
import { ticking } from '@kv/testing';

import { materialOf, path, startEnds, until } from './ends.js';

/** Makes a short HTTP/2 frame (RFC 9113, section 4.1). */
function frame({ type = 0, flags = 0, stream = 0 }, payload: Buffer = Buffer.alloc(0)): Buffer {
  return Buffer.concat([Buffer.of(0, 0, payload.length, type, flags, 0, 0, 0, stream), payload]);
}

function callOf(method: string, { isEnded = false } = {}): Buffer {
  const target = { ':method': 'POST', ':scheme': 'http', ':authority': 'a', ':path': method };
  const text = (word: string) => [word.length, ...Buffer.from(word)];
  const fields = Object.entries({ ...target, 'content-type': 'application/grpc' });
  const block = fields.flatMap(([name, value]) => [0, ...text(name), ...text(value)]);
  return frame({ type: 1, flags: isEnded ? 5 : 4, stream: 1 }, Buffer.from(block));
}

const preface = Buffer.concat([Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'), frame({ type: 4 })]);
const cancel = frame({ type: 3, stream: 1 }, Buffer.of(0, 0, 0, 8));
const goaway = frame({ type: 7 }, Buffer.of(0, 0, 0, 0, 0, 0, 0, 2));

describe.each([
  ['in plain text', false],
  ['with TLS', true],
])('a server %s goes on after a reset', (_, tls) => {
  it.each([
    ['nothing, as a health check does', []],
    ['a wrong hello', [Buffer.from('KVF2')]],
    ['a request of HTTP/1.1', [Buffer.from('GET / HTTP/1.1\r\n\r\n')]],
    ['a call', [preface, callOf(path)]],
    ['a call and its cancellation together', [preface, callOf(path), cancel]],
    ['a complete call and its cancellation together', [preface, callOf(path, { isEnded: true }), cancel]],
    ['a call of an unknown method and its cancellation together', [preface, callOf('/a/b'), cancel]],
    ['a call and a GOAWAY together', [preface, callOf(path), goaway]],
  ])('by a caller that has sent %s', async (_, parts) => {
    const { port, server, serverTimers, call } = await startEnds({ tls });
    for (const ALPNProtocols of [['h2'], undefined]) {
      const tcp = connect(port, '127.0.0.1').on('error', () => undefined);
      const secure = { socket: tcp, host: '127.0.0.1', secureContext: materialOf().context, ALPNProtocols };
      const socket: Socket = tls ? connectTls(secure).on('error', () => undefined) : tcp;
      await once(socket, tls ? 'secureConnect' : 'connect');
      socket.write(Buffer.concat(parts));
      await ticking.sleep(20);
      if (socket.writable) tcp.resetAndDestroy();
      await until(
        () => server.table.size === 0,
        () => serverTimers.advance(10_000),
      );
    }
    expect(await call('hello')).toBe('hello');
  });
});
