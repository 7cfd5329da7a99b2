import { describe, expect, it } from '@jest/globals';
import type { NodeVitals, NodeStatus } from '@kv/client';
import { KvError } from '@kv/errors';

import { FakeStore, runCli } from './fake-io.js';

const { nowMs } = new FakeStore();
const status = {
  version: '1',
  uptimeMs: 1,
  serving: true,
  durability: 'always',
  keys: 0,
  tombstones: 0,
  memoryBytes: 0,
  memoryBytesMax: 100,
  logBytes: 0,
  damagedPartitions: [],
  serverTimeMs: nowMs,
};
const security = {
  exposed: false,
  certificateExpiresAtMs: 0,
  usersDigest: '',
  transition: false,
  unprovenCalls: 0,
  staleFiles: [],
};
const vitals = {
  clock: 'ok',
  eventLoopDelayMs: 0,
  membersDown: [],
  membersStarting: [],
  operations: [],
  latencyBoundsMs: [],
  repairPasses: 0,
  repairedRecords: 0,
  versionClashes: 0,
};

const noObstacles = { attemptsGivenUp: 0, shortages: [], filledUp: [] };

const cache = { prefixes: ['cache:'], evictedKeys: 7, isExhausted: false };

const commits = { name: 'commit', errors: 9, latencies: [9], refusals: 9 };

type Symptom = Partial<NodeStatus & NodeVitals & NonNullable<NodeVitals['security']>>;

/** Returns a cluster in which node2 has the symptom. node1 is healthy. */
function clusterWith(symptom: Symptom): FakeStore {
  const store = new FakeStore();
  // The zone of a single member would be a finding of its own.
  const members = store.description.members.map((member) => ({ ...member, zone: '' }));
  store.description = { ...store.description, members };
  store.statuses = { 'a:1': { ...status, id: 'node1' }, 'b:1': { ...status, id: 'node2', ...symptom } };
  store.allVitals = {
    'a:1': { ...vitals, security },
    'b:1': { ...vitals, ...symptom, security: { ...security, ...symptom } },
  };
  return store;
}

describe('kv doctor', () => {
  it.each<[Symptom, number, string]>([
    [{}, 0, 'nothing is wrong'],
    [{ serving: false }, 3, 'node2 does not serve'],
    [{ partitionsInDoubt: 2 }, 0, 'writes may be lost, because node2 has rebuilt 2 partitions'],
    [
      { damagedPartitions: [0], refused: { partitions: [0] } },
      3,
      'start every node, and then run `kv recover`',
    ],
    [{ sick: true, sickness: 'cut-off' }, 3, 'node2 is unhealthy, because it is cut off from its peers\n'],
    [{ sick: true }, 3, 'node2 is unhealthy, because it is cut off from its peers'],
    [
      { sick: true, sickness: 'slow-disk', isDiskSlow: true, syncMs: 150.4 },
      3,
      'node2 is unhealthy, because its disk is slow: a sync takes 150 ms',
    ],
    [
      { sick: true, sickness: 'slow-disk', syncMs: 1 },
      3,
      'node2 is unhealthy, because its disk was slow a moment ago',
    ],
    [{ isDiskSlow: true, syncMs: 500 }, 3, 'the disk of node2 is slow: a sync takes 500 ms'],
    [{ isDiskSlow: false, syncMs: 120 }, 0, 'nothing is wrong'],
    [{ clock: 'disagrees', clockLacksVotes: true }, 3, 'too few nodes have confirmed the time to node2'],
    [{ clock: 'jumped' }, 3, 'clock of node2 has jumped'],
    [{ serverTimeMs: nowMs - 300 }, 0, 'at least 300 ms apart'],
    [{ memoryBytes: 90 }, 0, 'warning: node2 uses 90 B'],
    [{ memoryBytes: 100 }, 3, 'raise --memory-limit'],
    [{ damagedPartitions: [2] }, 3, '1 of 3 partitions have no quorum'],
    [{ membersDown: ['node1'] }, 3, 'node2 does not reach running nodes: node1'],
    [{ version: '2\x1b' }, 0, '1 on node1; 2\\x1b on node2'],
    [{ usersDigest: 'ab' }, 3, 'users differ'],
    [
      {
        purging: {
          remainderBytes: 1,
          purgedRecords: 0,
          blockers: [{ id: 'node1', reason: 'away', durationMs: 5_000 }],
        },
      },
      0,
      'waits for node1 (away, 5s)\n  Bring it back',
    ],
    [
      { quotas: [{ prefix: 'a:', usedBytes: 84, bytesMax: 100 }] },
      0,
      'the quotas differ: none on node1; a:=100 on node2',
    ],
    [
      { quotas: [{ prefix: 'a:', usedBytes: 85, bytesMax: 100 }] },
      0,
      'quota of a: is nearly full: 85 B of 100 B on node2',
    ],
    [{ quotas: [{ prefix: 'a\n', usedBytes: 100, bytesMax: 100 }] }, 0, 'warning: the quota of a\\n is full'],
    [{ eviction: cache }, 0, 'the prefixes to evict differ: none on node1; ["cache:"] on node2'],
    [{ eviction: { ...cache, isExhausted: true } }, 0, 'leave the cache of node2 no room'],
    [{ eviction: { ...cache, isExhausted: true }, memoryBytes: 90 }, 0, 'warning: node2 uses 90 B'],
    [{ eviction: cache, memoryBytes: 100 }, 3, 'purging of evicted keys does not keep up'],
    [
      { eviction: { ...cache, isExhausted: true, doPrefixesDiffer: true } },
      0,
      'node2 cannot make room, because the replicas',
    ],
    [{ operations: [commits] }, 0, 'nothing is wrong'],
    [
      { operations: [{ ...commits, wasRefusedRecently: true }] },
      0,
      'node2 has rejected requests for overload within the last minute: commit',
    ],
    [{ diskFull: true }, 3, 'the disk of node2 is full'],
    [{ clusterId: 'other' }, 3, 'different clusters: node2 at b:1 to cluster other'],
    [{ changeObstacles: { ...noObstacles, attemptsGivenUp: 1 } }, 0, 'was aborted once'],
    [{ changeObstacles: { ...noObstacles, attemptsGivenUp: 3 } }, 3, 'was aborted 3 times in a row'],
    [{ changeObstacles: { ...noObstacles, filledUp: ['node1'] } }, 3, 'node1 ran out of memory or disk'],
    [
      {
        changeObstacles: { ...noObstacles, shortages: [{ id: 'node1', bytesNeeded: 2048, bytesMax: 1024 }] },
      },
      3,
      'needs about 2.0 KiB of memory, and its limit is 1.0 KiB',
    ],
    [{ exposed: true }, 0, 'without TLS'],
    [{ certificateExpiresAtMs: nowMs + 1 }, 0, 'valid only until'],
    [{ certificateExpiresAtMs: nowMs }, 3, 'valid only until'],
    [{ staleFiles: ['--users'] }, 3, 'changed files of --users'],
    [{ transition: true, unprovenCalls: 2 }, 0, 'depend on it: 2'],
  ])('asks members that are no endpoint, too: %j', async (symptom, code, sentence) => {
    expect(await runCli(clusterWith(symptom), ['doctor', '--endpoints', 'a:1'])).toMatchObject({
      code,
      stdout: expect.stringContaining(sentence),
    });
  });

  it('finds nothing wrong with a full cache whose prefixes are given in another order', async () => {
    const full = (...prefixes: string[]) => ({ memoryBytes: 95, eviction: { ...cache, prefixes } });
    const store = clusterWith(full('a:', 'b:'));
    store.statuses['a:1'] = { ...status, id: 'node1', ...full('b:', 'a:') };
    expect((await runCli(store, ['doctor', '--endpoints', 'a:1'])).stdout).toContain('nothing is wrong');
  });

  it.each([
    [84, false],
    [85, true],
  ])('at %d percent of the memory limit, names the largest prefixes: %j', async (memoryBytes, isNamed) => {
    const store = clusterWith({ memoryBytes });
    const use = (name: string, bytes: number) => ({
      name: Buffer.from(name),
      keys: 1,
      bytes,
      bytesWithoutExpiry: 0,
    });
    const prefixes = [use('reports:', 60), use('reports:old/', 5), use('shop:', 20)];
    store.usage = { total: use('', 80), prefixes, keys: [], quotas: [], missingMembers: [] };
    const { stdout } = await runCli(store, ['doctor', '--endpoints', 'a:1']);
    expect(stdout.includes('are reports: (60 B, 75 %), shop: (20 B, 25 %), reports:old/ (5 B, 6 %)')).toBe(
      isNamed,
    );
  });

  it('says how large a prefix can be if memory is short and none stands out', async () => {
    const store = clusterWith({ memoryBytes: 85 });
    const total = { name: Buffer.alloc(0), keys: 1, bytes: 80, bytesWithoutExpiry: 0 };
    store.usage = { total, prefixes: [], unlistedBytesMax: 2, keys: [], quotas: [], missingMembers: [] };
    const { stdout } = await runCli(store, ['doctor', '--endpoints', 'a:1']);
    expect(stdout).toContain('stands out: each takes at most about 2 B of 80 B');
  });

  it('says how large the prefixes beside the largest can be if memory is short', async () => {
    const store = clusterWith({ memoryBytes: 85 });
    const total = { name: Buffer.alloc(0), keys: 1, bytes: 80, bytesWithoutExpiry: 0 };
    const inner = ['a', 'b', 'c', 'd', 'e'].map((name) => ({
      ...total,
      name: Buffer.from(`big:${name}:`),
      bytes: 8,
    }));
    const prefixes = [{ ...total, name: Buffer.from('big:'), bytes: 40 }, ...inner];
    const bounds = { unlistedBytesMax: 50, firstLevelUnlistedBytesMax: 2 };
    store.usage = { total, prefixes, ...bounds, keys: [], quotas: [], missingMembers: [] };
    const { stdout } = await runCli(store, ['doctor', '--endpoints', 'a:1']);
    expect(stdout).toContain('(8 B, 10 %); each other prefix of the first level takes at most about 2 B');
  });

  it('says why a member does not answer', async () => {
    const store = clusterWith({});
    store.statuses['b:1'] = new KvError('unavailable', 'refused');
    store.allVitals['a:1'] = { ...vitals, security, membersDown: ['node2'] };
    const { stdout } = await runCli(store, ['doctor', '--json', '--endpoints', 'a:1']);
    expect(JSON.parse(stdout)).toContainEqual({
      severity: 'problem',
      what: 'node2 does not answer: refused',
      advice: expect.stringContaining('Start it'),
      remedies: [{ action: 'start', id: 'node2' }],
    });
  });

  it('advises a recovery where a quorum does not come back by itself', async () => {
    const store = clusterWith({});
    store.statuses['b:1'] = new KvError('unavailable', 'refused');
    const { stdout } = await runCli(store, ['doctor', '--json', '--endpoints', 'a:1']);
    expect((JSON.parse(stdout) as unknown[])[0]).toMatchObject({
      advice: expect.stringContaining('kv recover'),
      remedies: [{ action: 'start', id: 'node2' }, { action: 'recover' }],
    });
  });
});

it('kv status --watch goes on while a node is down, and ends well with Ctrl-C', async () => {
  const store = clusterWith({});
  const interrupt = new AbortController();
  const pauses: number[] = [];
  const sleep = (delayMs: number) => {
    store.statuses['a:1'] = new KvError('unavailable', 'refused');
    if (pauses.push(delayMs) === 3) interrupt.abort();
    return Promise.resolve();
  };
  const { code, stdout } = await runCli(store, ['status', '--watch', '--endpoints', 'a:1'], {
    io: { sleep, signal: interrupt.signal },
  });
  expect([code, pauses[0], stdout.match(/serving|no answer/g)]).toEqual([
    0,
    2_000,
    ['serving', 'no answer', 'no answer'],
  ]);
});

describe('the job queues in kv doctor', () => {
  /** Runs the doctor with a client that answers `usage` in this way, and cannot list keys. */
  function runWith(usage: () => Promise<unknown>) {
    const store = clusterWith({});
    const namespace = () => ({ prefix: 'queue:' });
    const connect: FakeStore['connect'] = (...given) =>
      Object.assign(store.connect(...given), { usage, namespace });
    return runCli(store, ['doctor', '--endpoints', 'a:1', '--timeout-ms', '1'], { io: { connect } });
  }

  it('lists no keys of a cluster without queues, because that would make the nodes sort them', async () => {
    const { stdout } = await runWith(() => Promise.resolve({ total: { keys: 0 } }));
    expect(stdout).toContain('nothing is wrong');
  });

  it('gives up after --timeout-ms, and says that not all queues were checked', async () => {
    expect(await runWith(() => new Promise(() => undefined))).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('not all job queues were checked: that takes more than 1 ms'),
    });
  });
});
