import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { createInterface } from 'node:readline';

import { afterAll, afterEach, expect, it } from '@jest/globals';
import type { ListLine } from '@kv/console';
import { createMemoryFileSystem, ticking } from '@kv/testing';

import type { Node } from '../src/index.js';
import { consoleLiveListsMax, consolePageKeysMax } from '../src/limits.js';
import { as, type Headers, startSecuredNode, writeUsers } from './secured-node.js';

const users = { all: { read: [''] }, some: { read: ['some/a', 'some/c'] } };
const fileSystem = createMemoryFileSystem();
const node = await startSecuredNode({ ...users, leaving: { read: [''] } }, {}, fileSystem);
afterAll(() => node.stop());

const open: IncomingMessage[] = [];
afterEach(async () => {
  for (const response of open.splice(0)) response.destroy();
  const metrics = () => fetch(`http://127.0.0.1:${node.httpPort!}/metrics`, { headers: as('all') });
  while (!(await (await metrics()).text()).includes('\nkv_watches 0\n')) await ticking.sleep(10);
});

async function list(body: object, headers: Headers = as('all'), { httpPort: port }: Node = node) {
  const sent = request({
    ...{ host: '127.0.0.1', port, path: '/api/list', method: 'POST', agent: false },
    headers: { 'content-type': 'application/json', ...headers },
  });
  const [response] = (await once(sent.end(JSON.stringify(body)), 'response')) as [IncomingMessage];
  open.push(response);
  const reader = createInterface({ input: response }).on('error', () => undefined);
  const lines = reader[Symbol.asyncIterator]();
  const next = async () => JSON.parse((await lines.next()).value as string) as ListLine;
  /** The lines up to the first of this type. */
  const until = async (type: ListLine['type']): Promise<ListLine[]> => {
    const line = await next();
    return line.type === type ? [line] : [line, ...(await until(type))];
  };
  return { response, next, until };
}

const put = (key: string, value = '') =>
  node.coordinator.put({
    key: Buffer.from(key),
    value: Buffer.from(value),
    consistency: 'quorum',
    wantPrevious: false,
  });
const keysOf = (line: ListLine) => (line.type === 'page' ? line.rows.map(({ key }) => key) : line);
const numbered = (prefix: string, count: number) =>
  Array.from({ length: count }, (_, number) => `${prefix}${100 + number}`);

it('tells the beginning and the size of a large value', async () => {
  await put('large', 'x'.repeat(1_000_000));
  expect(await (await list({ prefix: 'large' })).next()).toEqual({
    type: 'page',
    rows: [{ key: 'large', preview: `${'x'.repeat(120)}…`, bytes: 1_000_000, expiresAtMs: 0 }],
  });
});

it('pages through the prefixes that a user may read, and follows them alone', async () => {
  const [first, second] = [numbered('some/a', 15), numbered('some/c', 10)];
  await Promise.all([...first, 'some/b', ...second, 'some/d'].map((key) => put(key)));
  const page = await (await list({ prefix: '' }, as('some'))).next();
  expect(keysOf(page)).toEqual([...first, ...second.slice(0, 5)]);
  const last = await list({ prefix: '', after: page.type === 'page' && page.next }, as('some'));
  expect((await last.until('live')).map(keysOf)).toEqual([second.slice(5), { type: 'live' }]);
  await put('some/e');
  await put('some/cz');
  expect(keysOf((await last.until('page')).at(-1)!)).toEqual([...second.slice(5), 'some/cz']);
});

it('reads and sends nothing for changes beyond the page', async () => {
  const keys = numbered('wide/', 200);
  await Promise.all(keys.map((key) => put(key)));
  const { until } = await list({ prefix: 'wide/' });
  await until('live');
  const { watchReads } = node.coordinator.counters();
  await Promise.all(keys.slice(consolePageKeysMax + 1).map((key) => put(key, 'new')));
  await put(keys[0]!, 'new');
  expect((await until('page')).at(-1)).toMatchObject({ rows: { 0: { preview: 'new' } } });
  expect(node.coordinator.counters().watchReads - watchReads).toBe(1);
});

it('sends a hot page twice for each mark at most, and ends with its last state', async () => {
  const { until } = await list({ prefix: 'hot' });
  await until('live');
  const writing = new AbortController();
  const writer = (async () => {
    for (let count = 0; !writing.signal.aborted; count += 1)
      await Promise.all([put('hot', `${count}`), ticking.sleep(1)]);
    await put('hot', 'last');
  })();
  const lines = await until('live').finally(() => writing.abort());
  await writer;
  expect(lines.filter(({ type }) => type === 'page').length).toBeLessThanOrEqual(2);
  while (!JSON.stringify(await until('page')).includes('"last"'));
});

it('still lists beyond the limit of live lists, and says why that list is not live', async () => {
  const lists = await Promise.all(
    Array.from({ length: consoleLiveListsMax }, () => list({ prefix: 'none' })),
  );
  await Promise.all(lists.map(({ until }) => until('live')));
  expect(await (await list({ prefix: 'none' })).until('stale')).toEqual([
    { type: 'page', rows: [] },
    { type: 'stale', code: 'overloaded', message: 'this node keeps 64 lists live, which is its limit' },
  ]);
});

it('ends the list of a user who is removed', async () => {
  const { until } = await list({ prefix: 'none' }, as('leaving'));
  await until('live');
  writeUsers(fileSystem, users);
  expect((await until('stale')).at(-1)).toMatchObject({ code: 'unauthenticated' });
});

it.each([
  [{}, {}, 400, 'prefix: expected text'],
  [{ prefix: 'p'.repeat(1_025) }, {}, 400, 'the prefix has 1025 bytes, the limit is 1024'],
  [{ prefix: 'b', after: 'a' }, {}, 400, 'after: expected a key that begins with the prefix'],
  [{ prefix: '' }, { 'sec-fetch-site': 'cross-site' }, 403, 'other web pages may not use this port'],
])('says what is wrong with a request (%#)', async (body, headers, status, message) => {
  const { response, next } = await list(body, { ...as('all'), ...headers });
  expect([response.statusCode, await next()]).toMatchObject([status, { message }]);
});

it('does not hold up a stop', async () => {
  const stopping = await startSecuredNode(users);
  const { response, until } = await list({ prefix: '' }, as('all'), stopping);
  await until('live');
  const closed = new Promise((resolve) => response.once('close', resolve));
  // The drain time is far longer than this test may take.
  await stopping.stop({ drainMs: 3_600_000 });
  await closed;
});
