import { describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';
import { timestampOf } from '@kv/hlc';

import { promised } from '../src/coordinator/caller.js';
import { refusalBytesMax } from '../src/coordinator/merging/limits.js';
import type { CallOptions, CommitRequest, CommitResult } from '../src/index.js';
import { bytes, type ClusterOptions, inTime, textOf } from './model/cluster.js';
import { createCommittingCluster, type Plan, requestOf } from './model/committing-cluster.js';

/** A cluster whose commits go to the home, so that those of one turn merge. */
async function createMergingCluster(options: ClusterOptions = {}) {
  const cluster = await createCommittingCluster(options);
  const { coordinator } = cluster.a;
  const sendRequest = (request: CommitRequest, call: CallOptions = {}): Promise<CommitResult> => {
    const result = promised<CommitResult>(
      (caller) => coordinator.submit.commit(request, call, caller),
      call.signal,
    );
    result.catch(() => undefined);
    return result;
  };
  return {
    ...cluster,
    sendRequest,
    send: (plan: Plan, call?: CallOptions) => sendRequest(requestOf(plan), call),
    getAll: (...keys: string[]) => Promise.all(keys.map((key) => cluster.get(key))),
    counters: () => coordinator.counters(),
    decisions: () => cluster.steps.filter(({ update }) => update.kind === 'decide').length,
  };
}

function pair(name: string, value = 'new'): Plan {
  return { writes: { [`${name}1`]: value, [`${name}2`]: value } };
}

function deposit(key: string, receipt: string): CommitRequest {
  const { writes } = requestOf({ writes: { [receipt]: 'paid' } });
  return {
    checks: [],
    writes: [{ key: bytes(key), value: bytes('5'), ttlMs: 0, isIncrement: true }, ...writes],
  };
}

describe('rule *Merged commits*: commits that wait at one home', () => {
  it('share one decision, and each write keeps a version of its own', async () => {
    const cluster = await createMergingCluster();
    const results = await inTime(
      cluster,
      Promise.all(['a', 'b', 'c'].map((value) => cluster.send(pair('x', value)))),
    );
    const timestamps = results.map(({ versions }) => versions[0]!.timestamp);
    expect(timestamps).toEqual([...new Set(timestamps)].toSorted((a, b) => a - b));
    expect(await cluster.getAll('x1', 'x2')).toEqual(['c', 'c']);
    expect(cluster.decisions()).toBe(1);
    await cluster.pass(30);
    expect(cluster.unsettled()).toEqual([0, 0, 0]);
  });

  it('see the writes of those before them, and a failed check fails only its own commit', async () => {
    const cluster = await createMergingCluster();
    const plans = ['first', 'second'].map((value): Plan => ({
      checks: { x1: 'absent' },
      ...pair('x', value),
    }));
    const results = await inTime(
      cluster,
      Promise.all([...plans, pair('y')].map((plan) => cluster.send(plan))),
    );
    expect(results.map(({ failedKeys }) => failedKeys.map(textOf))).toEqual([[], ['x1'], []]);
    expect(await cluster.getAll('x2', 'y2')).toEqual(['first', 'new']);
    expect([cluster.decisions(), cluster.counters().mergedCommits]).toEqual([1, 3]);
  });

  it('add up their increments of one key, and a bad increment fails only its own commit', async () => {
    const cluster = await createMergingCluster();
    await inTime(cluster, cluster.put('text', 'no integer'));
    const [first, bad, last] = [deposit('sum', 'r1'), deposit('text', 'r2'), deposit('sum', 'r3')].map(
      (request) => cluster.sendRequest(request),
    );
    const results = await inTime(cluster, Promise.all([first!, last!]));
    expect(results.map(({ sums }) => sums!.map(textOf))).toEqual([['5'], ['10']]);
    await expect(bad).rejects.toMatchObject({ code: 'invalid-argument', outcome: 'not-applied' });
    expect(await cluster.getAll('r1', 'r2', 'r3')).toEqual(['paid', undefined, 'paid']);
    expect(cluster.decisions()).toBe(1);
  });

  it('merge again without the one whose time ends after the intents are stored', async () => {
    const cluster = await createMergingCluster();
    const open = cluster.holdSteps('prepare');
    const late = cluster.send(pair('x'), { timeoutMs: 50 });
    const others = Promise.all([cluster.send(pair('y')), cluster.send(pair('z'))]);
    await cluster.pass(60);
    open();
    await expect(late).rejects.toMatchObject({ code: 'timeout', outcome: 'not-applied' });
    expect(await inTime(cluster, others)).toMatchObject([{ applied: true }, { applied: true }]);
    expect(await cluster.getAll('x1', 'x2', 'y1', 'z2')).toEqual([undefined, undefined, 'new', 'new']);
    expect([cluster.decisions(), cluster.counters().mergedCommits]).toEqual([1, 2]);
  });

  it('merge again without the one whose intent a put has overtaken', async () => {
    const cluster = await createMergingCluster();
    const open = cluster.holdSteps('prepare');
    const results = Promise.all(
      [{ ...pair('x'), checks: { x1: 'absent' } } as const, pair('y'), pair('z')].map((plan) =>
        cluster.send(plan),
      ),
    );
    await cluster.pass(10);
    await inTime(cluster, cluster.put('x1', 'plain'));
    open();
    expect((await inTime(cluster, results)).map(({ applied }) => applied)).toEqual([false, true, true]);
    expect(await cluster.getAll('x1', 'x2', 'y1', 'z2')).toEqual(['plain', undefined, 'new', 'new']);
    expect([cluster.decisions(), cluster.counters().mergedCommits]).toEqual([1, 2]);
  });

  it('go on at once if the owners refuse the ballot of one key', async () => {
    const cluster = await createMergingCluster({ skewsMs: [0, 100, 100] });
    cluster.a.writeLink = 'down';
    const put = {
      key: bytes('x1'),
      value: bytes('ahead'),
      ttlMs: 0,
      consistency: 'quorum',
      wantPrevious: false,
    } as const;
    await inTime(cluster, cluster.b.coordinator.put(put));
    cluster.a.writeLink = undefined;
    const results = await inTime(cluster, Promise.all([cluster.send(pair('x')), cluster.send(pair('y'))]));
    expect(results).toMatchObject([{ applied: true }, { applied: true }]);
    expect(await cluster.getAll('x1', 'y1')).toEqual(['new', 'new']);
    expect(cluster.steps.filter(({ update }) => update.kind === 'settle' && !update.isCommitted)).toEqual([]);
    expect(cluster.counters().mergedCommits).toBe(1);
  });

  it('do not wait for two merged commits of other keys that are stuck', async () => {
    const cluster = await createMergingCluster();
    const open = cluster.holdSteps('prepare');
    for (const name of ['x', 'y']) {
      void cluster.send(pair(name));
      await cluster.pass(1);
    }
    open({ keepsHeld: true });
    expect(await inTime(cluster, cluster.send(pair('z')))).toMatchObject({ applied: true });
  });

  it('are not held up by one that writes under a full quota', async () => {
    const quotas = {
      isFull: (key: Uint8Array) => textOf(key).startsWith('full'),
      prefixOf: (key: Uint8Array) => (textOf(key).startsWith('full') ? 'full' : undefined),
      hasReserve: () => true,
      refuse: () => new KvError('memory-full', 'the quota is full', { outcome: 'not-applied' }),
    };
    const cluster = await createMergingCluster({ quotas });
    const refused = cluster.send(pair('full'));
    expect(await inTime(cluster, cluster.send(pair('y')))).toMatchObject({ applied: true });
    await expect(inTime(cluster, refused)).rejects.toMatchObject({
      code: 'memory-full',
      outcome: 'not-applied',
    });
    expect(cluster.counters().mergedCommits).toBe(1);
  });

  it('wait for the intent of an unmerged commit, and then merge', async () => {
    const cluster = await createMergingCluster();
    const { resume } = await cluster.stopBefore('decide', pair('x', 'unmerged'));
    const results = Promise.all([cluster.send(pair('x', 'first')), cluster.send(pair('x', 'last'))]);
    await cluster.pass(30);
    expect(await resume()).toMatchObject({ applied: true });
    await inTime(cluster, results);
    expect(await cluster.getAll('x1', 'x2')).toEqual(['last', 'last']);
    expect(cluster.counters().mergedCommits).toBe(2);
  });

  it.each([
    ['decide', undefined],
    ['settle', 'new'],
  ] as const)(
    'take effect all or not at all if their home vanishes before the step "%s"',
    async (kind, value) => {
      const cluster = await createMergingCluster();
      const open = cluster.holdSteps(kind);
      for (const name of ['x', 'y']) void cluster.send(pair(name));
      await cluster.pass(30);
      open({ keepsHeld: true });
      cluster.a.link = 'down';
      expect(await cluster.getAll('x1', 'x2', 'y1', 'y2')).toEqual([value, value, value, value]);
    },
  );
});

describe('rule *Merged steps*: a commit across replica sets', () => {
  const twoSets = {
    members: 6,
    replicaSets: [
      [1, 2, 3],
      [4, 5, 6],
    ],
  };
  const keys = Array.from({ length: 40 }, (_, index) => `k${index}`);
  const plan = { writes: Object.fromEntries(keys.map((key) => [key, 'new'])) };
  const mergedSteps = ({ members }: Awaited<ReturnType<typeof createMergingCluster>>): number =>
    members.reduce((sum, { coordinator }) => sum + coordinator.counters().mergedSteps, 0);

  it('has its prepares, confirmations and settles run together at each home', async () => {
    const cluster = await createMergingCluster(twoSets);
    expect((await inTime(cluster, cluster.send(plan))).versions).toHaveLength(keys.length);
    await cluster.pass(30);
    expect(mergedSteps(cluster)).toBe(3 * keys.length);
    expect(new Set(await cluster.getAll(...keys))).toEqual(new Set(['new']));
    expect(cluster.unsettled()).toEqual([0, 0, 0, 0, 0, 0]);
  });

  it('gets a step back that the home may only merge, if its key is blocked', async () => {
    const cluster = await createMergingCluster();
    await cluster.stopBefore('decide', pair('x'));
    const id = { timestamp: timestampOf(cluster.clock.nowMs() + 1), node: 1, salt: 0 };
    const update = { kind: 'prepare', id, value: bytes('later'), ttlMs: 0 } as const;
    const steps = ['x1', 'y1', 'y2'].map((key) =>
      promised(
        (caller) =>
          cluster.a.coordinator.submit.forwarded({ key: bytes(key), update }, { isMergedOnly: true }, caller),
        undefined,
      ),
    );
    const results = await inTime(cluster, Promise.allSettled(steps));
    expect(results.map(({ status }) => status)).toEqual(['rejected', 'fulfilled', 'fulfilled']);
    expect(cluster.counters().intentWaits).toBe(0);
  });

  it('is disturbed if a put replaces one intent before the confirmation, and drops the others', async () => {
    const cluster = await createMergingCluster(twoSets);
    const { resume } = await cluster.stopBefore('confirm', plan);
    await inTime(cluster, cluster.put('k7', 'plain'));
    expect(await resume()).toMatchObject({ applied: false, failedKeys: [] });
    expect((await cluster.getAll(...keys)).filter((value) => value !== undefined)).toEqual(['plain']);
    expect(cluster.unsettled()).toEqual([0, 0, 0, 0, 0, 0]);
  });
});

describe('rule *Refusal entries*: a commit that loses to another of its merged commit', () => {
  const rival = (value: string): CommitRequest =>
    requestOf({ checks: { x1: 'absent', free: 'absent' }, ...pair('x', value) });
  const asking = { ...rival('second'), wantsEntries: true };

  it('gets the last entries of its checked keys, and none of a key that it only writes', async () => {
    const cluster = await createMergingCluster();
    const requests = [rival('first'), asking, requestOf(pair('x', 'last'))];
    const [, lost, last] = await inTime(
      cluster,
      Promise.all(requests.map((each) => cluster.sendRequest(each))),
    );
    const entries = lost!.entries!.map(({ key, entry }) => [textOf(key), entry.value && textOf(entry.value)]);
    expect(entries).toEqual([
      ['x1', 'last'],
      ['free', undefined],
    ]);
    expect(lost!.entries![0]!.entry.version).toEqual(last!.versions[0]);
  });

  it.each([
    ['it has not asked for them', [rival('first'), rival('second')]],
    ['another loser has not asked for them', [rival('first'), asking, rival('third')]],
    ['they are large', [rival('v'.repeat(refusalBytesMax)), asking]],
  ])('gets no entries if %s', async (_, requests) => {
    const cluster = await createMergingCluster();
    const [, lost] = await inTime(cluster, Promise.all(requests.map((each) => cluster.sendRequest(each))));
    expect(lost).toMatchObject({ applied: false, entries: undefined });
    expect(cluster.counters().mergedCommits).toBe(requests.length);
  });

  it('gets no entries if a read waits for one of its keys', async () => {
    const cluster = await createMergingCluster();
    const open = cluster.holdSteps('decide');
    const results = Promise.all([rival('first'), asking].map((each) => cluster.sendRequest(each)));
    await cluster.pass(5);
    const read = promised(
      (caller) =>
        cluster.a.coordinator.submit.update({ key: bytes('x1'), update: { kind: 'read' } }, {}, caller),
      undefined,
    );
    await cluster.pass(5);
    open();
    const [[, lost]] = await inTime(cluster, Promise.all([results, read]));
    expect(lost).toMatchObject({ applied: false, entries: undefined });
  });
});
