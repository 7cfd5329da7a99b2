import { expect, test } from '@jest/globals';

import { startGateway } from '../src/index.js';
import { outageMs } from '../src/limits.js';
import { createStage, refuse, type Scene, until } from './stage.js';

const stage = createStage();
const get = ({ gateway }: Scene, path: string) => fetch(`http://127.0.0.1:${gateway.httpPort}${path}`);
const samplesOf = async (scene: Scene) =>
  (await (await get(scene, '/metrics')).text()).match(/^kv_.* [^0].*/gm);

test('the metrics count commands and errors, but no code that a script has made up, and show a lost link', async () => {
  const scene = await stage.scene({ httpPort: 0, connectionsMax: 7 });
  const client = await scene.connect();
  refuse(scene, ({ key }) => key === 'full', 'memory-full', 'not-applied');

  await client.pipeline('SET k 1', 'MULTI', 'SET full 1', 'EXEC', ['EVAL', "return {err='MINE'}", 0]);

  expect(await samplesOf(scene)).toEqual([
    'kv_redis_link_up 1',
    'kv_redis_connections 1',
    'kv_redis_connections_limit 7',
    'kv_redis_collection_cache_limit_bytes 134217728',
    'kv_redis_commands_total 5',
    'kv_redis_errors_total{error="OOM"} 1',
  ]);
  expect((await get(scene, '/')).status).toBe(404);
  refuse(scene, () => true, 'timeout');
  scene.skippedMs += outageMs + 1;
  await until(async () => !(await samplesOf(scene))!.includes('kv_redis_link_up 1'));
});

test('a gateway does not start if the port of its metrics is in use', async () => {
  const { gateway } = await stage.scene();

  await expect(startGateway({ endpoints: '127.0.0.1:1', port: 0, httpPort: gateway.port })).rejects.toThrow(
    'is in use',
  );
});
