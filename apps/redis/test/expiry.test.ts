import { expect, test } from '@jest/globals';

import { expiryMsMax } from '../src/limits.js';
import { createStage } from './stage.js';

const stage = createStage();

test('a date reaches the client as a date, which no wait can move', async () => {
  const scene = await stage.scene();
  const date = stage.nowMs() + 600_000;

  await (
    await scene.connect()
  ).pipeline(`SET a 1 PXAT ${date}`, `SET b 1 NX PXAT ${date}`, `PEXPIREAT b ${date + 1000}`);

  const puts = scene.calls.filter(({ method }) => method === 'put');
  expect(puts.map(({ options }) => options['expiresAtMs'])).toEqual([date, date, date + 1000]);
});

test.each([
  ['SET k 1 EX 9999999999', expiryMsMax],
  ['SET k 1 EXAT 253402300799', expiryMsMax],
  [`PEXPIRE k ${Number.MAX_SAFE_INTEGER}`, expiryMsMax],
  ['GETEX k PXAT 9223372036854775807', expiryMsMax],
  ['PEXPIREAT k DATE', expiryMsMax - 1e9],
])('a very late expiry %# is taken, and cut to the limit', async (words, ttlMs) => {
  const command = words.replace('DATE', String(stage.nowMs() + ttlMs));
  const replies = await (await (await stage.scene()).connect()).pipeline('SET k 1', command, 'PTTL k');

  expect(Number(replies[2]!.slice(1)) / ttlMs).toBeCloseTo(1, 6);
});

test.each([3_600_000, -3_600_000])(
  "a time to live stays when the gateway's clock jumps by %d ms",
  async (aheadMs) => {
    const scene = await stage.scene();
    const redis = await scene.connect();
    await redis.pipeline('SET k 1 EX 600', 'TTL k');
    scene.aheadMs = aheadMs;

    const script = "return redis.call('ttl', 'k')";
    for (const words of [
      ['TTL', 'k'],
      ['EVAL', script, 0],
      ['EVAL', script, 2, 'k', 'other'],
    ])
      expect(Number((await redis.send(...words)).slice(1))).toBeCloseTo(600, -2);
    expect(await redis.pipeline('EXPIRE k 300 GT', 'EXPIRE k 900 LT')).toEqual([':0', ':0']);
  },
);
