import { expect, test } from '@jest/globals';
import { KvError } from '@kv/client';

import { answerWithinMs, joinedKeysMax, operationMsMin, pipelinedKeysMax } from '../src/limits.js';
import { codeOf, createStage, holdBack, type Scene, until } from './stage.js';

const stage = createStage();
const keysOf = (name: string, count: number) =>
  Array.from({ length: count }, (_, index) => `${name}${index}`);

/** Begins back pressure, and returns the function that ends it. */
function press(scene: Scene): () => void {
  let resolve!: () => void;
  scene.drained = new Promise((each) => (resolve = each));
  return () => {
    scene.drained = undefined;
    resolve();
  };
}

test('a pipeline waits in its socket until the client has drained, and a single command passes it', async () => {
  const scene = await stage.scene({ unordered: true });
  const held = holdBack(scene, ({ method }) => method === 'increment');
  const drain = press(scene);

  const replies = (await scene.connect()).pipeline(...keysOf('INCR a', 100));
  await held.reached;

  expect(await (await scene.connect()).send('SET', 'k', 1)).toBe('+OK');
  expect(scene.calls).toHaveLength(2);
  drain();
  await until(() => scene.calls.length === 101);
  held.release();
  expect(new Set(await replies)).toEqual(new Set([':1']));
});

test('an MGET of any size is served beside MSETs that keep the client busy', async () => {
  const scene = await stage.scene();
  const held = holdBack(scene, ({ method }) => method === 'transaction');
  press(scene);
  const writes = keysOf('w', 20).map(async (name) =>
    (await scene.connect()).send('MSET', ...keysOf(`${name}:`, 20)),
  );
  await until(() => scene.calls.length === writes.length);

  const replies = await (
    await scene.connect()
  ).pipeline(...[17, 1000].map((count) => ['MGET', ...keysOf('k', count)]));

  expect(replies.map(codeOf)).toEqual(['*17', '*1000']);
  held.release();
  await Promise.all(writes);
});

test('a command with many keys is refused as a whole if others of its size leave it no room in time', async () => {
  const scene = await stage.scene();
  const [one, two, three] = await Promise.all([scene.connect(), scene.connect(), scene.connect()]);
  const held = holdBack(scene, ({ key }) => /^[abc]/.test(key));
  const writes = pipelinedKeysMax / 2;
  press(scene);
  const earlier = [one.send('DEL', ...keysOf('a', writes)), two.send('DEL', ...keysOf('b', writes))];
  await until(() => scene.calls.length === 2 * writes);

  let reply: string | undefined;
  void three.send('DEL', ...keysOf('c', writes)).then((text) => (reply = text));
  await until(() => (scene.skippedMs += answerWithinMs / 10) > 0 && reply);

  expect(reply).toMatch(/^-TRYAGAIN .* the cluster is overloaded/);
  expect(scene.calls).toHaveLength(2 * writes);
  expect(await three.send('DEL', ...keysOf('small', 100))).toBe(':0');
  held.release();
  await Promise.all(earlier);
});

test('a DEL waits for others of its size, but not for those that are stuck', async () => {
  const scene = await stage.scene();
  const [one, two] = await Promise.all([scene.connect(), scene.connect()]);
  const held = holdBack(scene, ({ key }) => key.startsWith('stuck'));
  const stuck = one.send('DEL', ...keysOf('stuck', pipelinedKeysMax));
  await held.reached;

  const replies = two.pipeline('GET k', ['DEL', ...keysOf('k', pipelinedKeysMax)]);
  await until(() => scene.calls.length > pipelinedKeysMax);
  expect(scene.calls).toHaveLength(pipelinedKeysMax + 1);
  scene.skippedMs += operationMsMin + 1;

  expect(await replies).toEqual(['$-1', ':0']);
  held.release();
  await stuck;
});

test('behind a slow commit, no commit begins with less time than it may take, but a GET is still served', async () => {
  const scene = await stage.scene({ unordered: true });
  const held = holdBack(scene, ({ method }) => method === 'transaction');
  const first = (await scene.connect()).send('MSET', 'k', 1, 'a', 1);
  await held.reached;
  const second = (await scene.connect()).pipeline('MSET k 2 b 2', 'GET k', 'GET queued');
  await until(() => scene.calls.length === 2);

  scene.skippedMs = answerWithinMs - 2 * operationMsMin;
  const third = (await scene.connect()).pipeline('MSET k 3 c 3', 'GET later');
  await until(() => scene.calls.length === 3);
  held.release();

  expect([await first, ...(await second)].map(codeOf)).toEqual(['+OK', '-TRYAGAIN', '$1', '$-1']);
  expect(await third).toEqual(['+OK', '$-1']);
  const commits = scene.calls.filter(({ method }) => method === 'transaction');
  expect(commits.map(({ options }) => options['timeoutMs'])).toEqual([answerWithinMs, answerWithinMs]);
});

test.each([
  ['SET a 1', '+OK'],
  ['LSET a 0 1', '-ERR'],
])('nothing of a pipeline is refused for the time that its %s has taken', async (slow, reply) => {
  const scene = await stage.scene({ unordered: true });
  const held = holdBack(scene, ({ key }) => key === 'a');
  const { intercept } = scene;
  scene.intercept = (call, proceed) =>
    call.key === 'shed' && scene.skippedMs === 0
      ? Promise.reject(new KvError('overloaded', 'the cause', { outcome: 'not-applied' }))
      : intercept(call, proceed);
  const replies = (await scene.connect()).pipeline(slow, 'SET a 2', 'INCR shed', 'INCR shed');
  await held.reached;
  const other = (await scene.connect()).pipeline('GET a', 'GET queued');
  await until(() => scene.calls.some(({ key }) => key === 'queued'));

  scene.skippedMs = answerWithinMs - 1;
  expect((await other).map(codeOf)).toEqual(['-TRYAGAIN', '$-1']);
  held.release();

  expect((await replies).map(codeOf)).toEqual([reply, '+OK', ':1', ':2']);
});

test('a pipeline of commits pauses before the client has seen any of them', async () => {
  const scene = await stage.scene({ unordered: true });
  const held = holdBack(scene, () => true);
  const msets = keysOf('k', 3).map((name) => ['MSET', ...keysOf(`${name}:`, 2 * joinedKeysMax)]);

  const replies = (await scene.connect()).pipeline(...msets);
  await until(() => scene.calls.length >= 2);

  expect(scene.calls).toHaveLength(2);
  held.release();
  expect(await replies).toEqual(['+OK', '+OK', '+OK']);
});
