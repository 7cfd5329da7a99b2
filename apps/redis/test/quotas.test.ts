import { expect, test } from '@jest/globals';

import { createStage } from './stage.js';

const stage = createStage({ quotas: { 'redis:1:': 1_000 } });

test('a database at its quota answers OOM to commands that add data, and goes on with the others', async () => {
  const client = await (await stage.scene({ keyPrefix: 'redis:' })).connect();
  // Each node judges by its own copies, so all of them must have the value.
  await stage.kv().put('redis:1:large', 'v'.repeat(1_000), { consistency: 'all' });
  await client.pipeline('SELECT 1');
  for (const command of ['SET new 1', 'INCR new', 'HSET new field 1', 'MSET new 1 newer 2'])
    expect(await client.pipeline(command)).toEqual([expect.stringMatching(/^-OOM .*quota.*redis:1:/)]);
  expect(await client.pipeline('EXPIRE large 100', 'STRLEN large', 'SELECT 0', 'SET new 1')).toEqual([
    ':1',
    ':1000',
    '+OK',
    '+OK',
  ]);
});
