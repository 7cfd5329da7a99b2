import { expect, it } from '@jest/globals';
import { valueBytesMax } from '@kv/client';
import { KvKeyv } from '@kv/keyv';
import { testCluster } from '@kv/simulator';

it('a test cluster keeps the largest value of a cache, and refuses a larger one', async () => {
  const cluster = await testCluster({ nodes: 1 });
  const cache = new KvKeyv(cluster.client());
  const value = 'v'.repeat(valueBytesMax);

  await cache.set('page', value);
  await expect(cache.set('page', `${value}v`)).rejects.toMatchObject({ code: 'invalid-argument' });

  expect((await cache.get('page')) === value).toBe(true);
  await cluster.stop();
});
