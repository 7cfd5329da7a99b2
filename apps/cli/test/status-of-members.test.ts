import { describe, expect, it } from '@jest/globals';
import type { ClusterMember, NodeStatus } from '@kv/client';
import { KvError } from '@kv/errors';

import type { CliIo } from '../src/index.js';
import { FakeStore, runCli } from './fake-io.js';

function statusOf(id: string, clusterId = 'c1'): NodeStatus {
  return {
    ...{ id, clusterId, version: '0.1.0', uptimeMs: 1, serving: true, durability: 'always', serverTimeMs: 1 },
    ...{ keys: 0, tombstones: 0, memoryBytes: 1, memoryBytesMax: 2, logBytes: 1, damagedPartitions: [] },
  };
}

/** The members are node1 at a:1, node2 at b:1, which is down, and those given. */
async function status(words: string, statuses: FakeStore['statuses'], more: ClusterMember[] | KvError = []) {
  const store = new FakeStore();
  store.statuses = statuses;
  const connect: CliIo['connect'] = (endpoints, options) => {
    const client = store.connect(endpoints, options);
    return {
      ...client,
      async describe() {
        if (more instanceof KvError) throw more;
        const cluster = await client.describe();
        return { ...cluster, members: [...cluster.members, ...more] };
      },
    };
  };
  const result = await runCli(store, ['status', ...words.split(' ')], { io: { connect } });
  const lines = result.stdout.trimEnd().split('\n').slice(1);
  return { ...result, rows: lines.map((line) => line.split(/ {2,}/).slice(0, 3).join(' ')) };
}

const both = { 'a:1': statusOf('node1'), 'b:1': statusOf('node2') };
const node3: ClusterMember = { id: 'node3', number: 3, address: 'c:1', zone: '', state: 'up' };

describe('kv status', () => {
  it('hints at --all on standard error if members are not shown', async () => {
    expect(await status('--endpoints a:1', both)).toMatchObject({
      ...{ code: 0, rows: ['a:1 node1 serving'] },
      stderr: 'Not all of the 2 nodes are shown. kv status --all shows every node.\n',
    });
  });

  it.each([
    '--endpoints a:1,b:1',
    '--endpoints a:1,alias:1',
    '--endpoints a:1 --json',
    '--endpoints a:1 --all',
  ])('gives no hint with %s', async (words) => {
    expect(await status(words, { ...both, 'alias:1': both['b:1'] })).toMatchObject({ code: 0, stderr: '' });
  });
});

describe('kv status --all', () => {
  it('shows each member once, also under another address or of an earlier release', async () => {
    const statuses = { 'alias:1': statusOf('node1'), 'b:1': statusOf('node2', '') };
    expect(await status('--all --endpoints alias:1,unused:1', statuses)).toMatchObject({
      ...{ code: 0, stderr: '', rows: ['alias:1 node1 serving', 'b:1 node2 serving'] },
    });
  });

  it('shows the round trips of each member, and none for an older node', async () => {
    const roundTrips = [{ id: 'node2', roundTripMs: 70.2 }];
    const statuses = { ...both, 'a:1': { ...both['a:1'], roundTrips } };
    const { stdout } = await status('--all --endpoints a:1', statuses);
    expect(stdout).toMatch(/ROUND TRIPS\n.* node2 70\.2 ms\n.* -\n$/);
    const printed: unknown = JSON.parse((await status('--all --json --endpoints a:1', statuses)).stdout);
    expect(printed).toMatchObject([{ roundTrips }, expect.not.objectContaining({ roundTrips })]);
  });

  it('shows the round trips to more than eight members as a range', async () => {
    const roundTrips = Array.from({ length: 9 }, (_, index) => ({ id: `n${index}`, roundTripMs: index + 1 }));
    const { stdout } = await status('--all --endpoints a:1', {
      ...both,
      'a:1': { ...both['a:1'], roundTrips },
    });
    expect(stdout).toContain(' 1 to 9 ms\n');
  });

  it('names the members that do not answer', async () => {
    const statuses = { 'a:1': both['a:1'] };
    expect(await status('--all --endpoints a:1', statuses, [node3])).toMatchObject({
      code: 3,
      rows: ['a:1 node1 serving', 'b:1 node2 no answer', 'c:1 node3 no answer, but up for its peers'],
    });
    expect(JSON.parse((await status('--all --json --endpoints a:1', statuses)).stdout)).toMatchObject([
      { endpoint: 'a:1', id: 'node1', serving: true, member: { state: 'up' } },
      { endpoint: 'b:1', id: 'node2', error: { code: 'unavailable' }, member: { state: 'down' } },
    ]);
  });

  it('does not take a node of another cluster for the member whose address it has', async () => {
    const { code, stderr } = await status('--all --endpoints a:1', {
      ...both,
      'b:1': statusOf('node2', 'c2'),
    });
    expect([code, stderr]).toEqual([3, expect.stringContaining('another node answers there')]);
  });

  it('sends no token to an added address that no member reaches', async () => {
    const added = { ...node3, state: 'down', role: 'waiting' } as const;
    const { rows } = await status('--all --endpoints a:1', { ...both, 'c:1': statusOf('node3') }, [added]);
    expect(rows).toContain('c:1 node3 no answer');
  });

  it('shows the endpoints and fails if none lists the members', async () => {
    expect(await status('--all --endpoints a:1', both, new KvError('timeout', 'late'))).toMatchObject({
      ...{
        code: 3,
        rows: ['a:1 node1 serving'],
        stderr: expect.stringContaining('only the endpoints are shown'),
      },
    });
  });
});
