/** Every way into a node × every kind of caller × keys at the edges of a prefix, against a running node. */
import { afterAll, afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { type KvError, toKvError } from '@kv/errors';
import {
  ChangeRequest,
  CommitRequest,
  DeleteIfRequest,
  GetRequest,
  kvErrorFromMessage,
  Operation,
  packKeys,
  PreviousState,
  RangeRequest,
  SessionRequest,
  SessionResponse,
  TopRequest,
} from '@kv/proto';
import { createRecordingLogger } from '@kv/testing';
import { HealthState } from 'nice-grpc-server-health';

import { createRoutes, type RouteSources } from '../src/http/routes.js';
import type { NodeServices } from '../src/index.js';
import { servedMethods } from '../src/server/served-methods.js';
import { as, clusterSecret, type Headers, rawClient, startSecuredNode } from './secured-node.js';

/** The rights that a method needs are repeated here on purpose, and not taken from the code under test. */
type Need =
  | 'nothing'
  | 'identity'
  | 'membership'
  | 'read'
  | 'write'
  | 'read and write'
  | 'admin'
  | 'read of any'
  | 'write of a queue'
  | 'read of all'
  | 'admin of all';

const methods: Record<string, Need> = {
  '/kv.v1.KV/Get': 'read',
  '/kv.v1.KV/Scan': 'read',
  '/kv.v1.KV/Range': 'read',
  '/kv.v1.KV/Watch': 'read',
  '/kv.v1.KV/Export': 'read of all',
  '/kv.v1.KV/Put': 'write',
  '/kv.v1.KV/Delete': 'write',
  '/kv.v1.KV/Ticket': 'write',
  '/kv.v1.KV/Touch': 'write',
  '/kv.v1.KV/PutIf': 'read and write',
  '/kv.v1.KV/DeleteIf': 'read and write',
  '/kv.v1.KV/Increment': 'read and write',
  '/kv.v1.KV/Commit': 'read and write',
  '/kv.v1.KV/Session': 'identity',
  '/kv.v1.Cluster/Describe': 'identity',
  '/kv.v1.Cluster/Status': 'identity',
  '/kv.v1.Cluster/Check': 'identity',
  '/kv.v1.Cluster/Vitals': 'identity',
  '/kv.v1.Cluster/Usage': 'read',
  '/kv.v1.Cluster/Top': 'read',
  '/kv.v1.Cluster/Explain': 'admin',
  '/kv.v1.Cluster/Change': 'admin of all',
  '/kv.internal.v1.Replica/Link': 'membership',
  '/grpc.health.v1.Health/Check': 'nothing',
  '/grpc.health.v1.Health/Watch': 'nothing',
  '/grpc.reflection.v1.ServerReflection/ServerReflectionInfo': 'identity',
  '/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo': 'identity',
};
const operations: Record<string, Need> = {
  get: 'read',
  replicaRead: 'read',
  atomicRead: 'read',
  hold: 'read',
  put: 'write',
  delete: 'write',
  ticket: 'write',
  replicaWrite: 'write',
  set: 'write',
  touch: 'write',
  fence: 'write',
  putIf: 'read and write',
  deleteIf: 'read and write',
  increment: 'read and write',
  commit: 'read and write',
};
const routes: Record<string, Need> = {
  '/healthz': 'nothing',
  '/readyz': 'nothing',
  '/rebuilt': 'nothing',
  '/safe-to-restart': 'nothing',
  '/': 'identity',
  '/metrics': 'identity',
  '/api/ring': 'identity',
  '/api/overview': 'identity',
  '/api/get': 'read',
  '/api/list': 'read',
  '/api/usage': 'read',
  '/api/top': 'read',
  '/api/put': 'read and write',
  '/api/delete': 'read and write',
  '/api/explain': 'admin',
  // A queue that the user may not read looks absent.
  '/api/queue': 'read of any',
  '/api/change-queue': 'write of a queue',
};

/** No key has this version. */
const ifVersion = { timestamp: 1, node: 1 };

const inside = ['app:', 'app:\0', 'app:x', 'app:\u{10ffff}'];
const keys = [...inside, 'app', 'app9\u{10ffff}', 'app;', 'App:', '\0app:', 'xapp:'];

const callers: readonly { name: string; headers: Headers; has: readonly Need[] }[] = [
  { name: 'a stranger', headers: {}, has: [] },
  { name: 'an unknown user', headers: as('nobody'), has: [] },
  { name: 'a wrong token', headers: { authorization: 'Bearer admin.guess' }, has: [] },
  { name: 'a wrong secret', headers: { 'kv-cluster-secret': '# rotated' }, has: [] },
  { name: 'a user without rights', headers: as('monitor'), has: ['identity'] },
  { name: 'a reader', headers: as('reader'), has: ['identity', 'read', 'read of any'] },
  { name: 'a writer', headers: as('writer'), has: ['identity', 'write'] },
  {
    name: 'an admin',
    headers: as('admin'),
    has: ['identity', 'read', 'read of any', 'write', 'read and write', 'admin'],
  },
  { name: 'a member', headers: { 'kv-cluster-secret': clusterSecret }, has: ['membership'] },
];

const node = await startSecuredNode({
  monitor: {},
  reader: { read: ['app:'] },
  writer: { write: ['app:'] },
  admin: { admin: ['app:'] },
});
// A connection for each test: together they refuse or cancel more calls than HTTP/2 allows on one.
let client: ReturnType<typeof rawClient>;
beforeEach(() => {
  client = rawClient(node);
});
afterEach(() => client.close());
afterAll(() => node.stop({ drainMs: 0 }));

/** Clears the keys before an increment, because other operations leave values that are not counters. */
const clearKeys = () =>
  Promise.all(
    keys.map((key) =>
      node.coordinator.delete({ key: Buffer.from(key), consistency: 'quorum', wantPrevious: false }),
    ),
  );

const isOnKeys = (need: Need): boolean => ['read', 'write', 'read and write', 'admin'].includes(need);

function expected(has: readonly Need[], need: Need, key: string): string {
  if (need === 'nothing' || has.includes('membership')) return 'ok';
  if (has.length === 0) return 'unauthenticated';
  return has.includes(need) && (!isOnKeys(need) || inside.includes(key)) ? 'ok' : 'permission-denied';
}

const commitOn = (key: Buffer) => ({ checks: [{ key, ifVersion }], writes: [{ key }] });

function requestOf(path: string, need: Need, text: string): Uint8Array {
  const key = Buffer.from(text);
  if (path.endsWith('Session'))
    return SessionRequest.encode(SessionRequest.create({ operations: [{ id: 1 }] })).finish();
  if (path.endsWith('Range'))
    return RangeRequest.encode(RangeRequest.create({ from: key, before: Buffer.from(`${text}\0`) })).finish();
  if (path.endsWith('Change'))
    return ChangeRequest.encode(ChangeRequest.create({ replicationFactor: 1, dryRun: true })).finish();
  if (path.endsWith('Commit')) return CommitRequest.encode(CommitRequest.create(commitOn(key))).finish();
  if (path.endsWith('If')) return DeleteIfRequest.encode(DeleteIfRequest.create({ key, ifVersion })).finish();
  if (path.endsWith('Top')) return TopRequest.encode({ prefix: key, durationMs: 1 }).finish();
  if (path.endsWith('Export')) return requestOf('Scan', 'read', 'app:');
  // The key, or the prefix, is field 1 of each.
  return GetRequest.encode(GetRequest.create(isOnKeys(need) ? { key } : {})).finish();
}

/** One batch, with an operation for each key. */
async function batch(name: string, batchKeys: readonly string[], headers: Headers) {
  const { version: stored } = await node.coordinator.put({
    key: Buffer.from('app:x'),
    value: Buffer.from('4711'),
    consistency: 'quorum',
    wantPrevious: false,
  });
  const fields = {
    version: { ...stored, timestamp: stored.timestamp + 1 },
    operationId: Buffer.alloc(16, String(stored.timestamp)),
    ...(name === 'fence' ? { stampAbove: stored.timestamp, stampNotAfter: stored.timestamp + 1 } : {}),
  };
  const request = SessionRequest.create({
    operations: batchKeys
      .map((text) => Buffer.from(text))
      .map((key, id) => ({
        id,
        [name]: { key, ifVersion, ...fields, ...commitOn(key), keys: packKeys([{ key, omitsValue: false }]) },
      })),
  });
  const results = [];
  for await (const answer of client.answers(
    '/kv.v1.KV/Session',
    SessionRequest.encode(request).finish(),
    headers,
  )) {
    results.push(...SessionResponse.decode(answer).results);
  }
  return results.sort((a, b) => a.id - b.id);
}

it('has an entry for every method, every operation of a session, and every route', () => {
  const services = { kv: {}, cluster: {} } as NodeServices;
  const served = servedMethods(services, { healthState: HealthState(), logger: createRecordingLogger() });
  expect(new Set(served.keys())).toEqual(new Set(Object.keys(methods)));
  expect(new Set(Object.keys(Operation.create()))).toEqual(
    new Set(['id', 'timeoutMs', 'holdWaitMs', ...Object.keys(operations)]),
  );
  const routed = createRoutes({ services, files: new Map([['/', {}]]) } as unknown as RouteSources);
  expect(new Set(Object.keys(routed))).toEqual(new Set(Object.keys(routes)));
});

describe.each(callers)('$name', ({ headers, has }) => {
  it('gets from each method what its rights say', async () => {
    for (const [path, need] of Object.entries(methods)) {
      if (path.endsWith('Increment')) await clearKeys();
      for (const key of isOnKeys(need) ? keys : ['']) {
        const got = await client.first(path, requestOf(path, need, key), headers).then(
          () => 'ok',
          (error: unknown) => toKvError(error).code,
        );
        // A scan or watch of a shorter prefix is narrowed to the user's.
        const judged = /\/(Scan|Watch|Usage|Top)$/.test(path) && key === 'app' ? 'app:' : key;
        expect([path, key, got]).toEqual([path, key, expected(has, need, judged)]);
      }
    }
  });

  it('has each item of a batch decided by itself', async () => {
    for (const [name, need] of Object.entries(operations)) {
      if (name === 'increment') await clearKeys();
      const got = await batch(name, keys, headers).then(
        (results) => results.map(({ error }) => error?.code ?? 'ok'),
        (error: unknown) => keys.map(() => toKvError(error).code),
      );
      expect([name, got]).toEqual([name, keys.map((key) => expected(has, need, key))]);
    }
  });

  it('gets the same by HTTP, where the cluster secret counts for nothing', async () => {
    for (const [path, need] of Object.entries(routes)) {
      // Each answer of this route takes a second.
      for (const key of path === '/api/top' ? ['app:', 'xapp:'] : isOnKeys(need) ? keys : ['']) {
        const fields = { key, prefix: key, text: '', ifVersion: '1-1', name: 'mail', action: 'pause' };
        const isPost = isOnKeys(need) || path.endsWith('queue');
        const response = await fetch(`http://127.0.0.1:${node.httpPort!}${path}`, {
          headers: { ...headers, 'content-type': 'application/json' },
          ...(isPost ? { method: 'POST', body: JSON.stringify(fields) } : {}),
        });
        const isNarrowed = ['/api/list', '/api/usage', '/api/top'].includes(path);
        // A list never ends.
        if (path === '/api/list' && response.ok) await response.body!.cancel();
        const body = response.bodyUsed ? '' : await response.text();
        const got = response.ok || body.startsWith('not safe') ? 'ok' : (JSON.parse(body) as KvError).code;
        expect([path, key, got]).toEqual([
          path,
          key,
          expected(has.includes('membership') ? [] : has, need, isNarrowed && key === 'app' ? 'app:' : key),
        ]);
      }
    }
  });
});

it.each(['put', 'delete', 'replicaWrite', 'set'] as const)(
  '%s tells what it replaced only to those who may read it',
  async (name) => {
    const resultFor = async (user: string) => (await batch(name, ['app:x'], as(user)))[0]![name]!;
    expect(String((await resultFor('admin')).previousValue)).toBe('4711');
    expect(await resultFor('writer')).toMatchObject({
      previous: PreviousState.UNSPECIFIED,
      previousValue: Buffer.alloc(0),
    });
  },
);

it('a fence tells the sum of an increment only to those who may read it', async () => {
  const [key, operationId] = [Buffer.from('app:fenced'), Buffer.alloc(16, 1)];
  const update = { kind: 'increment', by: 7n, ttlMs: 0 } as const;
  const { version } = (await node.coordinator.update({ key, update, receiptId: operationId })).after!;
  const fence = { key, operationId, stampAbove: version.timestamp - 1, stampNotAfter: version.timestamp };
  const request = SessionRequest.encode(SessionRequest.create({ operations: [{ id: 1, fence }] })).finish();
  const answerTo = async (user: string) =>
    SessionResponse.decode(await client.first('/kv.v1.KV/Session', request, as(user))).results[0]!.fence;
  expect(await answerTo('admin')).toMatchObject({ version, sum: '7', previous: PreviousState.NONE });
  expect(await answerTo('writer')).toMatchObject({ version, sum: undefined, previous: undefined });
});

it.each([
  ['reader', 'app:held', 'permission-denied'],
  ['writer', 'other:held', 'permission-denied'],
  ['writer', 'app:held', undefined],
])('only a writer of a key lets its held writes go ahead: the %s of %s', async (user, key, code) => {
  const hold = { operationId: Buffer.alloc(16, 2), goAheadKey: Buffer.from(key) };
  const request = SessionRequest.encode(SessionRequest.create({ operations: [{ id: 1, hold }] })).finish();
  const { results } = SessionResponse.decode(await client.first('/kv.v1.KV/Session', request, as(user)));
  expect(results[0]!.error && kvErrorFromMessage(results[0]!.error).code).toBe(code);
});

it.each([
  ['reader', 'permission-denied'],
  ['writer', 'permission-denied'],
  ['admin', 'ok'],
])('the increment of a commit needs both rights: the %s gets %s', async (user, code) => {
  const writes = [{ key: Buffer.from('app:counter'), by: '1', tombstone: true, keepTtl: true }];
  const request = CommitRequest.encode(CommitRequest.create({ writes })).finish();
  const got = client.first('/kv.v1.KV/Commit', request, as(user)).then(
    () => 'ok',
    (error: unknown) => toKvError(error).code,
  );
  expect(await got).toBe(code);
});
