import { expect, it } from '@jest/globals';

import { changingConnections } from '../src/bugs/seams.js';
import { drawPlan } from '../src/index.js';
import { connectClient } from '../src/machines/connect-client.js';
import { createSimulatedCluster } from '../src/machines/simulated-cluster.js';
import { violationsOf } from '../src/runner/run-violation.js';
import { startCluster } from '../src/runner/start-and-stop.js';
import { World } from '../src/world/world.js';

const releasingInFlight = {
  name: 'released-in-flight',
  breaks: 'a window releases an operation that is in flight',
  rule: '65',
  checker: 'defect',
  composition: () => ({}),
  // An operation is its own wire message, so a transport can call its methods.
  clientTransport: changingConnections((sound) => ({
    exchange(operations, sink) {
      (operations[0] as { released?(nowMs: number): void }).released?.(0);
      return sound.exchange(operations, sink);
    },
  })),
} as const;

it('a forbidden transition in a client is a violation, even if the application ignores the error', async () => {
  const world = new World();
  const plan = drawPlan(1, { profile: 'tickets', nodes: 3 });
  const cluster = createSimulatedCluster(plan, { world, bug: undefined });
  await world.run(async () => {
    await startCluster(cluster.machines, world);
    const ports = { ...cluster, world, bug: releasingInFlight };
    const client = connectClient({ seed: 1, number: 50 }, ports, { coordinating: false });
    await client.get('key').catch(() => undefined);
  });
  expect(violationsOf(world.defects, [], [])).toMatchObject([
    { checker: 'defect', message: expect.stringContaining('the transition release is not allowed') },
  ]);
});
