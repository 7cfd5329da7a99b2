import { describe, expect, it } from '@jest/globals';

import { drawPlan, simulate, simulateDrawn, type Surroundings } from '../src/index.js';

async function settingsOf({ client, nodes }: Surroundings) {
  const kv = client();
  const { replicationFactor, partitions } = await kv.describe();
  const { durability } = await kv.status(nodes[0]!.endpoint);
  return { replicationFactor, partitions: partitions.length, durability };
}

describe('the settings of simulated nodes', () => {
  const unusualSeed = Array.from({ length: 1_000 }, (_, index) => index + 1).find((seed) => {
    const { replicationFactor, durability } = drawPlan(seed, { nodes: 5 }).cluster;
    return replicationFactor === 5 && durability === 'os';
  })!;
  const options = { nodes: 5, seed: unusualSeed, scenario: settingsOf };

  it('are the defaults of production, whatever the seed draws', async () => {
    const { result } = await simulate(options);
    expect(result).toEqual({ replicationFactor: 3, partitions: 1_024, durability: 'always' });
  });

  it('can be chosen', async () => {
    const settings = { replicationFactor: 4, partitions: 32, durability: 'interval' } as const;
    expect((await simulate({ ...options, ...settings })).result).toEqual(settings);
  });

  it('are named in the error if the nodes refuse them', async () => {
    await expect(simulate({ ...options, partitions: 1_000 })).rejects.toThrow(/did not start: .*partitions/);
  });

  it('are drawn from the seed by simulateDrawn', async () => {
    const { result } = await simulateDrawn(options);
    expect(result).toEqual({ replicationFactor: 5, partitions: 16, durability: 'os' });
  });
});
