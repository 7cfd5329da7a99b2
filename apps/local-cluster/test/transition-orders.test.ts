import { it, jest } from '@jest/globals';
import type { KvClientOptions } from '@kv/client';
import type { NodeOptions } from '@kv/node';

import { findFreePorts } from '../src/ports.js';
import { eventually } from './eventually.js';
import { startInProcess } from './node-in-process.js';
import { createStage, isLight } from './stage.js';
import { trialSecurity } from './trial-security.js';

jest.setTimeout(120_000);

const stage = createStage();
const { path, nodeTls, tls, token } = await trialSecurity(stage);

const settings = {
  users: { usersFile: path('users.yaml') },
  secret: { clusterSecretFile: path('cluster.secret') },
  TLS: nodeTls,
  'mutual TLS': { tlsClientAuth: true },
};
type Guard = keyof typeof settings;

const nodeOptions = (guards: readonly Guard[]): Partial<NodeOptions> =>
  guards.reduce((all, guard) => ({ ...all, ...settings[guard] }), {});

const clientOptions = (guards: readonly Guard[]): KvClientOptions => ({
  token: guards.includes('users') ? token : undefined,
  tls: guards.includes('mutual TLS') ? tls : guards.includes('TLS') && { caFile: tls.caFile },
});

const all = Object.keys(settings) as Guard[];
const states = all
  .reduce<Guard[][]>((sets, guard) => sets.flatMap((set) => [set, [...set, guard]]), [[]])
  .filter((set) => set.includes('TLS') || !set.includes('mutual TLS'));

/** Every order is made of these steps, each of which turns on one guard. `transition.test.ts` turns on all at once. */
const steps = states.flatMap((before) =>
  states
    .filter((after) => after.length === before.length + 1 && before.every((guard) => after.includes(guard)))
    .map((after) => ({ before, after })),
);

const firstAndLastSteps = steps.filter(
  ({ before, after }) => before.length === 0 || after.length === all.length,
);

/** Members that have users alone cannot prove themselves, so they stay in transition until they get a secret or TLS. */
const lasting = (guards: readonly Guard[]): Partial<NodeOptions> => ({
  ...nodeOptions(guards),
  transition: guards.join() === 'users',
});

// Two members show every pair of settings that meet, and a write to all fails unless both accept each other.
it.each(isLight ? firstAndLastSteps : steps)(
  'members and clients are served all the way from $before to $after',
  async ({ before, after }) => {
    const port = await findFreePorts(2);
    const peers = ['a', 'b'].map((id, index) => ({ id, address: `127.0.0.1:${port + index}` }));
    const directories = await Promise.all(peers.map(() => stage.directory()));
    const start = (index: number, options: Partial<NodeOptions>) =>
      startInProcess(stage, {
        ...{ id: peers[index]!.id, peers, dataDirectory: directories[index]!, durability: 'os' },
        ...options,
      });
    const nodes = [await start(0, lasting(before)), await start(1, lasting(before))];

    async function expectService(guards: readonly Guard[]): Promise<void> {
      await eventually('both serve', () => nodes.every((node) => node.isServing()), 30_000);
      for (const { address } of nodes) {
        const client = stage.client([address], clientOptions(guards));
        await client.put('k', address, { consistency: 'all' });
        await client.close();
      }
    }
    async function restartAll(options: Partial<NodeOptions>, clients: readonly Guard[]): Promise<void> {
      for (const index of [0, 1]) {
        await nodes[index]!.stop();
        nodes[index] = await start(index, options);
        await expectService(clients);
      }
    }

    await expectService(before);
    await restartAll({ ...nodeOptions(after), transition: true }, before);
    await restartAll(lasting(after), after);
    await Promise.all(nodes.map((node) => node.stop()));
  },
);
