import { expect, it } from '@jest/globals';

import { createStage } from '../test/stage.js';

const stage = createStage();

it('a node that is stopped ends by itself, on every system', async () => {
  const cluster = await stage.cluster({ nodes: 1 });
  const { exit } = cluster.nodes[0]!;
  await cluster.stop();
  expect(await exit).toMatchObject({ exitCode: 0, signal: null });
});
