import { expect, it } from '@jest/globals';

import { TimestampBounds } from '../src/nodes/estimates/timestamp-bounds.js';
import { EndpointPool, type EndpointPoolPorts } from '../src/nodes/pool/endpoint-pool.js';
import type { NodeListener } from '../src/nodes/pool/node-listener.js';
import { createFakeCluster } from './fake-cluster.js';

it.each([
  { operations: 1, callMs: 10, isFar: true },
  { operations: 300, callMs: 10, isFar: false },
  { operations: 300, callMs: 70, isFar: true },
])(
  'after $operations operations at once, calls of $callMs ms make a node far: $isFar',
  async ({ operations, callMs, isFar }) => {
    const cluster = createFakeCluster();
    const listener: Partial<NodeListener> = {
      onClusterLeft: () => undefined,
      onRingInDoubt: () => undefined,
    };
    const ports = { ...cluster.ports, timestamps: new TimestampBounds(), listener } as EndpointPoolPorts;
    const pool = new EndpointPool({ endpoints: ['a:1'], usesMembers: false, zone: undefined }, ports);
    const contact = await cluster.settle(pool.acquire(1_000));
    for (let count = 0; count < operations; count += 1)
      pool.checkUnused(ports.clock.monotonicMs(), { wasSeenLately: () => false });
    for (let count = 0; count < 16; count += 1) {
      cluster.faults.status.push({ slowMs: callMs });
      await cluster.settle(pool.status(contact));
    }
    expect(pool.allowanceMs > 0).toBe(isFar);
  },
);
