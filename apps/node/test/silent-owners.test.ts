/** Removals beside an owner that is down, and so cannot say whether it has the memory for them. */
import { afterEach, expect, it } from '@jest/globals';
import { ChangeRequest } from '@kv/proto';

import { openSealedJson, sealJson } from '../src/files/sealed-json.js';
import type { NodeOptions } from '../src/index.js';
import { createInMemoryCluster, type InMemoryCluster, until } from './in-memory-cluster.js';
import { sleep } from './virtual-time.js';

/** The members a and b share zone x. Each holds about 600 kB, and would hold twice that without the other. */
const zones = { a: 'x', b: 'x', c: 'y', d: 'y', e: 'z', f: 'z' };
const ids = Object.keys(zones) as (keyof typeof zones)[];
const peers = ids.map((id) => ({ id, address: `${id}:1` }));
const small = { memoryBytesMax: 1_000_000 };
const large = { memoryBytesMax: 2_000_000 };
let cluster: InMemoryCluster;

afterEach(() => cluster.stop());

const change = (request: Partial<ChangeRequest>) => cluster.node('f').change(ChangeRequest.create(request));
const stop = (...stopped: string[]) =>
  Promise.all(stopped.map((id) => cluster.node(id).stop({ drainMs: 0 })));
const untilOwnersAre = (owners: string) =>
  until(() => {
    const members = cluster.node('f').members();
    return members.map(({ id, role }) => role ?? id).join('') === owners;
  });

function start(id: keyof typeof zones, options: Partial<NodeOptions>) {
  return cluster.start(id, { peers, zone: zones[id], changeNoProgressMs: 1_000, ...options });
}

async function startFilled(optionsOf: (id: string) => Partial<NodeOptions>): Promise<void> {
  cluster = createInMemoryCluster(7);
  await Promise.all(ids.map(async (id) => (await start(id, optionsOf(id))).serving()));
  await sleep(5_000);
  const write = { value: Buffer.alloc(5_000), consistency: 'all', wantPrevious: false } as const;
  for (let index = 0; index < 200; index += 1)
    await cluster.node('f').coordinator.put({ key: Buffer.from(`key${index}`), ...write });
}

/** Leaves `members.json` as releases before 0.17 wrote it. */
function forgetLimits(id: string): void {
  const disk = cluster.disk(id);
  const path = disk.paths().find((each) => each.endsWith('members.json'))!;
  const fields = openSealedJson(disk.contents(path))!;
  const remembered = (fields['remembered'] as object[]).map((entry) => ({
    ...entry,
    memoryBytesMax: undefined,
  }));
  disk.replace(path, sealJson({ ...fields, remembered }));
}

it.each([
  ['all members are as small', () => small],
  ['only that owner is small', (id: string) => (id === 'b' ? small : large)],
])('refuses a removal that would overfill a stopped owner, and its preview, if %s', async (_, optionsOf) => {
  await startFilled(optionsOf);
  await stop('a', 'b');

  for (const dryRun of [true, false]) {
    await expect(change({ remove: ['a'], dryRun })).rejects.toMatchObject({
      code: 'invalid-argument',
      message: expect.stringMatching(/^b does not answer.* last known limit is 1000000 .*kv node replace/),
    });
  }
});

it('remembers the limit of a stopped owner across a restart', async () => {
  await startFilled((id) => (id === 'b' ? small : large));
  await stop('a', 'b', 'f');
  await (await start('f', large)).serving();

  await expect(change({ remove: ['a'] })).rejects.toThrow(/last known limit is 1000000 /);
});

it('judges by the smallest limit of the others if nobody remembers that of the stopped owner, and says so', async () => {
  const optionsOf = (id: string) => (id === 'c' ? small : large);
  await startFilled(optionsOf);
  await stop(...ids);
  const restarted = ids.slice(2);
  for (const id of restarted) forgetLimits(id);
  await Promise.all(restarted.map(async (id) => (await start(id, optionsOf(id))).serving()));
  await sleep(2_000);

  await expect(change({ remove: ['a'] })).rejects.toThrow(/the replicas that answer suggest only 1000000 /);
});

it('removes a member beside a stopped owner that has room, even if all others are smaller', async () => {
  await startFilled((id) => (id === 'b' ? large : small));
  await stop('a', 'b');

  await change({ remove: ['a'] });

  await untilOwnersAre('bcdef');
});

it('replaces the member whose removal is refused, while its zone is still down', async () => {
  await startFilled(() => small);
  await stop('a', 'b');

  await change({ remove: ['a'], add: { id: 'g', address: 'g:1', zone: 'x', weight: 1 } });
  await cluster.start('g', { ...small, peers: undefined, join: 'f:1' });

  await untilOwnersAre('bcdefg');
});

it.each([
  ['is lighter', { zone: 'x', weight: 0.01 }],
  ['is in another zone', { zone: 'y', weight: 1 }],
])('refuses a replacement that would overfill a stopped owner because the newcomer %s', async (_, place) => {
  await startFilled(() => small);
  await stop('a', 'b');

  const add = { id: 'g', address: 'g:1', ...place };
  await expect(change({ remove: ['a'], add })).rejects.toThrow(/^b does not answer.*--zone and --weight/);
});

it('takes a stopped owner of a higher weight for larger, if its limit is unknown', async () => {
  await startFilled((id) => (id === 'b' ? { ...large, weight: 2 } : small));
  await stop('a', 'b', 'f');
  await (await start('f', small)).serving();

  await change({ remove: ['a'] });

  await untilOwnersAre('bcdef');
});

it('counts on eviction only as far as a running member needs it too', async () => {
  await startFilled(() => ({ ...small, evictPrefixes: ['key'] }));
  await stop('b');

  await expect(change({ remove: ['a'] })).rejects.toThrow('b does not answer');
  await change({ remove: ['a', 'c'] });

  await untilOwnersAre('bdef');
});
