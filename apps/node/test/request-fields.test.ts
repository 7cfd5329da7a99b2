/** Every way to send a field, against every way to get it wrong. */
import { afterAll, describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';
import {
  ClusterDefinition,
  kvErrorFromMessage,
  KVDefinition,
  SessionRequest,
  SessionResponse,
} from '@kv/proto';

import { as, rawClient, startSecuredNode } from './secured-node.js';

const node = await startSecuredNode({ admin: { admin: [''] }, narrow: { read: ['k'] } });
const client = rawClient(node);
afterAll(async () => {
  client.close();
  await node.stop({ drainMs: 0 });
});

type Fields = Readonly<Record<string, unknown>>;
type Send = (fields: Fields) => Promise<unknown>;

interface Method {
  readonly name: string;
  readonly requestType: { create(fields: never): unknown; encode(request: never): { finish(): Uint8Array } };
}

const key = Buffer.from('k');
const version = { timestamp: 1, node: 1 };

function unary({ name, requestType }: Method, { service = 'KV', user = 'admin' } = {}): Send {
  return (fields) => {
    const request = requestType.encode(requestType.create({ key, ...fields } as never) as never).finish();
    return client.first(`/kv.v1.${service}/${name}`, request, as(user));
  };
}

/** Sends the fields in a session, after a valid operation that must not fail with them. */
function inSession(name: string): Send {
  return async (fields) => {
    const operations = [
      { id: 1, get: { key } },
      { id: 2, [name]: { key, version, ...fields } },
    ];
    const request = SessionRequest.encode(SessionRequest.create({ operations })).finish();
    const results = [];
    for await (const answer of client.answers('/kv.v1.KV/Session', request, as('admin'))) {
      results.push(...SessionResponse.decode(answer).results);
    }
    expect(results.find(({ id }) => id === 1)?.get).toBeDefined();
    const { error } = results.find(({ id }) => id === 2)!;
    if (error !== undefined) throw kvErrorFromMessage(error);
  };
}

function byHttp(route: string): Send {
  return async (fields) => {
    const {
      key: named = key,
      value = key,
      ttlMs,
    } = fields as { key?: Buffer; value?: Buffer; ttlMs?: number };
    const response = await fetch(`http://127.0.0.1:${node.httpPort!}/api/${route}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...as('admin') },
      body: JSON.stringify({ key: String(named), text: String(value), ifVersion: '1-1', ttlMs }),
    });
    const { code, message, outcome } = (await response.json()) as KvError;
    if (!response.ok) throw new KvError(code, message, { outcome });
  };
}

const { methods } = KVDefinition;
const get = { Get: unary(methods.get), 'get in a session': inSession('get') };
const put = { Put: unary(methods.put), 'put in a session': inSession('put') };
const remove = { Delete: unary(methods.delete), 'delete in a session': inSession('delete') };
const ticket = { Ticket: unary(methods.ticket), 'ticket in a session': inSession('ticket') };
const touch = { Touch: unary(methods.touch), 'touch in a session': inSession('touch') };
const replicaWrite = { replica_write: inSession('replicaWrite') };
const scan = { Scan: unary(methods.scan), 'Scan of a prefix user': unary(methods.scan, { user: 'narrow' }) };
const range = {
  Range: unary(methods.range),
  'Range of a prefix user': unary(methods.range, { user: 'narrow' }),
};
const httpPut = { '/api/put': byHttp('put') };

const writes = {
  ...put,
  ...remove,
  ...ticket,
  ...touch,
  ...replicaWrite,
  ...httpPut,
  '/api/delete': byHttp('delete'),
};
const withKey = {
  ...writes,
  ...get,
  replica_read: inSession('replicaRead'),
  Explain: unary(ClusterDefinition.methods.explain, { service: 'Cluster' }),
  '/api/get': byHttp('get'),
  '/api/explain': byHttp('explain'),
};

const bytes = (length: number) => Buffer.alloc(length, 'k');
const quorum = 2;
const linearizable = 4;
const sessionPut = { 'put in a session': put['put in a session'] };

const table: readonly (readonly [string, Fields, string, Readonly<Record<string, Send>>])[] = [
  ['an empty key', { key: bytes(0) }, 'the key is empty', withKey],
  [
    'a long key',
    { key: Buffer.alloc(1_025, '\u001b') },
    'the key has 1025 bytes, the limit is 1024',
    withKey,
  ],
  [
    'a long value',
    { value: bytes(2 ** 23 + 1) },
    'the value has 8388609 bytes',
    { ...put, ...replicaWrite, ...httpPut },
  ],
  ['a tombstone with a value', { tombstone: true, value: key }, 'a tombstone has no value', replicaWrite],
  [
    'a negative time to live',
    { ttlMs: -1 },
    'the time to live must be from 0',
    { ...put, ...touch, ...replicaWrite, ...httpPut },
  ],
  [
    'a tombstone that expires',
    { tombstone: true, value: bytes(0), ttlMs: 1 },
    'a tombstone has no time to live',
    replicaWrite,
  ],
  [
    'too long a time to live',
    { ttlMs: 2 ** 43 + 1 },
    'the time to live must be from 0',
    { ...put, ...touch },
  ],
  [
    'a time to live beyond the safe integers',
    { ttlMs: 2 ** 60 },
    'the time to live must be from 0',
    sessionPut,
  ],
  [
    'an unknown level',
    { consistency: 9 },
    'there is no level 9',
    { ...get, ...put, ...remove, ...scan, ...range },
  ],
  [
    'a short operation id',
    { operationId: bytes(15) },
    'an operation id has 16 bytes',
    { ...put, ...remove, ...touch, ...replicaWrite },
  ],
  ['a lower bound that is no timestamp', { stampAbove: 2 ** 60 }, '', { ...put, ...remove, ...ticket }],
  ['an upper bound that is no timestamp', { stampNotAfter: 2 ** 60 }, '', { ...put, ...remove, ...ticket }],
  [
    'a version without a node',
    { consistency: linearizable, ticket: { timestamp: 1 }, version: { timestamp: 1 } },
    "version's node is 0",
    { ...put, ...remove, ...replicaWrite },
  ],
  [
    'a ticket at quorum',
    { ticket: version, consistency: quorum },
    'is for the level linearizable',
    { ...put, ...remove },
  ],
  ['a long prefix', { prefix: bytes(1_025) }, 'prefix has 1025 bytes', scan],
  ['a long cursor', { after: bytes(1_025) }, 'after has 1025 bytes', scan],
  ['a long first bound', { from: Buffer.alloc(1_026, 'a') }, 'from has 1026 bytes', range],
  ['a long last bound', { before: Buffer.alloc(1_026, 'z') }, 'before has 1026 bytes', range],
];

describe.each(table)('%s', (_, fields, cause, ways) => {
  it.each(Object.entries(ways))('is refused by %s', async (way, send) => {
    await expect(send(fields)).rejects.toMatchObject({
      code: 'invalid-argument',
      message: expect.stringContaining(cause),
      ...(way in writes && { outcome: 'not-applied' }),
    });
    await expect(send(fields)).rejects.not.toThrow(/\p{Control}/u);
  });
});

it.each(Object.entries(withKey).filter(([way]) => way !== 'replica_write'))(
  'the longest key is taken by %s',
  async (_, send) => {
    await expect(send({ key: bytes(1_024) })).resolves.not.toBeInstanceOf(Error);
  },
);

it.each([
  ['grpc-timeout', '99999999H'],
  ['kv-timeout-ms', '99999999999999'],
])('a deadline of thousands of years in %s is as good as none', async (header, deadline) => {
  const request = methods.get.requestType.encode(methods.get.requestType.create({ key })).finish();
  const headers = { ...as('admin'), [header]: deadline };
  await expect(client.first('/kv.v1.KV/Get', request, headers)).resolves.toBeDefined();
});

const other = Buffer.from('other');
const manyKeys = Array.from({ length: 1_025 }, (_, index) => ({ key: Buffer.from(`k${index}`) }));
const longKeys = Array.from({ length: 977 }, (_, index) => ({ key: Buffer.from(`${index}`.padEnd(1_024)) }));

describe.each<readonly [string, Fields]>([
  ['needs a check or a write', {}],
  ['at most 1024 keys', { writes: manyKeys }],
  ['at most 1024 keys', { writes: manyKeys.slice(1), checks: [{ key, ifAbsent: true }] }],
  ['at most 1000000 bytes in the keys', { writes: longKeys }],
  ['at most one write of each key', { writes: [{ key }, { key }] }],
  ['either if_absent or if_version', { checks: [{ key }] }],
  ['either if_absent or if_version', { checks: [{ key, ifAbsent: true, ifVersion: version }] }],
  ['the key is empty', { writes: [{ key }, {}] }],
  ['the key has 1044 bytes', { writes: [{ key }, { key: Buffer.alloc(1_044, 0xff) }] }],
  ['the value has 8388609 bytes', { writes: [{ key }, { key: other, value: bytes(2 ** 23 + 1) }] }],
  ['the time to live must be from 0', { writes: [{ key }, { key: other, ttlMs: -1 }] }],
  ['a tombstone has neither', { writes: [{ key, tombstone: true, value: key }] }],
  ['keep_ttl goes without ttl_ms', { writes: [{ key, keepTtl: true, ttlMs: 1 }] }],
])('a commit that breaks "%s"', (cause, fields) => {
  it.each([
    ['Commit', unary(methods.commit)],
    ['a session', inSession('commit')],
  ])('is refused by %s', async (_, send) => {
    await expect(send(fields)).rejects.toMatchObject({
      code: 'invalid-argument',
      outcome: 'not-applied',
      message: expect.stringContaining(cause),
    });
  });
});
