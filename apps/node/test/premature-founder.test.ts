/** Nodes start with an empty directory and a list of peers, while the cluster of these peers is down. */
import { afterEach, expect, it } from '@jest/globals';

import type { Node } from '../src/index.js';
import { cluster, emptyCluster, foundAt, grown, keys, put, settled, start } from './changing-cluster.js';

afterEach(() => cluster.stop());

const listOf = (ids: readonly string[]) => ({ peers: ids.map((id) => ({ id, address: `${id}:1` })) });
const startAll = (ids: readonly string[], listed = ids) =>
  Promise.all(ids.map((id) => start(id, listOf(listed))));

async function expectToGiveWay(founders: readonly Node[]): Promise<void> {
  for (const founder of founders) expect(await founder.dismissed()).toMatchObject({ reason: 'refounded' });
}

it('members of a grown cluster that lost their disks become members again', async () => {
  const ids = ['a', 'b', 'c', 'd', 'e'];
  await grown(...ids.slice(1));
  await cluster.stop();
  for (const id of ['d', 'e']) cluster.putDisk(id);
  // The first founds a cluster, and the second joins that one. Both guess a wrong number of partitions.
  const guessing = { ...listOf(ids), partitions: 8 };
  const founders = [await start('d', guessing), await start('e', guessing)];
  await startAll(['a', 'b', 'c'], ids);
  await expectToGiveWay(founders);

  // The directory remembers what the second start is not told.
  await Promise.all([start('d', { ...listOf(ids), acceptDataLoss: true }), start('e', { port: undefined })]);
  await settled(ids, 3);
  expect(await foundAt('d')).toBe(keys.length);
}, 120_000);

it('a newcomer, which no member calls, finds the cluster when it is back', async () => {
  const ids = ['a', 'b', 'c', 'd'];
  emptyCluster();
  for (const node of await startAll(ids.slice(0, 3))) await node.serving();
  await Promise.all(keys.map((key) => put('a', key)));
  await cluster.stop();
  const founder = await start('d', listOf(ids));
  await startAll(ids.slice(0, 3), ids);
  await expectToGiveWay([founder]);

  await start('d', listOf(ids));
  await settled(ids, 3);
}, 120_000);

it('a founder with data keeps it, even if it has forgotten that it ever served', async () => {
  const ids = ['a', 'b', 'c'];
  await grown('b', 'c');
  await cluster.stop();
  const disks = ids.map((id) => cluster.copyDisk(id));
  for (const id of ids) cluster.putDisk(id);
  for (const node of await startAll(ids)) await node.serving();
  await Promise.all(
    keys.map((key) =>
      cluster.node('c').coordinator.put({ key, value: key, consistency: 'all', wantPrevious: false }),
    ),
  );
  await cluster.stop();
  await cluster.disk('c').remove('data/members.json');
  const founder = await start('c');
  for (const [index, id] of ['a', 'b'].entries()) cluster.putDisk(id, disks[index]);
  await startAll(['a', 'b'], ids);

  expect(await founder.dismissed()).toMatchObject({ reason: 'stray' });
}, 120_000);
