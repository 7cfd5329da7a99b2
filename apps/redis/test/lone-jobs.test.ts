import { expect, test } from '@jest/globals';

import { loneJobsPerKeyMax } from '../src/limits.js';
import { createStage, holdBack, until } from './stage.js';

const stage = createStage();

test('a GET does not wait for the SET of another connection, but for that of its own', async () => {
  const scene = await stage.scene();
  const [writer, reader] = await Promise.all([scene.connect(), scene.connect()]);
  const write = holdBack(scene, ({ method }) => method === 'put');

  const written = writer.pipeline('SET k new');
  await write.reached;
  expect(await reader.send('GET', 'k')).toBe(await reader.send('GET', 'absent'));
  const read = writer.pipeline('GET k');
  await reader.send('PING');
  write.release();

  expect([await written, await read]).toEqual([['+OK'], ['$3 new']]);
});

test('a few connections read one key side by side, and all others share the next read', async () => {
  const scene = await stage.scene({ unordered: true });
  await stage.kv().put('k', 'v');
  const clients = await Promise.all(Array.from({ length: 10 }, () => scene.connect()));
  const read = holdBack(scene, ({ key }) => key === 'k');

  const replies = clients.map((client, index) => client.pipeline('GET k', `GET after:${index}`));
  await until(() => scene.calls.filter(({ key }) => key.startsWith('after:')).length === clients.length);
  read.release();

  expect((await Promise.all(replies)).map(([reply]) => reply)).toEqual(clients.map(() => '$1 v'));
  expect(scene.calls.filter(({ key }) => key === 'k')).toHaveLength(loneJobsPerKeyMax + 1);
});

test('a command waits for the SET of its own connection, although that of another has ended', async () => {
  const scene = await stage.scene();
  const [quick, slow] = await Promise.all([scene.connect(), scene.connect()]);
  const releases = new Map<string, () => void>();
  scene.intercept = async ({ method, words }, proceed) => {
    if (method === 'put') await new Promise<void>((resolve) => releases.set(String(words[1]), resolve));
    return proceed();
  };

  const first = quick.send('SET', 'k', 1);
  await until(() => releases.has('1'));
  const second = slow.pipeline('SET k 10', 'INCR k');
  await until(() => releases.has('10'));
  releases.get('1')!();
  await first;
  expect(scene.calls.map(({ method }) => method)).not.toContain('increment');
  releases.get('10')!();

  expect(await second).toEqual(['+OK', ':11']);
});

test('a script that uses an undeclared key waits for a SET of that key', async () => {
  const scene = await stage.scene({ unordered: true });
  const client = await scene.connect();
  const script = "redis.call('get', KEYS[1]) return redis.call('get', 'undeclared')";
  await client.send('SCRIPT', 'LOAD', script);
  const write = holdBack(scene, ({ method }) => method === 'put');

  const replies = client.pipeline('SET undeclared new', ['EVAL', script, 1, 'declared']);
  await until(() => scene.calls.some(({ key }) => key === 'declared'));
  write.release();

  expect(await replies).toEqual(['+OK', '$3 new']);
});
