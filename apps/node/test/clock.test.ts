import { expect, it } from '@jest/globals';

import { createNode } from '../src/index.js';
import { channelTo, clientsOf } from './grpc-node.js';
import { tickingPorts } from './ticking-ports.js';

it('does not say that it serves while its clock is wrong', async () => {
  const ports = tickingPorts();
  let aheadMs = 0;
  const clock = {
    nowMs: () => ports.clock.nowMs() + aheadMs,
    monotonicMs: () => ports.clock.monotonicMs(),
  };
  const node = await createNode({ dataDirectory: 'data', partitions: 16, port: 0 }, { ...ports, clock });
  await node.serving();
  const channel = channelTo(node);
  const { cluster } = clientsOf(channel);
  try {
    expect(await cluster.status({})).toMatchObject({ serving: true });
    aheadMs = 900_000;
    expect(await cluster.status({})).toMatchObject({ serving: false });
    aheadMs = 0;
    expect(await cluster.status({})).toMatchObject({ serving: true });
  } finally {
    channel.close();
    await node.stop({ drainMs: 0 });
  }
});

it('refuses to read only those keys that have expired by a clock that it doubts', async () => {
  const ports = tickingPorts();
  let aheadMs = 0;
  const clock = { ...ports.clock, nowMs: () => ports.clock.nowMs() + aheadMs };
  const node = await createNode({ dataDirectory: 'data', partitions: 16, port: 0 }, { ...ports, clock });
  await node.serving();
  const channel = channelTo(node);
  const { kv } = clientsOf(channel);
  const [short, long] = [Buffer.from('short'), Buffer.from('long')];
  try {
    await kv.put({ key: short, ttlMs: 600_000 });
    await kv.put({ key: long, ttlMs: 3_600_000 });
    aheadMs = 900_000;
    await expect(kv.get({ key: short })).rejects.toThrow('a clock has just jumped');
    expect(await kv.get({ key: long })).toMatchObject({ found: true });
    aheadMs = 0;
    expect(await kv.get({ key: short })).toMatchObject({ found: true });
  } finally {
    channel.close();
    await node.stop({ drainMs: 0 });
  }
});
