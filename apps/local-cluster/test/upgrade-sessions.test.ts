import { promisify } from 'node:util';

import { beforeAll, describe, expect, it, jest } from '@jest/globals';
import type { KvClient } from '@kv/client';
import { KvFastifySessionStore } from '@kv/session/fastify';

import { createLocalNode } from '../src/index.js';
import { commitIncrements, depositByIncrements } from './depositing.js';
import { isInHistory, lastRelease, loadReleased } from './released.js';
import { startReleasedCluster, untilServing } from './rolling-upgrade.js';
import { createStage } from './stage.js';

// The first run builds the release.
jest.setTimeout(600_000);

(isInHistory(lastRelease) ? describe : describe.skip)(
  'beside one node of the last release (needs the git history)',
  () => {
    const stage = createStage();
    /** One client for each node. Each key thus meets the old node as the receiver, and some as their primary. */
    let clients: KvClient[];

    beforeAll(async () => {
      const { nodes, flags, todaysClient } = await startReleasedCluster(
        stage,
        await loadReleased(lastRelease),
      );
      // On three nodes, the first one is the primary of all keys.
      for (const before of nodes.slice(1)) {
        await before.stop();
        const after = createLocalNode({ ...before, arguments: flags });
        stage.atEnd(() => after.kill());
        after.start();
        await untilServing(todaysClient, after);
      }
      clients = nodes.map(({ address }) => stage.client([address], { routing: false }));
    });

    it('a put with ifPresent replaces a value and creates no key, through each node', async () => {
      for (const [index, client] of clients.entries()) {
        const [present, absent] = [`present/${index}`, `absent/${index}`];
        await client.put(present, 'old');
        expect(await client.put(present, 'new', { ifPresent: true })).toMatchObject({ applied: true });
        expect(await client.put(absent, 'new', { ifPresent: true })).toMatchObject({ applied: false });
        expect(await client.getMany([present, absent])).toEqual(['new', undefined]);
      }
    });

    it('increments, holds and atomic reads work through each node', async () => {
      for (const [index, client] of clients.entries()) await commitIncrements(client, `increments/${index}`);
      await depositByIncrements(clients, 'deposits');
    });

    it('sessions are saved through each node, and stay gone after a logout', async () => {
      for (const [index, client] of clients.entries()) {
        const store = new KvFastifySessionStore(client);
        const id = `user ${index}`;
        const session = { cookie: {}, visits: 1 };
        const save = () => promisify(store.compareAndSet.bind(store))(id, id, session);
        await promisify(store.set.bind(store))(id, { cookie: {} });
        await save();
        expect(await client.get(`session:${id}`)).toBe(JSON.stringify(session));
        await client.delete(`session:${id}`);
        await expect(save()).rejects.toMatchObject({ code: 'ENOENT' });
      }
    });
  },
);
