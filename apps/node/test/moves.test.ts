import { afterEach, describe, expect, it } from '@jest/globals';

import {
  change,
  changeOnceReady,
  cluster,
  foundAt,
  grown,
  keys,
  put,
  settled,
  start,
} from './changing-cluster.js';
import { createInMemoryCluster, until } from './in-memory-cluster.js';

afterEach(() => cluster.stop());

const at = (host: string) => ({ host, advertise: `${host}:1` });
const addressesAt = (id: string) =>
  cluster
    .node(id)
    .members()
    .map(({ address }) => address)
    .sort()
    .join();

describe('a member that is started with a new --advertise', () => {
  it('is reached there, also while it is needed for every quorum', async () => {
    await grown('b', 'c');
    await cluster.node('c').stop();
    await cluster.node('b').stop();
    await (await start('b', at('x'))).serving();
    await put('a', keys[0]!);
    await (await start('c')).serving();
    await until(() => addressesAt('c') === 'a:1,c:1,x:1');
    await cluster.node('a').stop();
    expect(await foundAt('c')).toBe(100);
  });

  it('stays there after restarts without the flag, and after changes of the members', async () => {
    await grown('b', 'c');
    await cluster.node('b').stop();
    await (await start('b', at('x'))).serving();
    await start('d', { join: 'a:1' });
    await settled(['a', 'b', 'c', 'd'], 3);
    await cluster.stop();
    await Promise.all([start('a'), start('b', { host: 'x' }), start('c'), start('d')]);
    await changeOnceReady('d', { remove: ['a'] });
    await settled(['b', 'c', 'd'], 3);
    expect(addressesAt('d')).toBe('c:1,d:1,x:1');
  });

  it('may have lost its disk as well', async () => {
    await grown('b', 'c');
    await cluster.node('b').stop();
    cluster.putDisk('b');
    await start('b', { ...at('x'), join: 'a:1' });
    await settled(['a', 'b', 'c'], 3);
    expect(addressesAt('a')).toBe('a:1,c:1,x:1');
  });

  it('lets a founder that loses its disk afterwards start again and again with its usual flags', async () => {
    const founded = createInMemoryCluster(3);
    try {
      const founders = await Promise.all(['a', 'b', 'c'].map((id) => founded.start(id)));
      await Promise.all(founders.map((node) => node.serving()));
      await founded.node('b').stop();
      await (await founded.start('b', at('x'))).serving();
      await founded.node('c').stop();
      founded.putDisk('c');
      await (await founded.start('c')).stop();
      await expect(founded.start('c')).resolves.toMatchObject({ clusterId: founders[0]!.clusterId });
    } finally {
      await founded.stop();
    }
  });

  it("is refused another member's address", async () => {
    await grown('b', 'c');
    await cluster.node('b').stop();
    await expect(start('b', { advertise: 'c:1' })).rejects.toThrow('would both be at c:1');
  });
});

describe('a second process for a member that still answers', () => {
  async function copyOfB() {
    await grown('b', 'c');
    await cluster.node('b').stop();
    cluster.putDisk('e', cluster.copyDisk('b'));
    await (await start('b')).serving();
  }

  it('does not start', async () => {
    await copyOfB();
    await expect(start('e', { id: 'b', ...at('e') })).rejects.toThrow('b still answers at b:1');
  });

  it.each([
    ['it does not reach the first', { advertise: 'e:1' }],
    ['it claims the address of the first', { advertise: 'b:1' }],
  ])('is stopped by the peers if %s', async (_, options) => {
    await copyOfB();
    cluster.network.cutOff('e:1');
    const second = await start('e', { id: 'b', ...options });
    cluster.network.heal('e:1');
    expect(await second.dismissed()).toMatchObject({
      reason: 'duplicate',
      message: expect.stringContaining('b:1'),
    });
    expect(second.isServing()).toBe(false);
    await cluster.node('c').stop();
    expect([addressesAt('a'), await foundAt('b')]).toEqual(['a:1,b:1,c:1', 100]);
  });
});

describe('a copy of all directories', () => {
  const peers = ['a', 'b', 'c'].map((id) => ({ id, address: `${id}:2` }));
  const moved = (id: string) => ({ peers, port: 2, advertise: `${id}:2` });

  /** Grows and stops a cluster, and puts servers at its old addresses that record every call. */
  async function copied() {
    await grown('b', 'c');
    await cluster.stop();
    const called: string[] = [];
    for (const host of ['a', 'b', 'c']) {
      const service = new Proxy({}, { get: () => () => Promise.reject(new Error(`${called.push(host)}`)) });
      await cluster.network
        .transport(host)
        .listen({ host, port: 1 }, { replica: service, cluster: service } as never);
    }
    return called;
  }

  it('comes up at new addresses, and never calls the old ones', async () => {
    const called = await copied();
    await Promise.all(['a', 'b', 'c'].map((id) => start(id, moved(id))));
    await settled(['a', 'b', 'c'], 3);
    await cluster.stop();
    await Promise.all(['a', 'b', 'c'].map((id) => start(id, { port: 2 })));
    await settled(['a', 'b', 'c'], 3);
    expect([await foundAt('b'), called]).toEqual([100, []]);
  });

  it('may be a single directory, which is then recovered', async () => {
    const called = await copied();
    await start('c', moved('c'));
    await change('c', { recover: true, remove: ['a', 'b'] });
    await settled(['c'], 1);
    expect([await foundAt('c'), called]).toEqual([100, []]);
  });

  it('needs the new address of every member', async () => {
    await copied();
    await expect(start('a', { ...moved('a'), peers: peers.slice(0, 2) })).rejects.toThrow('got none for c');
  });
});
