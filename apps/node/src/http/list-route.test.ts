import { text } from 'node:stream/consumers';

import { expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';
import { RangeResponse } from '@kv/proto';
import { createRecordingLogger } from '@kv/testing';

import type { HttpRequest } from './http.js';
import { listRoute } from './list-route.js';

it('lists beside an older release, and says why the list is not live', async () => {
  const message = 'an older release runs on node3';
  const kv = {
    range: () => Promise.resolve(RangeResponse.create({ entries: [{ key: Buffer.from('a') }] })),
    watch: () => {
      throw new KvError('unimplemented', message);
    },
  };
  const { body } = await listRoute(kv, createRecordingLogger()).answer(
    { body: () => Promise.resolve(Buffer.from('{"prefix":""}')) } as HttpRequest,
    { signal: new AbortController().signal, metadata: new Map() },
  );
  const lines = (await text(body as AsyncIterable<string>)).trim().split('\n');
  expect(lines.map((line) => JSON.parse(line) as unknown)).toMatchObject([
    { type: 'page', rows: [{ key: 'a' }] },
    { type: 'stale', code: 'unimplemented', message },
  ]);
});
