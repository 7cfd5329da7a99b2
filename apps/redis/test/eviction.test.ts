import { expect, test } from '@jest/globals';

import { keptValueBytesMin } from '../src/limits.js';
import { createStage, until } from './stage.js';

const stage = createStage({ memoryBytesMax: 16 * 2 ** 20, evictPrefixes: ['redis:1:'] });

test('a database under an --evict-prefix is a cache beside one that keeps its keys, and INFO says so', async () => {
  const scene = await stage.scene({ keyPrefix: 'redis:' });
  const client = await scene.connect();
  const value = 'v'.repeat(100_000);
  await client.pipeline('SET session 1 EX 1000', 'SELECT 1');

  // These values pass the threshold of eviction but not the limit, so no SET depends on how soon eviction begins.
  for (let key = 0; key < 95; key += 1) expect(await client.send('SET', key, value)).toBe('+OK');

  await until(async () => {
    scene.skippedMs += 1000;
    return /allkeys-lru.* evicted_keys:[1-9]/.test(await client.send('INFO'));
  });
  expect(await client.pipeline('SELECT 0', 'GET session', 'CONFIG GET maxmemory-policy')).toEqual([
    '+OK',
    '$1 1',
    '*2 $16 maxmemory-policy $10 noeviction',
  ]);
});

test('reading a kept collection saves it from eviction, and an evicted one is gone despite its copy', async () => {
  const scene = await stage.scene({ keyPrefix: 'redis:' });
  const client = await scene.connect();
  const value = 'v'.repeat(4 * keptValueBytesMin);
  await client.pipeline('SELECT 1', ['SADD', 'read', value], ['SADD', 'unread', value]);
  scene.calls.length = 0;

  for (let key = 0; key < 200; key += 1) {
    await stage.advanceTime(100);
    await client.pipeline(['SET', key, value], 'SCARD read');
  }

  expect(await client.pipeline('SCARD read', 'SCARD unread')).toEqual([':1', ':0']);
  expect(scene.calls.map(({ method }) => method)).not.toContain('getEntry');
});
