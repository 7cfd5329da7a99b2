import { once } from 'node:events';
import { createServer, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';

import { afterEach, describe, expect, it } from '@jest/globals';
import { ticking } from '@kv/testing';

import { CallStream, type StreamCall } from './call-stream.adapter.js';
import { Connection } from './connection.adapter.js';

const undo: (() => void)[] = [];
afterEach(() => {
  for (const act of undo.splice(0).reverse()) act();
});

const limits = {
  windowBytes: 1_000_000,
  softTimeoutMs: 5_000,
  attemptMs: 10_000,
  keepAliveMs: 5_000,
  keepAliveTimeoutMs: 5_000,
};

const options = {
  path: '/a.Service/Method',
  messageBytesMax: 1_000_000,
  ids: 4,
  unsentBytesMax: 10_000,
  connectTimeoutMs: 5_000,
  pauses: { firstMs: 10, lastMs: 20 },
};

/** A peer that echoes, timers that count, and calls that end as their answer or the outcome of their failure. */
async function open(onStream = (stream: ServerHttp2Stream) => void stream.pipe(stream)) {
  const server = createServer();
  const streams: ServerHttp2Stream[] = [];
  server.on('stream', (stream: ServerHttp2Stream) => {
    stream.on('error', () => undefined).respond({ ':status': 200, 'content-type': 'application/grpc' });
    streams.push(stream);
    onStream(stream);
  });
  server.on('session', (session) => undo.push(() => session.destroy()));
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  undo.push(() => server.close());
  const waiting = new Set<() => void>();
  const timers = {
    after(delayMs: number, callback: () => void) {
      const cancel = ticking.timers.after(delayMs, () => {
        waiting.delete(cancel);
        callback();
      });
      waiting.add(cancel);
      return () => {
        cancel();
        waiting.delete(cancel);
      };
    },
  };
  const endpoint = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const connection = new Connection(endpoint, limits, { timers });
  undo.push(() => connection.close());
  const calls = new CallStream<Call>(connection, options, { clock, timers }, (message) => {
    const call = calls.get(message.readUInt32BE(0));
    if (call === undefined) return;
    calls.forget(call);
    call.end(message.toString('latin1', 4));
  });
  const call = (text: string, timeoutMs = 5_000) =>
    new Promise<string>((end) => {
      const made = { ...noCall, text, end, deadlineAtMs: clock.monotonicMs() + timeoutMs };
      calls.add(made);
      calls.send(made);
    });
  return { call, calls, connection, streams, waiting };
}

const { clock } = ticking;

interface Call extends StreamCall {
  readonly text: string;
  readonly end: (result: string) => void;
}

const noCall = {
  id: 0,
  stream: undefined,
  leave(this: Call) {
    const frame = Buffer.alloc(9 + this.text.length);
    frame.writeUInt32BE(4 + this.text.length, 1);
    frame.writeUInt32BE(this.id, 5);
    frame.write(this.text, 9, 'latin1');
    return frame;
  },
  fail(this: Call, { outcome }: { outcome?: string | undefined }) {
    this.end(outcome ?? 'none');
  },
};

describe('calls over one stream', () => {
  it('get their own answers, though ids come again', async () => {
    const { call, streams } = await open();
    for (let round = 0; round < 5; round += 1) {
      expect(await Promise.all(['a', 'b', 'c'].map((text) => call(text)))).toEqual(['a', 'b', 'c']);
    }
    expect(streams).toHaveLength(1);
  });

  it('say whether they had left when they are given up', async () => {
    const { call, calls, streams } = await open(() => undefined);
    const large = call('x'.repeat(500_000));
    while (streams.length === 0) await ticking.sleep(1);
    streams[0]!.pause();
    const behind = call('behind it', 30);
    expect(await behind).toBe('not-applied');
    streams[0]!.close();
    expect(await large).toBe('unknown');
    expect(calls.get(1)).toBeUndefined();
  });

  it('leave no timer behind when their connection ends', async () => {
    const { call, connection, calls, waiting } = await open();
    expect(await call('a', 60_000)).toBe('a');
    connection.close();
    calls.close();
    expect(await call('b')).toBe('not-applied');
    await ticking.sleep(20);
    expect(waiting.size).toBe(0);
  });
});
