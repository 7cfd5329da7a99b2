import { expect, test } from '@jest/globals';

import { answerWithinMs, backlogMin } from '../src/limits.js';
import { createStage, holdBack, until } from './stage.js';

const stage = createStage();
const keysOf = (name: string, count: number) =>
  Array.from({ length: count }, (_, index) => `${name}${index}`);
/** This many writes fill the backlog. */
const writes = backlogMin / 4;

test('pipelines wait in their sockets while the backlog is full, and a single command passes them', async () => {
  const scene = await stage.scene();
  const [one, two, three] = await Promise.all([scene.connect(), scene.connect(), scene.connect()]);
  const held = holdBack(scene, ({ method }) => method === 'increment');

  const first = one.pipeline(...keysOf('INCR a', writes));
  await until(() => scene.calls.length === writes);
  const second = two.pipeline(...keysOf('INCR b', 100));
  await until(() => scene.calls.length > writes);

  expect(await three.send('SET', 'k', 1)).toBe('+OK');
  expect(scene.calls).toHaveLength(writes + 2);
  held.release();
  expect(new Set([...(await first), ...(await second)])).toEqual(new Set([':1']));
});

test('a command with many keys is refused as a whole if it finds no room in time', async () => {
  const scene = await stage.scene();
  const [one, two, three] = await Promise.all([scene.connect(), scene.connect(), scene.connect()]);
  const held = holdBack(scene, () => true);
  const earlier = [one.send('DEL', ...keysOf('a', writes)), two.send('DEL', ...keysOf('b', writes))];
  await until(() => scene.calls.length === 2 * writes);

  let reply: string | undefined;
  void three.send('DEL', ...keysOf('c', 100)).then((text) => (reply = text));
  await until(() => (scene.skippedMs += answerWithinMs / 10) > 0 && reply);

  expect(reply).toMatch(/^-TRYAGAIN .* the cluster is overloaded/);
  expect(scene.calls).toHaveLength(2 * writes);
  held.release();
  await Promise.all(earlier);
});
