import { setTimeout as sleep } from 'node:timers/promises';

import { expect, it, jest } from '@jest/globals';

import { createLocalNode } from '../src/node-process.js';
import { eventually } from './eventually.js';
import { createStage } from './stage.js';
import { trialSecurity } from './trial-security.js';

jest.setTimeout(300_000);

const stage = createStage();

it('a running cluster is secured node by node, and no operation fails', async () => {
  const [{ nodes: first, endpoints }, { path, tls, token }] = await Promise.all([
    stage.cluster(),
    trialSecurity(stage),
  ]);
  const nodes = [...first];
  const [plain, secured] = [stage.client(endpoints), stage.client(endpoints, { tls, token })];
  const files = {
    'tls-cert': 'node.crt',
    'tls-key': 'node.key',
    'tls-ca': 'ca.crt',
    users: 'users.yaml',
    'cluster-secret': 'cluster.secret',
  };
  const flags = [
    '--tls-client-auth',
    ...Object.entries(files).map(([flag, name]) => `--${flag}=${path(name)}`),
  ];

  async function restartAll(client: typeof plain, words: readonly string[]): Promise<void> {
    const load = { isOver: false };
    const work = async (): Promise<void> => {
      for (let round = 0; !load.isOver; round += 1) {
        await client.put('k', String(round));
        expect(await client.get('k')).toBe(String(round));
        await sleep(10);
      }
    };
    const restart = async (): Promise<void> => {
      for (const [index, old] of nodes.entries()) {
        await old.stop();
        const node = createLocalNode({ ...old, arguments: words });
        nodes[index] = node;
        stage.atEnd(() => node.kill());
        node.start();
        const own = stage.client([node.address], { tls, token });
        await own.ready();
        await own.put('reaches all', node.id, { consistency: 'all' });
      }
    };
    await Promise.all([work(), restart().finally(() => (load.isOver = true))]);
  }
  const isNeeded = async (): Promise<boolean> => {
    const allVitals = await Promise.all(
      endpoints.map((endpoint) => secured.vitals(endpoint).catch(() => undefined)),
    );
    return allVitals.some((vitals) => vitals?.security?.unprovenCalls !== 0);
  };

  await restartAll(plain, [...flags, '--transition']);
  expect(await isNeeded()).toBe(true);
  await plain.close();
  await eventually('nobody needs the transition', async () => !(await isNeeded()));
  await restartAll(secured, flags);

  await expect(stage.client(endpoints, { tls }).get('k')).rejects.toMatchObject({ code: 'unauthenticated' });
  await expect(stage.client(endpoints, { token }).status(endpoints[0]!)).rejects.toMatchObject({
    code: 'unavailable',
  });
});
