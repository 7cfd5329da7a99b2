import { expect, test } from '@jest/globals';
import { KvError } from '@kv/client';

import { answerWithinMs, largeCommandWindow, pipelinedKeysMax } from '../src/limits.js';
import { codeOf, createStage, errorOfExec, holdBack, type Scene, until } from './stage.js';

const stage = createStage();
const keysOf = (count: number): string[] => Array.from({ length: count }, (_, index) => `page:${index}`);

/** Every key exists until it is deleted. Each round trip to the cluster takes 100 ms of the gateway's clock. */
function slowCluster(scene: Scene): Set<string> {
  const deleted = new Set<string>();
  const entry = { value: Buffer.from('v'), version: { timestamp: 1, node: 1 } };
  let roundTrip: Promise<void> | undefined;
  scene.intercept = async ({ method, key }) => {
    await (roundTrip ??= new Promise(setImmediate).then(() => {
      scene.skippedMs += 100;
      roundTrip = undefined;
    }));
    if (method === 'delete') deleted.add(key);
    return method === 'getEntry' ? entry : { applied: true };
  };
  return deleted;
}

test('one DEL deletes 20,000 keys, however long that takes while it advances', async () => {
  const scene = await stage.scene();
  const deleted = slowCluster(scene);

  const replies = await (await scene.connect()).pipeline(['DEL', ...keysOf(20_000)], 'DEL next');

  expect([replies, deleted.size]).toEqual([[':20000', ':1'], 20_001]);
  expect(scene.skippedMs).toBeGreaterThan(answerWithinMs);
});

test('a transaction deletes 20,000 keys side by side', async () => {
  const scene = await stage.scene({ allowNonAtomic: true });
  const deleted = slowCluster(scene);
  const deletes = keysOf(20_000).map((key) => `DEL ${key}`);

  const replies = await (await scene.connect()).pipeline('MULTI', ...deletes, 'EXEC');

  expect(replies.at(-1)).toBe(`*20000${' :1'.repeat(20_000)}`);
  expect(deleted.size).toBe(20_000);
  expect(scene.skippedMs).toBeLessThan(30_000);
});

test('a long chain of deletes that runs out of time is answered', async () => {
  const scene = await stage.scene({ allowNonAtomic: true });
  slowCluster(scene);
  const { intercept } = scene;
  scene.intercept = (call, proceed) => {
    if (call.method !== 'delete') return intercept(call, proceed);
    scene.skippedMs += answerWithinMs;
    return Promise.reject(new KvError('timeout', 'the cause', { outcome: 'not-applied' }));
  };
  const commands = keysOf(5000).flatMap((key) => [`DEL ${key}`, `GET ${key}`]);

  const replies = await (await scene.connect()).pipeline('MULTI', ...commands, 'EXEC');

  expect(codeOf(errorOfExec(replies.at(-1)))).toBe('-TRYAGAIN');
});

test('a command does not overtake a key of a large command that is not in flight yet', async () => {
  const scene = await stage.scene({ allowNonAtomic: true });
  const keys = keysOf(pipelinedKeysMax + 1);
  const last = keys.at(-1)!;
  const writes = holdBack(scene, ({ method }) => method === 'put');
  const mset = ['MSET', ...keys.flatMap((key) => [key, 1])];

  const replies = (await scene.connect()).pipeline('WATCH other', 'MULTI', mset, 'EXEC', `GET ${last}`);
  await until(() => scene.calls.length > largeCommandWindow);
  writes.release();

  expect((await replies).at(-1)).toBe('$1 1');
});
