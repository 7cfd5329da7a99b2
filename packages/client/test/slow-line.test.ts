import { describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';
import type { GetRequest, PutRequest } from '@kv/proto';

import type { KvClientOptions } from '../src/index.js';
import { members, routed } from './routed-client.js';

const mebibyte = 2 ** 20;
const tooLate = new KvError('timeout', 'too late', { outcome: 'not-applied' });

/**
 * The first node that is asked sends a message over `tookMs`, in parts that are 10 ms apart, and falls silent
 * after `silentAfterMs`.
 */
async function download(
  {
    valueBytes = mebibyte,
    messageBytes = valueBytes,
    tookMs = 1_000,
    silentAfterMs = Infinity,
  }: Partial<Record<string, number>>,
  options: KvClientOptions = {},
) {
  const { cluster, client } = await routed(options);
  for (let count = 0; count < 100; count += 1) await cluster.settle(client.get('k'));
  cluster.stored.set('large', Buffer.alloc(valueBytes));
  const [from, beganAtMs] = [cluster.calls.length, cluster.nowMs()];
  const method = options.coordinating === false ? 'get' : 'replicaRead';
  cluster.faults[method].push(silentAfterMs < tookMs ? 'hang' : { slowMs: tookMs });
  for (let ms = 1; ms < Math.min(tookMs, silentAfterMs); ms += 10) {
    const arrivedBytes = Math.ceil((messageBytes * ms) / tookMs);
    cluster.timers.after(ms, () =>
      cluster.node(cluster.calls[from]!.endpoint).sendPart(messageBytes, arrivedBytes),
    );
  }
  expect(await cluster.settle(client.get('large'))).toHaveLength(valueBytes);
  const reads = cluster.calls.slice(from).filter(({ method }) => method !== 'status');
  const copies = reads.filter(({ request }) => !(request as GetRequest).omitValue).length;
  return { copies, waitedMs: cluster.nowMs() - beganAtMs };
}

describe.each([
  ['two owners', {}],
  ['a coordinator, with hedges', { coordinating: false }],
])('a get from %s (rule *Slow lines*)', (_, options) => {
  it.each([1_000, 4_000])('fetches a value only once if its download takes %i ms', async (tookMs) => {
    expect(await download({ tookMs }, options)).toEqual({ copies: 1, waitedMs: tookMs });
  });

  it('goes to another node if the value would arrive after the deadline', async () => {
    const { copies, waitedMs } = await download({ tookMs: 6_000 }, options);
    expect(copies).toBe(2);
    expect(waitedMs).toBeLessThan(500);
  });

  it('goes to another node within 100 ms if its node freezes in the middle of 1 MiB', async () => {
    const { waitedMs } = await download({ silentAfterMs: 300 }, options);
    expect(waitedMs).toBeGreaterThan(300);
    expect(waitedMs).toBeLessThan(400);
  });

  it('waits less than 200 ms for the first part of 8 MiB', async () => {
    const { waitedMs } = await download({ valueBytes: 8 * mebibyte, silentAfterMs: 0 }, options);
    expect(waitedMs).toBeLessThan(200);
  });

  it('does not wait for a small value behind a large one', async () => {
    const { waitedMs } = await download({ valueBytes: 100, messageBytes: mebibyte }, options);
    expect(waitedMs).toBeLessThanOrEqual('coordinating' in options ? 10 : 50);
  });
});

describe('the bound of a put that is sent again (rule *Bounds*)', () => {
  /** Each attempt is answered with the next of these errors after `tookMs`. */
  async function upload(valueBytes: number, tookMs: number, errors: KvError[]) {
    const { cluster, client } = await routed({
      consistency: 'quorum',
      coordinating: false,
      timeoutMs: 20_000,
    });
    cluster.faults.put.push(...errors.map((fail) => ({ fail, afterMs: tookMs })));
    const result = await cluster.settle(
      client.put('k', 'v'.repeat(valueBytes)).catch((error: unknown) => error),
    );
    const puts = cluster.calls.filter(({ method }) => method === 'put');
    const windowsMs = puts.map(({ request, serverTime }) =>
      Math.round(((request as PutRequest).stampNotAfter - serverTime) / 4_096),
    );
    return { result, windowsMs };
  }

  const refusal = new KvError('overloaded', 'busy', { outcome: 'not-applied', retryAfterMs: 50 });

  it.each([
    ['grows by the time of a transfer that came too late', 700_000, 560, [tooLate], [400, 960]],
    ['grows to no more than 3.2 s', mebibyte, 3_000, [tooLate], [400, 3_200]],
    ['stays if the value is too small to explain the delay', 100, 560, [tooLate], [400, 400]],
    [
      'stays after a timeout with an unknown outcome',
      700_000,
      560,
      [new KvError('timeout', 'silent')],
      [400, 400],
    ],
    ['stays while nodes refuse work', 700_000, 560, [refusal, tooLate], [400, 400, 400]],
  ])('%s', async (_, valueBytes, tookMs, errors, expected) => {
    expect((await upload(valueBytes, tookMs, errors)).windowsMs).toEqual(expected);
  });

  it('cannot suffice if the bandwidth is very low, which the error says', async () => {
    const { result } = await upload(mebibyte, 4_000, Array<KvError>(10).fill(tooLate));
    expect(result).toMatchObject({
      code: 'timeout',
      message: expect.stringMatching(/the bandwidth to the nodes is low: \d+ bytes took 4000 ms/),
    });
  });
});

it.each([
  ['are all sent if they wait for a slow disk', 0, false],
  ['stay in their windows while they wait for a slow line', 1_000, true],
])('late puts of 20 kB %s', async (_, uploadMs, areHeld) => {
  const { cluster, client } = await routed({ coordinating: false });
  for (const member of members) cluster.node(member).uploadMs = uploadMs;
  await cluster.timers.advanceAsync(10);
  // A ticket that took no time would confirm the arrival of the puts that leave at the same instant.
  cluster.faults.ticket.push(...Array.from({ length: 100 }, () => ({ slowMs: 1 })));
  cluster.faults.put.push(...Array.from({ length: 100 }, () => ({ slowMs: 1_000 })));
  const puts = Array.from({ length: 100 }, (_, index) => client.put(`k${index}`, 'v'.repeat(20_000)));
  await cluster.timers.advanceAsync(900);
  const sent = members.map(
    (member) =>
      cluster.calls.filter(({ endpoint, method }) => endpoint === member && method === 'put').length,
  );
  if (areHeld) expect(Math.max(...sent)).toBe(13);
  else expect(cluster.writesTogetherMax).toBe(100);
  await cluster.settle(Promise.allSettled(puts));
});
