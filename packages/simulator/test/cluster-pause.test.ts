import { expect, it } from '@jest/globals';
import { KvClient } from '@kv/client';

import { playSituation } from '../src/comparison/play-situation.js';
import { drawSituation, type Situation } from '../src/comparison/situation.js';
import { clusterPause } from '../src/scenes/delay-conditions.js';
import { loadGateway } from '../src/scenes/load-gateway.adapter.js';
import { layouts } from '../src/scenes/scenes.js';

it('does not take a pause of all nodes for a slow line between continents (rule *Slow lines*)', async () => {
  const situation: Situation = {
    ...drawSituation(1),
    layout: { ...layouts.regions, roundTripsMs: { home: { other: 130, near: 130 }, other: { near: 130 } } },
    syncMs: 2,
    hasZone: true,
    valueBytes: 10_000,
    rates: [{ call: 'conditional-put', perSecond: 30 }],
    hasSmallCalls: false,
    sharedKeys: undefined,
    condition: clusterPause(3_000),
  };
  const { rows } = await playSituation(situation, {
    timing: 0,
    Client: KvClient,
    startGateway: await loadGateway(),
  });
  const after = rows.find(({ phase }) => phase === 'after')!;
  expect(after.failed).toBe(0);
  // A conditional put takes three round trips of virtual time.
  expect(after.meanMs).toBeLessThan(4 * 130);
});
