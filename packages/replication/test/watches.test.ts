import { setMaxListeners } from 'node:events';

import { describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';
import { encodeRecord } from '@kv/storage';

import {
  noticeStreamIdleMs,
  notedBytesMax,
  noticesWaitMs,
  scanPageBytesMax,
  sourceLateMs,
  sourceSilenceMsMax,
  unpacedListingBytes,
  unsentNoticeBytesMax,
  watchesMax,
  watchReadsMax,
} from '../src/limits.js';
import { bytes, type Member } from './model/cluster.js';
import { createWatchingCluster, key, prefix } from './model/watching-cluster.js';

/** Stores a record at these members only, as a repair would. */
function store(members: readonly Member[], name: string, value: string): void {
  const version = { timestamp: members[0]!.hlc.now(), node: 65_537 };
  for (const { engine } of members)
    engine.apply(encodeRecord({ key: bytes(name), value: bytes(value), version }));
}

/** A cluster, and a watch of `a/` that has had its first mark. */
async function watching(...options: Parameters<typeof createWatchingCluster>) {
  const cluster = await createWatchingCluster(...options);
  const watch = cluster.follow(prefix('a/'));
  await cluster.settle();
  expect(watch.take()).toEqual(['mark']);
  return { ...cluster, watch };
}

describe('rule *Watch events*', () => {
  it('a watch tells the entries of its prefix, a mark, then changes and a mark every second', async () => {
    const cluster = await createWatchingCluster();
    await cluster.settled(
      Promise.all([cluster.put('a/1', 'x'), cluster.put('a', 'no'), cluster.put('a0', 'no')]),
    );
    const watch = cluster.follow(prefix('a/'));
    await cluster.settle();
    expect(watch.take()).toEqual(['a/1=x', 'mark']);
    await cluster.settled(Promise.all([cluster.put('a/2', 'y'), cluster.put('b/2', 'no')]));
    await cluster.settled(cluster.delete('a/1'));
    expect(watch.take()).toEqual(['a/2=y', 'a/1 gone']);
    await cluster.pass(2_000);
    expect(watch.pages.map(({ syncedAtMs }) => cluster.clock.nowMs() - syncedAtMs)).toEqual([1_060, 60]);
  });

  it('a watch of one key asks its owners alone, and hears of no longer key', async () => {
    const cluster = await createWatchingCluster({ members: 4, owners: [2, 3, 4] });
    const watch = cluster.follow(key('a'));
    await cluster.settled(
      Promise.all([cluster.settle().then(() => cluster.put('a', 'x')), cluster.put('ab', 'no')]),
    );
    await cluster.pass(30);
    expect(watch.take()).toEqual(['a gone', 'mark', 'a=x']);
    expect(new Set(cluster.state.asked.map(({ member }) => member))).toEqual(new Set([2, 3, 4]));
  });

  it('an expired key is gone once its owners have dropped the value', async () => {
    const { watch, members, put, settled, pass, clock } = await watching();
    await settled(put('a/1', 'x', 100));
    await pass(200);
    expect(watch.take()).toEqual(['a/1=x']);
    members[2]!.engine.dropExpired(clock.nowMs());
    await pass(30);
    expect(watch.take()).toEqual(['a/1 gone']);
  });
});

describe('rules *Notices* and *Watch reads*', () => {
  it('a record that only one owner has is written back before it is told', async () => {
    const { watch, members, pass } = await watching();
    store([members[0]!], 'a/1', 'x');
    await pass(0);
    expect(watch.take()).toEqual(['a/1=x']);
    expect(members.filter(({ engine }) => engine.get(bytes('a/1')) !== undefined).length).toBeGreaterThan(1);
  });

  it('an owner that was down at the start is no source, and is not read when it is back', async () => {
    const cluster = await createWatchingCluster();
    const [first, second, third] = cluster.members;
    second!.link = 'down';
    const watch = cluster.follow(prefix('a/'));
    await cluster.settle();
    second!.link = 'up';
    for (let number = 0; number < 300; number += 1) store([first!, third!], `a/${number}`, 'x');
    await cluster.pass(30);
    expect(watch.take()).toHaveLength(301);
    expect(second!.arrived).toMatchObject({ read: 0, readRange: 0 });
  });

  it('a member whose probes fail is not waited for', async () => {
    const cluster = await createWatchingCluster();
    cluster.members[1]!.link = 'hangs';
    cluster.state.silent = [2];
    const watch = cluster.follow(prefix('a/'));
    await cluster.settle();
    expect(watch.take()).toEqual(['mark']);
  });

  it('without a quorum of sources there is no mark', async () => {
    const cluster = await createWatchingCluster();
    cluster.state.silent = [2, 3];
    const watches = [cluster.follow(prefix('a/')), cluster.follow(key('a'))];
    await cluster.pass(30);
    expect(watches.map((watch) => [watch.take(), watch.error?.code])).toEqual([
      [[], 'unavailable'],
      [[], 'unavailable'],
    ]);
  });

  it('a call that arrives twice loses no notice, and does not undo a later subscription', async () => {
    const { notifiers, state, follow, members, pass } = await watching();
    const other = follow(prefix('b/'));
    await pass(0);
    other.leave();
    await pass(1_000);
    const again = follow(prefix('b/'));
    await pass(0);
    store(members.slice(1), 'b/1', 'x');
    for (const request of state.asked.filter(({ stream, waitMs }) => stream !== 0 && waitMs === 0))
      await notifiers[request.member - 1]!.answer(request);
    store(members.slice(1), 'b/2', 'y');
    await pass(30);
    expect(again.take()).toEqual(['mark', 'b/1=x', 'b/2=y']);
  });
});

describe('rule *Marks*', () => {
  it('a mark follows the changes before it, also those of a key that rests', async () => {
    const { watch, members, pass } = await watching();
    await pass(995);
    store(members, 'a/1', 'first');
    await pass(2);
    store(members, 'a/1', 'second');
    await pass(30);
    expect(watch.take()).toEqual(['a/1=first', 'a/1=second', 'mark']);
  });

  it('marks go on while keys never stop changing', async () => {
    const { watch, members, pass } = await watching();
    for (let step = 0; step < 700; step += 1) {
      store(members, `a/${step % 2}`, String(step));
      await pass(3);
    }
    expect(watch.take().filter((told) => told === 'mark')).toHaveLength(2);
  });
});

describe('rule *Watch sources*: a source is lost', () => {
  it('and marks go on, but only after the write that it has completed without a notice', async () => {
    const cluster = await createWatchingCluster();
    const [, lost, holder] = cluster.members;
    // The listing asks the two other owners, and so misses this record.
    store([holder!], 'a/1', 'x');
    const watch = cluster.follow(prefix('a/'));
    await cluster.settle();
    expect(watch.take()).toEqual(['mark']);
    lost!.link = 'down';
    cluster.notifiers[1]!.close();
    await cluster.pass(1_100);
    expect([watch.take(), watch.error]).toEqual([['a/1=x', 'mark'], undefined]);
  });

  it('after it has been silent, which is probed for at once, and no mark comes meanwhile', async () => {
    const { watch, members, state, pass } = await watching();
    members[2]!.link = 'hangs';
    await pass(noticesWaitMs + sourceLateMs);
    expect(state.probes).toBe(1);
    await pass(sourceSilenceMsMax - sourceLateMs - 1);
    expect(watch.take()).toEqual([]);
    await pass(100);
    expect([watch.take().at(-1), watch.error]).toEqual(['mark', undefined]);
  });

  it('and returns, so that the watch can do without another one later', async () => {
    const { watch, members, put, settled, pass } = await watching();
    for (const member of members.slice(1)) {
      member.link = 'down';
      await pass(1_000);
      await settled(put(`a/${members.indexOf(member)}`, 'x'));
      member.link = 'up';
      await pass(2_000);
    }
    expect([new Set(watch.take()), watch.error]).toEqual([new Set(['a/1=x', 'a/2=x', 'mark']), undefined]);
  });

  it('and an owner that has lost its disk does not stand in', async () => {
    const { watch, members, notifiers, pass } = await watching();
    await members[1]!.engine.markSuspect([0]);
    notifiers[2]!.close();
    await pass(1_000);
    expect([watch.take(), watch.error?.message]).toEqual([[], expect.stringContaining('cannot stand in')]);
  });

  it('before it has answered, and a new watch does not wait for it', async () => {
    const cluster = await createWatchingCluster();
    cluster.members[1]!.link = 'hangs';
    const watch = cluster.follow(prefix('a/'));
    await cluster.pass(sourceLateMs + 1);
    expect(watch.take()).toEqual(['mark']);
  });
});

describe('rule *Gaps*: the call ends', () => {
  it('when too few sources are left, although a read still waits for one of them', async () => {
    const { watch, members, notifiers, pass } = await watching();
    notifiers[1]!.close();
    members[2]!.link = 'hangs';
    store([members[0]!], 'a/1', 'x');
    await pass(100);
    notifiers[0]!.close();
    await pass(0);
    expect([watch.take(), watch.error?.message]).toEqual([
      [],
      expect.stringContaining('the node is stopping'),
    ]);
  });

  it('when a source is in a newer epoch', async () => {
    const { watch, state, pass } = await watching();
    state.epochs[2] = 2;
    await pass(1_000);
    expect([watch.take(), watch.error?.message]).toEqual([[], 'the members of the cluster are changing']);
  });

  it('when its node adopts another view', async () => {
    const { watch, watches, pass } = await watching();
    watches.onView();
    await pass(0);
    expect(watch.error?.code).toBe('unavailable');
  });

  it('when a read fails', async () => {
    const { watch, members, pass } = await watching();
    await members[1]!.engine.markSuspect([0, 1, 2, 3]);
    await members[2]!.engine.markSuspect([0, 1, 2, 3]);
    store(members, 'a/1', 'x');
    await pass(100);
    expect([watch.take(), watch.error?.code]).toEqual([[], 'unavailable']);
  });
});

describe('rule *Watch limits*', () => {
  const longKey = (number: number): string => `a/${number}`.padEnd(1_000, '.');

  it('many watches share one stream to each owner, and the reads of a change', async () => {
    const { follow, put, settled, coordinator, state } = await createWatchingCluster();
    const watches = Array.from({ length: 300 }, (_, index) => follow(index % 2 ? prefix('a') : key('a')));
    await settled(Promise.resolve());
    const before = coordinator.counters().watchReads;
    for (const watch of watches) watch.take();
    await settled(put('a', 'x'));
    expect(new Set(watches.map((watch) => watch.take().join()))).toEqual(new Set(['a=x']));
    expect(coordinator.counters().watchReads - before).toBeLessThanOrEqual(2);
    expect(state.asked.filter(({ stream }) => stream === 0)).toHaveLength(3);
  });

  it('a key that changes all the time is read once in 10 ms, and its last state is told', async () => {
    const { watch, members, pass, coordinator } = await watching();
    for (let step = 0; step < 100; step += 1) {
      store(members, 'a/1', String(step));
      await pass(1);
    }
    await pass(10);
    expect(coordinator.counters().watchReads).toBe(11);
    expect(watch.take().at(-1)).toBe('a/1=99');
  });

  it('a batched watch reads each changed key once, before the next mark', async () => {
    const { follow, members, pass, coordinator } = await createWatchingCluster();
    const watch = follow(prefix('a/'), { isBatched: true });
    for (let step = 0; step < 9; step += 1) {
      await pass(100);
      store(members, 'a/1', String(step));
    }
    expect(watch.take()).toEqual(['mark']);
    await pass(130);
    expect([watch.take(), coordinator.counters().watchReads]).toEqual([['a/1=8', 'mark'], 1]);
  });

  it('a long listing rests while the node is busy, and reports changes meanwhile', async () => {
    const { follow, members, state, timers, pass } = await createWatchingCluster();
    const count = Math.ceil(unpacedListingBytes / 100_000) + 9;
    for (let number = 0; number < count; number += 1) store(members, `a/long/${number}`, 'x'.repeat(100_000));
    // Each page takes a millisecond.
    const { engine } = members[0]!;
    const readRange = engine.readRange.bind(engine);
    engine.readRange = (...given) =>
      new Promise((resolve) => timers.after(1, () => resolve(readRange(...given))));
    const msUntilMark = async (watch: ReturnType<typeof follow>): Promise<number> => {
      let ms = 0;
      for (; !watch.pages.some(({ syncedAtMs }) => syncedAtMs > 0); ms += 1) await pass(1);
      return ms;
    };
    const idleMs = await msUntilMark(follow(prefix('a/')));
    state.isBusy = true;
    expect(await msUntilMark(follow(prefix('a/')))).toBeGreaterThan(idleMs + 4);

    const watch = follow(prefix('a/'));
    await pass(2);
    for (let number = 0; number < watchReadsMax; number += 1) store(members, `a/${number}`, 'x');
    await msUntilMark(watch);
    const told = watch.take();
    expect([told.length, told.at(-2)!.slice(0, 7)]).toEqual([count + watchReadsMax + 1, 'a/long/']);
  });

  it('a slow reader skips states, and gets large values in pages of a bounded size', async () => {
    const { watch, put, settled, pass } = await watching();
    watch.isPaused = true;
    await settled(put('a/first', 'x'));
    for (const letter of ['p', 'q'])
      await settled(
        Promise.all(Array.from({ length: 40 }, (_, at) => put(`a/${at}`, letter.repeat(100_000)))),
      );
    expect(watch.take()).toEqual(['a/first=x']);
    watch.resume();
    await pass(500);
    const values = watch.pages.map(({ entries }) => entries.map(({ value }) => value));
    expect(values.flat().map((value) => String.fromCharCode(value[0]!))).toEqual(Array(40).fill('q'));
    expect(Math.max(...values.map(({ length }) => length))).toBe(Math.ceil(scanPageBytesMax / 100_000));
  });

  it('a watch that falls too far behind is freed at once, and others go on', async () => {
    const { watch, follow, members, pass, watches } = await watching();
    const other = follow(key('b'));
    watch.isPaused = true;
    await pass(1_000);
    for (let number = 0; number * 1_000 <= notedBytesMax; number += 1) {
      store([members[0]!], longKey(number), '');
      if (number % 4_000 === 0) await pass(0);
    }
    await pass(0);
    expect(watches.size).toBe(1);
    watch.resume();
    await pass(0);
    expect([watch.error?.code, other.error]).toEqual(['overloaded', undefined]);
  });

  it('an owner ends a stream whose notices are not taken, and one that nobody calls', async () => {
    const { notifiers, members, pass } = await createWatchingCluster();
    const call = { stream: 0, received: 0, sequence: 1, unsubscribe: [], waitMs: 0, closes: false };
    const open = async (text: string) => {
      const { stream } = await notifiers[0]!.answer({ ...call, subscribe: [prefix(text)] });
      return () => notifiers[0]!.answer({ ...call, stream, subscribe: [] });
    };
    const [full, idle] = [await open('a/'), await open('b/')];
    for (let number = 0; number * 1_000 <= unsentNoticeBytesMax; number += 1)
      store([members[0]!], longKey(number), '');
    await expect(full()).rejects.toMatchObject({ code: 'unavailable' });
    await expect(idle()).resolves.toMatchObject({ keys: [] });
    await pass(2 * noticeStreamIdleMs);
    await expect(idle()).rejects.toMatchObject({ code: 'unavailable' });
  });

  it('a watch beyond the limit is refused before it costs anything', async () => {
    const { watches } = await createWatchingCluster();
    const open = Array.from({ length: watchesMax }, () => watches.watch([prefix('a')]));
    await Promise.all(open.map((watch) => watch.next()));
    await expect(watches.watch([prefix('a')]).next()).rejects.toMatchObject({ code: 'overloaded' });
    await open[0]!.return(undefined as never);
    await expect(watches.watch([prefix('a')]).next()).resolves.toMatchObject({ done: false });
  });

  it('a user who takes every watch that it can leaves some for others, and gets its places back', async () => {
    const { watches } = await createWatchingCluster();
    const leave = new AbortController();
    setMaxListeners(watchesMax, leave.signal);
    const takeAll = async (user: string, signal?: AbortSignal): Promise<number> => {
      const before = watches.size;
      const open = async (): Promise<void> => {
        for (;;) await watches.watch([prefix('a')], { user, signal }).next();
      };
      await expect(open()).rejects.toMatchObject({ code: 'overloaded' });
      return watches.size - before;
    };
    expect([await takeAll('a', leave.signal), await takeAll('b'), await takeAll('c')]).toEqual([
      7_168, 896, 112,
    ]);
    leave.abort();
    expect(await takeAll('a')).toBe(6_286);
  });

  it('the last watch to leave takes every stream and timer with it', async () => {
    const { follow, put, settled, pass, timers } = await createWatchingCluster();
    await settled(put('a', 'x'));
    await pass(1_000);
    const before = timers.pending;
    const watches = [follow(prefix('a')), follow(key('a'))];
    await settled(put('a', 'y'));
    for (const watch of watches) watch.leave();
    await pass(100);
    expect(timers.pending).toBe(before);
  });
});

it('rule *Marks*: a watch is refused at once by a node that does not serve', async () => {
  const { state, follow, pass } = await createWatchingCluster();
  state.refusal = new KvError('unavailable', 'this node does not serve');
  const watch = follow(prefix('a'));
  await pass(0);
  expect([watch.pages, watch.error]).toEqual([[], state.refusal]);
});

it('rule *Marks*: a call ends instead of a mark once its node cannot trust its clock', async () => {
  const { state, follow, pass } = await createWatchingCluster();
  const watch = follow(prefix('a'));
  await pass(100);
  const pages = watch.pages.length;
  state.refusal = new KvError('unavailable', 'the clock has jumped');
  await pass(1_000);
  expect([watch.pages.length, watch.error]).toEqual([pages, state.refusal]);
});
