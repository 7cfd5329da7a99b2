import { once } from 'node:events';
import { createServer } from 'node:net';

import { expect, test } from '@jest/globals';

import { idleTokenMs, stalledSweepMs } from '../src/limits.js';
import { createStage, type Interceptor, refusing, type Scene, until } from './stage.js';

const stage = createStage();
const onlyAda = refusing(({ token }) => token !== 'ada', 'unauthenticated');
const nobody: Interceptor = refusing(() => true, 'timeout');

/** Lets the gateway's time pass in steps that it does not take for stalls, until it has logged this. */
function untilLogged(scene: Scene, text: string): Promise<void> {
  return until(async () => {
    scene.skippedMs += stalledSweepMs / 2;
    await stage.advanceTime(100);
    return scene.warnings.at(-1)?.startsWith(text);
  });
}

test('a gateway without a token checks the quorum as a user who has long left', async () => {
  const scene = await stage.scene({ closeInOutage: true }, onlyAda);
  await (await scene.connect()).pipeline('AUTH ada', 'RESET');
  for (let round = 0; round < 3; round += 1) {
    scene.skippedMs += idleTokenMs;
    await stage.advanceTime(200);
  }

  scene.lacksQuorum = true;
  await untilLogged(scene, 'closed the port');
  await expect(scene.connect()).rejects.toThrow('ECONNREFUSED');
  scene.lacksQuorum = false;
  await untilLogged(scene, 'opened the port');

  expect(await (await scene.connect()).pipeline('AUTH ada', 'GET k')).toEqual(['+OK', '$-1']);
});

test('a gateway that starts closed opens when a node refuses its lack of a token, and its port is free', async () => {
  const scene = await stage.scene({ closeInOutage: true, httpPort: 0 }, nobody);
  const other = createServer().listen(scene.gateway.port, '127.0.0.1');
  await once(other, 'listening');
  const metrics = await fetch(`http://127.0.0.1:${scene.gateway.httpPort}/metrics`);
  expect(await metrics.text()).toContain('kv_redis_link_up 0');

  scene.intercept = onlyAda;
  await untilLogged(scene, 'cannot open the port');
  other.close();
  await untilLogged(scene, 'opened the port');

  expect(await (await scene.connect()).send('AUTH', 'ada')).toBe('+OK');
});

test('the time for which the gateway itself stands still does not count as an outage', async () => {
  const scene = await stage.scene({ closeInOutage: true });
  scene.lacksQuorum = true;

  for (let round = 0; round < 5; round += 1) {
    scene.skippedMs += 10_000;
    await stage.advanceTime(200);
  }

  expect(scene.warnings).toEqual([]);
});
