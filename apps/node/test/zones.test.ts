import { afterEach, expect, it } from '@jest/globals';
import type { View } from '@kv/membership';
import { ChangeRequest } from '@kv/proto';

import { createInMemoryCluster, type InMemoryCluster, until } from './in-memory-cluster.js';
import { sleep } from './virtual-time.js';

const keys = Array.from({ length: 100 }, (_, index) => Buffer.from(`key${index}`));
let cluster: InMemoryCluster;

afterEach(() => cluster.stop());

it.each(['xxyz', 'xxxyz', 'xxyyzz'])(
  'members in the zones %s serve, restart, take their first large value and change without zone x',
  async (letters) => {
    cluster = createInMemoryCluster(7);
    const members = letters.split('').map((zone, index) => ({ id: 'abcdef'[index]!, zone }));
    const peers = members.map(({ id }) => ({ id, address: `${id}:1` }));
    const quick = { peers, probeIntervalMs: 200, probeIntervalAtStartMs: 20, rebuildPauseMs: 50 };
    const views = new Map<string, View>();
    const start = ({ id, zone }: (typeof members)[number]) =>
      cluster.start(id, { ...quick, zone }, { observer: { adopted: (view) => void views.set(id, view) } });
    const isSettled = (view: View | undefined) =>
      view !== undefined && view.next === undefined && view.members.every(({ zone }) => zone !== '');
    await Promise.all(members.map(start));
    await until(() => members.every(({ id }) => isSettled(views.get(id))));
    await Promise.all(cluster.nodes.map((node) => node.serving()));

    const lost = members.filter(({ zone }) => zone === 'x');
    const last = members.at(-1)!;
    await Promise.all([...lost, last].map(({ id }) => cluster.node(id).stop({ drainMs: 0 })));
    await start(last);
    const node = cluster.node(last.id);
    await node.serving();

    const write = { ttlMs: 0, consistency: 'quorum', wantPrevious: false } as const;
    await Promise.all(keys.map((key) => node.coordinator.put({ key, value: key, ...write })));
    await node.coordinator.put({ key: keys[0]!, value: Buffer.alloc(2_000_000), ...write });
    await node.change(ChangeRequest.create({ add: { id: 'g', address: 'g:1', zone: 'w', weight: 1 } }));
    expect(views.get(last.id)!.members.map(({ id }) => id)).toContain('g');
  },
);

it.each(['xxyz', 'xxxyz'])(
  'in the zones %s, zone x does not serve if its clock is wrong from the first start on, and the others do',
  async (letters) => {
    cluster = createInMemoryCluster(letters.length);
    const members = letters.split('').map((zone, index) => ({ id: 'abcde'[index]!, zone }));
    const wrong = members.filter(({ zone }) => zone === 'x');
    const statuses = () => Promise.all(members.map(({ id }) => cluster.status(id)));
    for (const { id } of wrong) cluster.setClock(id, 3_600_000);
    await Promise.all(members.map(({ id, zone }) => cluster.start(id, { zone })));
    await sleep(5_000);
    expect((await statuses()).map(({ serving }) => serving)).toEqual(members.map(({ zone }) => zone !== 'x'));

    for (const { id } of wrong) cluster.setClock(id, 0);
    await sleep(5_000);
    expect(await statuses()).toMatchObject(members.map(() => ({ serving: true, leadMs: 0 })));
  },
);
