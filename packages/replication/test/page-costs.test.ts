import { describe, expect, it } from '@jest/globals';

import type { CallOptions, ScanPage } from '../src/index.js';
import { aheadPageBytes, clientPagesMax, pagesMax, readAheadBytesMax } from '../src/limits.js';
import { settle, setUp } from './model/batch-world.js';
import { bytes, createCluster } from './model/cluster.js';

describe('ranges that are asked for together', () => {
  /** The local replica answers when the test says so. Each range is named by its first key. */
  function hangingOwner() {
    const world = setUp();
    const asked: { readonly name: string; readonly end: () => void }[] = [];
    world.channels.get(1)!.readRange = ({ from }) =>
      new Promise((_, end) => asked.push({ name: Buffer.from(from).toString(), end }));
    for (const other of [2, 3]) world.channels.delete(other);
    const range = (name: string, options: CallOptions) =>
      world.coordinator
        .range(
          { from: bytes(name), before: bytes(''), reverse: false, limit: 1, consistency: 'one' },
          options,
        )
        .catch((error: unknown) => error);
    const flood = (name: string, client = {}) => Array.from({ length: 100 }, () => range(name, { client }));
    return { ...world, asked, range, flood };
  }

  it('are fetched a few at a time for one client, and at once for another', async () => {
    const { asked, range, flood } = hangingOwner();
    void flood('greedy');
    void range('modest', { client: {} });
    await settle();
    expect(asked.map(({ name }) => name)).toEqual([
      ...Array<string>(clientPagesMax).fill('greedy'),
      'modest',
    ]);
  });

  it('take turns by client once the node fetches all that it may', async () => {
    const { asked, range, flood } = hangingOwner();
    for (const name of ['a', 'b', 'c']) void flood(name);
    void range('modest', { client: {} });
    await settle();
    expect(asked).toHaveLength(pagesMax);
    for (const { end } of asked.slice(0, 4)) end();
    await settle();
    expect(asked.slice(pagesMax).map(({ name }) => name)).toContain('modest');
  });

  it('are never fetched if their time is over, or their caller gone, before their turn', async () => {
    const { asked, range, timers } = hangingOwner();
    const client = {};
    for (let count = 0; count < clientPagesMax; count += 1) void range('first', { client });
    const gone = new AbortController();
    const waiting = [
      range('late', { client, timeoutMs: 10 }),
      range('gone', { client, signal: gone.signal }),
    ];
    gone.abort();
    timers.advance(10);
    expect(await Promise.all(waiting)).toMatchObject([{ code: 'overloaded' }, { code: 'timeout' }]);
    for (const { end } of asked) end();
    await settle();
    expect(asked).toHaveLength(clientPagesMax);
  });
});

it('scans that nobody reads hold a bounded number of pages, and give them back when they end', async () => {
  const [member] = (await createCluster({ partitions: 64, members: 1, replicationFactor: 1 })).members;
  const { coordinator, arrived } = member!;
  for (let key = 0; key < 600; key += 1) {
    await coordinator.put({
      key: bytes(`${key}`),
      value: bytes('v'),
      consistency: 'one',
      wantPrevious: false,
    });
  }
  const scans: AsyncGenerator<ScanPage, void>[] = [];
  /** How many pages a scan has fetched when it gives its first. */
  const begin = async (): Promise<number> => {
    const before = arrived.scanPartition;
    scans.push(coordinator.scan({ limit: 50, consistency: 'one' }));
    await scans.at(-1)!.next();
    return arrived.scanPartition - before;
  };
  const alone = await begin();
  for (let held = 0; held < readAheadBytesMax; held += (alone - 1) * aheadPageBytes) await begin();
  expect([alone, await begin()]).toEqual([8, 1]);
  for (const scan of scans) await scan.return();
  expect(await begin()).toBe(alone);
});
