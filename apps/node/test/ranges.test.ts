import { afterEach, describe, expect, it } from '@jest/globals';
import { createLocalReplica, type KeyBounds, type RangeResult } from '@kv/replication';

import type { Node } from '../src/index.js';
import { createInMemoryCluster, type InMemoryCluster, startInMemoryCluster } from './in-memory-cluster.js';

const bytes = (text: string) => new TextEncoder().encode(text);
const textOf = (value: Uint8Array) => new TextDecoder().decode(value);

let cluster: InMemoryCluster | undefined;

afterEach(async () => {
  await cluster?.stop();
  cluster = undefined;
});

const put = (node: Node, key: string, value: string) =>
  node.coordinator.put({ key: bytes(key), value: bytes(value), consistency: 'quorum', wantPrevious: false });

const remove = (node: Node, key: string) =>
  node.coordinator.delete({ key: bytes(key), consistency: 'quorum', wantPrevious: false });

interface Asked {
  readonly from?: string;
  readonly before?: string;
  readonly reverse?: boolean;
  readonly limit?: number;
}

/** Reads a whole range, page by page. */
async function entriesOf(node: Node, { from = '', before = '', reverse = false, limit = 0 }: Asked = {}) {
  const entries: [string, string][] = [];
  let rest: KeyBounds | undefined = { from: bytes(from), before: bytes(before), reverse };
  while (rest !== undefined) {
    const page: RangeResult = await node.coordinator.range({ ...rest, limit, consistency: 'quorum' });
    if (limit > 0) expect(page.entries.length).toBeLessThanOrEqual(limit);
    entries.push(...page.entries.map(({ key, value }): [string, string] => [textOf(key), textOf(value)]));
    rest = page.rest;
  }
  return entries;
}

async function scanned(node: Node, prefix: string, after = '') {
  const keys: string[] = [];
  const request = { prefix: bytes(prefix), after: bytes(after), consistency: 'quorum' } as const;
  for await (const { entries } of node.coordinator.scan(request)) {
    keys.push(...entries.map(({ key }) => textOf(key)));
  }
  return keys;
}

const numbered = Array.from({ length: 300 }, (_, index) => `key ${String(index).padStart(3, '0')}`);

// With five nodes, no two hold the same keys.
describe.each([3, 5])('keys in order over a cluster of %d', (size) => {
  it('come once, in both directions, whichever node is asked and however few at a time', async () => {
    cluster = await startInMemoryCluster(size);
    await Promise.all(numbered.map((key) => put(cluster!.node('a'), key, `of ${key}`)));
    const expected = numbered.slice(100, 200).map((key) => [key, `of ${key}`]);
    for (const node of cluster.nodes) {
      const range = { from: 'key 1', before: 'key 2' };
      expect(await entriesOf(node, { ...range, limit: 7 })).toEqual(expected);
      expect(await entriesOf(node, { ...range, reverse: true })).toEqual([...expected].reverse());
    }
    expect(await entriesOf(cluster.node('b'))).toHaveLength(300);
  });

  it('show what a quorum knows while a member is away, and after it came back with what is old', async () => {
    cluster = await startInMemoryCluster(size);
    const { network } = cluster;
    await Promise.all(numbered.map((key) => put(cluster!.node('a'), key, 'old')));
    network.cutOff('c:1');
    await Promise.all(numbered.slice(0, 50).map((key) => put(cluster!.node('a'), key, 'new')));
    await Promise.all(numbered.slice(50, 100).map((key) => remove(cluster!.node('b'), key)));
    const expected = [
      ...numbered.slice(0, 50).map((key) => [key, 'new']),
      ...numbered.slice(100).map((key) => [key, 'old']),
    ];
    expect(await entriesOf(cluster.node('a'))).toEqual(expected);
    network.heal('c:1');
    for (const node of cluster.nodes) {
      expect(await entriesOf(node)).toEqual(expected);
      expect(await entriesOf(node, { reverse: true, limit: 11 })).toEqual([...expected].reverse());
    }
  });

  it('are found behind many that were deleted', async () => {
    cluster = await startInMemoryCluster(size);
    await Promise.all(numbered.map((key) => put(cluster!.node('a'), key, 'v')));
    await Promise.all(numbered.slice(0, 299).map((key) => remove(cluster!.node('a'), key)));
    const page = await cluster.node('b').coordinator.range({
      ...{ from: bytes(''), before: bytes(''), reverse: false, limit: 1, consistency: 'quorum' },
    });
    expect(page.entries.map(({ key }) => textOf(key))).toEqual(['key 299']);
  });

  it('are scanned in the order in which they always were, few or many, also from a place within', async () => {
    cluster = await startInMemoryCluster(size);
    // The values are so large that all 300 entries are too much to sort, but a third of them is not.
    await Promise.all(numbered.map((key) => put(cluster!.node('a'), key, 'v'.repeat(20_000))));
    const few = await scanned(cluster.node('b'), 'key 1');
    const all = await scanned(cluster.node('b'), '');
    expect(few).toEqual(all.filter((key) => key.startsWith('key 1')));
    expect(new Set(all).size).toBe(300);
    expect(await scanned(cluster.node('c'), 'key 1', few[41])).toEqual(few.slice(42));
    expect(await scanned(cluster.node('c'), '', all[41])).toEqual(all.slice(42));
  });
});

describe('keys without their large values', () => {
  const large = 'v'.repeat(300_000);
  const all = { from: bytes(''), before: bytes(''), reverse: false, limit: 0, consistency: 'all' } as const;

  it('come in one page that holds none of the values, with their versions and expiries', async () => {
    cluster = await startInMemoryCluster(3);
    const { coordinator } = cluster.node('a');
    const write = { value: bytes(large), ttlMs: 600_000, consistency: 'all', wantPrevious: false } as const;
    for (const key of ['1', '2', '3']) await coordinator.put({ ...write, key: bytes(key) });
    await remove(cluster.node('a'), '2');
    const { entries, rest } = await coordinator.range({ ...all, omitValues: true });
    expect(entries.map(({ key, value }) => [textOf(key), value.length])).toEqual([
      ['1', 0],
      ['3', 0],
    ]);
    expect(rest).toBeUndefined();
    const { version, expiresAtMs } = (await coordinator.range(all)).entries[0]!;
    expect([entries[0]!.version, entries[0]!.expiresAtMs]).toEqual([version, expiresAtMs]);
  });

  it('come beside a member of an older release, and no owner is repaired with an empty value', async () => {
    cluster = createInMemoryCluster(3);
    const { network } = cluster;
    const older: typeof createLocalReplica = (ports) => {
      const replica = createLocalReplica(ports);
      return { ...replica, readRange: (page) => replica.readRange({ ...page, omitValues: false }) };
    };
    await Promise.all([
      cluster.start('a'),
      cluster.start('b'),
      cluster.start('c', {}, { localReplica: older }),
    ]);
    await Promise.all(cluster.nodes.map((node) => node.serving()));
    const node = cluster.node('a');
    for (const key of ['1', '2']) await put(node, key, large);
    network.cutOff('c:1');
    await put(node, '3', large);
    network.heal('c:1');
    const keys: string[] = [];
    for (let rest: KeyBounds | undefined = all; rest !== undefined;) {
      const page: RangeResult = await node.coordinator.range({ ...all, ...rest, omitValues: true });
      keys.push(...page.entries.map(({ key }) => textOf(key)));
      rest = page.rest;
    }
    expect(keys).toEqual(['1', '2', '3']);
    for (const key of keys) {
      const read = await cluster.node('c').coordinator.get({ key: Buffer.from(key), consistency: 'all' });
      expect(read.found && read.value.length).toBe(large.length);
    }
    expect(cluster.node('c').coordinator.counters().versionClashes).toBe(0);
  });
});
