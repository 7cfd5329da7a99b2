/** Pub/sub beside a partition that is refused because its only copy is damaged. */
import { expect, test } from '@jest/globals';
import { KvError } from '@kv/client';

import { checkIntervalMs, feedSilenceMsMax } from '../src/limits.js';
import { isHidden, messagesUntil, subscribed } from './pubsub-stage.js';
import { createStage, refuse, type Scene, until } from './stage.js';

const stage = createStage({ nodes: 1 });
const damage = new KvError('corrupt', 'run kv recover');
const warning = 'subscribers get no messages, even if PUBLISH succeeds: run kv recover';
const damageWarningsOf = ({ warnings }: Scene) => warnings.filter((each) => each === warning);

/** Lets time pass until the gateway's watch has reported a further event. */
async function nextEvent(scene: Scene): Promise<void> {
  let isHeard = false;
  scene.hears = () => (isHeard = true);
  await until(() => isHeard || stage.advanceTime(250));
}

test('the gateway logs damage once although its subscribers come back, and again after a recovery', async () => {
  const scene = await stage.scene();
  const earlier = await subscribed(scene);
  scene.staleness = damage;
  await nextEvent(scene);
  scene.skippedMs += feedSilenceMsMax + 1;
  expect(await earlier.reply()).toBe('closed');
  const confirmation = subscribed(scene);
  await nextEvent(scene);
  scene.staleness = undefined;
  await nextEvent(scene);
  await confirmation;
  expect(damageWarningsOf(scene)).toHaveLength(1);

  scene.staleness = damage;

  await nextEvent(scene);
  expect(damageWarningsOf(scene)).toHaveLength(2);
});

test('subscriptions of every kind wait without an error while their registration is refused', async () => {
  const scene = await stage.scene();
  scene.staleness = damage;
  refuse(scene, isHidden, 'corrupt', 'not-applied');
  const [subscriber, publisher] = await Promise.all([scene.connect(), scene.connect()]);
  const confirmations = subscriber.pipeline('SUBSCRIBE news', 'PSUBSCRIBE other*', 'SSUBSCRIBE shard');
  await until(() => scene.calls.some(isHidden));
  await nextEvent(scene);

  scene.staleness = undefined;
  scene.intercept = (_, proceed) => proceed();
  scene.skippedMs += checkIntervalMs;
  await nextEvent(scene);

  expect((await confirmations).map((reply) => reply.split(' ')[2])).toEqual([
    'subscribe',
    'psubscribe',
    'ssubscribe',
  ]);
  await publisher.send('PUBLISH', 'news', 'hello');
  expect(await messagesUntil(subscriber, 'hello')).toEqual(['hello']);
  expect(scene.warnings).toEqual([warning]);
});
