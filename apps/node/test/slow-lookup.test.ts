import dns from 'node:dns';

import { afterEach, expect, it, jest } from '@jest/globals';
import { ticking } from '@kv/testing';

import { connectTimeoutMs } from '../src/limits.js';
import { peerOf, startGrpcNode } from './grpc-node.js';

const undo: (() => unknown)[] = [];
afterEach(async () => {
  for (const act of undo.splice(0).reverse()) await act();
});

it('joins a cluster by a name whose lookup takes longer than a call waits for a connection', async () => {
  const { lookup } = dns;
  const slow = (host: string, options: dns.LookupOptions, done: () => void): void => {
    const delayMs = host === 'kv.test' ? 1.5 * connectTimeoutMs : 0;
    ticking.timers.after(delayMs, () => lookup('127.0.0.1', options, done));
  };
  const spy = jest.spyOn(dns, 'lookup').mockImplementation(slow as typeof lookup);
  undo.push(() => spy.mockRestore());
  const { node: first } = await startGrpcNode({ id: 'a' });
  undo.push(() => first.stop());
  const { node: second } = await startGrpcNode({
    id: 'b',
    join: first.address.replace('127.0.0.1', 'kv.test'),
  });
  undo.push(() => second.stop());

  const peer = peerOf(first);
  undo.push(() => peer.close());
  const { members } = await peer.describe({}, { timeoutMs: 5_000 });
  expect(members.map(({ id }) => id)).toEqual(['a', 'b']);
}, 60_000);
