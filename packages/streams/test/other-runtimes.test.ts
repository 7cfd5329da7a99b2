import { expect, it } from '@jest/globals';

import { serverNameOf } from '../src/dial.adapter.js';
import { directReads } from '../src/direct-reads.adapter.js';

it('reads from the buffer that the runtime passes, which under Bun is not the one that it was given', () => {
  const chunks: string[] = [];
  directReads((chunk) => chunks.push(String(chunk))).callback(5, Buffer.from('..hello..').subarray(2));
  expect(chunks).toEqual(['hello']);
});

it('gives an IP address no server name, since Deno refuses an empty one', () => {
  expect(['127.0.0.1', '::1', 'kv.example.'].map(serverNameOf)).toEqual([undefined, undefined, 'kv.example']);
});
