import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { text } from 'node:stream/consumers';

import { afterAll, describe, expect, it } from '@jest/globals';
import type { WriteResult } from '@kv/console';

import { startGrpcNode } from './grpc-node.js';

const { node, logger } = await startGrpcNode({ httpPort: 0 });
afterAll(() => node.stop());

async function ask(path: string, body?: string, more: Record<string, string> = {}) {
  const headers = { 'content-type': 'application/json', ...more };
  const sent = request({
    host: '127.0.0.1',
    port: node.httpPort,
    path,
    method: body === undefined ? 'GET' : 'POST',
    headers,
    agent: false,
  });
  const [response] = (await once(sent.end(body), 'response')) as [IncomingMessage];
  return { status: response.statusCode, body: await text(response) };
}

describe('the HTTP port', () => {
  it('counts each call, its errors and its latency for Prometheus', async () => {
    await ask('/api/put', '{"key":"a","text":"1"}');
    await ask('/api/put', '{"key":"","text":"1"}');
    const lines = (await ask('/metrics?x=1')).body.split('\n');
    expect(lines).toEqual(
      expect.arrayContaining([
        '# TYPE kv_call_duration_seconds histogram',
        'kv_call_duration_seconds_bucket{service="kv",call="putIf",le="+Inf"} 2',
        'kv_call_duration_seconds_count{service="kv",call="putIf"} 2',
        'kv_call_errors_total{service="kv",call="putIf",code="invalid-argument"} 1',
        'kv_overload_refusals_total{call="put"} 0',
        '# TYPE kv_disk_sync_duration_seconds histogram',
        'kv_keys 1',
        'kv_sick 0',
        'kv_purged_records_total 0',
        'kv_queued_requests 0',
        'kv_member_up{member="node1"} 1',
        'kv_failovers_total{member="node1"} 0',
        'kv_unreachable_partitions 0',
      ]),
    );
    expect(lines.filter((line) => !/^(|# .*|\w+(\{.*\})? \d[\d.e+-]*)$/.test(line))).toEqual([]);
  });

  it.each<Record<string, string>>([
    { host: 'rebound.example' },
    { host: '127.0.0.1.example' },
    { origin: 'http://127.0.0.1:1' },
    { origin: 'null' },
    { 'sec-fetch-site': 'cross-site' },
    { 'content-type': 'text/plain; application/json' },
  ])('does nothing for another web page: %j', async (headers) => {
    expect(await ask('/api/put', '{"key":"b","text":"1"}', headers)).toMatchObject({ status: 403 });
    expect(await ask('/api/change-queue', '{"name":"mail","action":"pause"}', headers)).toMatchObject({
      status: 403,
    });
    expect(await ask('/api/queue', '{"name":"mail"}', headers)).toMatchObject({ status: 403 });
    for (const key of ['b', 'queue:mail:live:paused'])
      expect((await ask('/api/get', JSON.stringify({ key }))).body).toContain('"found":false');
  });

  it('stores a value of 8 MiB, shows its start, and refuses a larger one', async () => {
    const put = (bytes: number) => ask('/api/put', `{"key":"large","text":"${'v'.repeat(bytes)}"}`);
    expect(await put(8 * 2 ** 20)).toMatchObject({ status: 200 });
    expect(await put(8 * 2 ** 20 + 1)).toMatchObject({ status: 400 });
    const { body } = await ask('/api/get', '{"key":"large"}');
    expect(JSON.parse(body)).toMatchObject({ bytes: 8 * 2 ** 20, isCut: true });
  });

  it('writes only over the version that it is given, and says what the key then holds', async () => {
    const post = async <Answer = WriteResult>(route: string, fields: object) =>
      JSON.parse((await ask(`/api/${route}`, JSON.stringify({ key: 'c', ...fields }))).body) as Answer;
    const first = await post('put', { text: 'first', ttlMs: 600_000 });
    expect(first).toEqual({ isApplied: true, stored: await post('get', {}) });
    const ifVersion = first.stored.version;
    const { stored } = await post('put', { text: 'second', ifVersion });
    expect(stored).toEqual(await post('get', {}));
    expect(stored).toMatchObject({ text: 'second', expiresAtMs: first.stored.expiresAtMs });

    for (const fields of [{ text: 'late' }, { text: 'late', ifVersion }, { ttlMs: 0, ifVersion }])
      expect(await post('put', fields)).toEqual({ isApplied: false, stored });
    expect(await post('delete', { ifVersion })).toEqual({ isApplied: false, stored });
    expect(await post('delete', { ifVersion: stored.version })).toMatchObject({ isApplied: true });
    expect(await post('put', { ifVersion })).toMatchObject({ isApplied: false, stored: { found: false } });
  });

  it('answers probes under any name, and the console through a tunnel', async () => {
    expect(await ask('/readyz', undefined, { host: 'kv.example' })).toEqual({ status: 200, body: 'ready\n' });
    expect(await ask('/metrics', undefined, { host: 'kv.example' })).toMatchObject({ status: 403 });
    expect(await ask('/', undefined, { host: 'localhost:9000' })).toMatchObject({ status: 200 });
  });

  it.each([
    ['/api/get', '{', 400, 'expected JSON'],
    ['/api/get', 'null', 400, 'key: expected text'],
    ['/api/put', '{"key":"a","text":"\\ud800"}', 400, 'text: expected text'],
    ['/api/put', '{"key":"a"}', 400, 'text: expected text'],
    ['/api/put', '{"key":"a","text":"","encoding":"hex"}', 400, 'encoding: expected'],
    ['/api/put', '{"key":"a","text":"","ttlMs":"1"}', 400, 'ttlMs: expected a whole number'],
    ['/api/change-queue', '{"name":"a","action":"work"}', 400, 'action: expected pause'],
    ['/api/change-queue', '{"name":"a:b","action":"pause"}', 400, 'have a colon'],
    ['/api/change-queue', '{"name":"a","action":"pause","group":null}', 400, 'group: expected text'],
    ['/api/change-queue', '{"name":"a","action":"pause","group":""}', 400, 'group: '],
    ['/api/put', '{"key":"a","text":"","ifVersion":"1"}', 400, 'ifVersion: expected a version'],
    ['/api/delete', '{"key":"a"}', 400, 'ifVersion: expected text'],
    ['/api/explain', '{"key":""}', 400, 'the key is empty'],
    ['/api/delete', undefined, 405, 'expected POST'],
    ['/../package.json', undefined, 404, 'not found'],
  ])('says what is wrong with %s %s', async (path, body, status, problem) => {
    expect(await ask(path, body)).toEqual({ status, body: expect.stringContaining(problem) });
    expect(logger.entries.filter(({ level }) => level === 'error')).toEqual([]);
  });

  it('refuses a large request before it is read', async () => {
    expect(await ask('/api/put', '', { 'content-length': '20000000' })).toMatchObject({ status: 400 });
  });

  it('names its own flag when it is taken', async () => {
    await expect(startGrpcNode({ httpPort: node.httpPort })).rejects.toThrow('choose another --http-port');
  });
});
