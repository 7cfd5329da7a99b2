/** What other operations make of a key that has an intent (rules *Blocked keys* and *Intent visibility*). */
import { describe, expect, it } from '@jest/globals';

import { smallValueBytesMax } from '@kv/arguments';

import { promised } from '../src/coordinator/caller.js';
import type { ConsistencyLevel, ScanEntry } from '../src/index.js';
import { bytes, inTime, textOf } from './model/cluster.js';
import { type CommittingCluster, createCommittingCluster } from './model/committing-cluster.js';
import { prefix } from './model/watching-cluster.js';

const none = new Uint8Array(0);
const lineOf = ({ key, value }: ScanEntry): string => `${textOf(key)}=${textOf(value)}`;

/** The commit changes one key, deletes one and creates one. Before `settle` it is committed, and before `decide` it is not. */
async function stoppedBefore(kind: 'decide' | 'settle', value = 'new') {
  const cluster = await createCommittingCluster();
  const { version } = await cluster.put('changed', 'old');
  await cluster.put('deleted', 'old');
  const writes = { changed: value, deleted: undefined, created: value };
  return { cluster, version, ...(await cluster.stopBefore(kind, { writes })) };
}

async function range(cluster: CommittingCluster, consistency: ConsistencyLevel, { omitValues = false } = {}) {
  const request = { from: none, before: none, reverse: false, limit: 0, consistency, omitValues };
  const { entries, rest } = await inTime(cluster, cluster.c.coordinator.range(request));
  expect(rest).toBeUndefined();
  return entries;
}

function scan(cluster: CommittingCluster, consistency: ConsistencyLevel): Promise<ScanEntry[]> {
  const list = async () => {
    const listed = [];
    for await (const { entries } of cluster.c.coordinator.scan({ consistency })) listed.push(...entries);
    return listed;
  };
  return inTime(cluster, list());
}

describe('a read beside an intent', () => {
  it('shows the old entry at ONE, without waiting', async () => {
    const { cluster, version } = await stoppedBefore('decide');
    const read = (key: string) => cluster.c.coordinator.get({ key: bytes(key), consistency: 'one' });
    expect(await read('changed')).toMatchObject({ value: bytes('old'), version });
    expect(await read('deleted')).toMatchObject({ value: bytes('old') });
    expect(await read('created')).toMatchObject({ found: false, version: undefined });
  });

  it('does not show an old entry that has expired at ONE', async () => {
    const cluster = await createCommittingCluster();
    await cluster.put('x', 'old', 100);
    await cluster.stopBefore('decide', { writes: { x: 'new', y: 'new' } });
    expect(await cluster.get('x', 'one')).toBe('old');
    await cluster.pass(100);
    expect([await cluster.get('x', 'one'), await range(cluster, 'one')]).toEqual([undefined, []]);
  });

  it('waits for the transaction if it is strong, and then shows the new entry', async () => {
    const { cluster, resume } = await stoppedBefore('decide');
    const read = cluster.c.coordinator.get({ key: bytes('changed'), consistency: 'quorum' });
    await cluster.pass(100);
    expect(await resume()).toMatchObject({ applied: true });
    expect(await read).toMatchObject({ value: bytes('new') });
  });

  it('does not show a new entry that has expired before it was settled', async () => {
    const cluster = await createCommittingCluster();
    await cluster.put('x', 'old');
    await cluster.stopBefore('settle', { writes: { x: 'new', y: 'new' }, ttlMs: 100 });
    expect(await cluster.get('x')).toBeUndefined();
  });

  it('is refused by an owner that a client asks directly', async () => {
    const { cluster, resume } = await stoppedBefore('settle');
    const { submit } = cluster.a.coordinator;
    const read = () =>
      promised((caller) => submit.replicaRead({ key: bytes('changed') }, {}, caller), undefined);
    await expect(read()).rejects.toMatchObject({ code: 'unavailable' });
    await resume();
    expect(await read()).toMatchObject({ record: { hasIntent: false } });
  });

  it('shows the new entry if both entries have the largest size of older releases', async () => {
    const cluster = await createCommittingCluster();
    await cluster.put('x', 'o'.repeat(smallValueBytesMax));
    await cluster.stopBefore('settle', { writes: { x: 'n'.repeat(smallValueBytesMax), y: '' } });
    expect((await cluster.get('x')) === 'n'.repeat(smallValueBytesMax)).toBe(true);
  });
});

describe.each([
  ['a range', range],
  ['a scan', scan],
])('%s beside intents', (_, list) => {
  it.each([
    ['the old entries at ONE', 'settle', 'one', ['changed=old', 'deleted=old']],
    ['a committed transaction if it is strong', 'settle', 'quorum', ['changed=new', 'created=new']],
    ['nothing of a transaction that is never committed', 'decide', 'quorum', ['changed=old', 'deleted=old']],
  ] as const)('shows %s', async (_, kind, consistency, lines) => {
    const { cluster } = await stoppedBefore(kind);
    expect((await list(cluster, consistency)).map(lineOf).sort()).toEqual(lines);
  });
});

it.each(['one', 'quorum'] as const)(
  'a list of keys at %s has no uncommitted key, even if its value is large',
  async (consistency) => {
    const { cluster } = await stoppedBefore('decide', 'x'.repeat(10_000));
    const entries = await range(cluster, consistency, { omitValues: true });
    expect(entries.map(({ key }) => textOf(key))).toEqual(['changed', 'deleted']);
  },
);

it('a plain write over an intent reports its previous value as unknown, and outlasts the settle', async () => {
  const { cluster, resume } = await stoppedBefore('settle');
  const put = {
    key: bytes('changed'),
    value: bytes('plain'),
    consistency: 'quorum',
    wantPrevious: true,
  } as const;
  expect(await cluster.c.coordinator.put(put)).toMatchObject({ previous: { kind: 'unknown' } });
  await resume();
  expect([await cluster.get('changed'), await cluster.get('created')]).toEqual(['plain', 'new']);
});

it('a watch shows the writes of a commit that its coordinator never settles', async () => {
  const cluster = await createCommittingCluster();
  const watch = cluster.follow(prefix(''));
  await cluster.pass(100);
  await cluster.stopBefore('settle', { writes: { x: 'new', y: 'new' } });
  await cluster.pass(1_500);
  expect(
    watch
      .take()
      .filter((event) => event !== 'mark')
      .sort(),
  ).toEqual(['x=new', 'y=new']);
  expect(watch.error).toBeUndefined();
});
