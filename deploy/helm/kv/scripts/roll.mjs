/** Runs after each install, upgrade and rollback, and ends when the roller has made all pods current and ready. */
import { setTimeout as sleep } from 'node:timers/promises';

import { call } from './kubernetes.mjs';
import { obstacleOf, readPods, statefulSetPath, tell } from './pods.mjs';

await removeLeftovers();
for (let obstacle; (obstacle = obstacleOf(await readPods())); await sleep(1_000)) tell(obstacle);
tell('all pods are current and ready');

/**
 * Helm 3 compares an upgrade with the last successful one, so it keeps a wrong setting that a failed one has added. Writing the whole
 * template removes that, and otherwise changes nothing. The test keeps the Job of an earlier revision from bringing its template back.
 */
async function removeLeftovers() {
  const template = JSON.parse(process.env.TEMPLATE);
  const restart = 'kubectl.kubernetes.io/restartedAt';
  const restartedAt = (await call('GET', statefulSetPath)).spec.template.metadata.annotations?.[restart];
  template.metadata.annotations = { [restart]: restartedAt, ...template.metadata.annotations };
  const body = [
    { op: 'test', path: '/metadata/annotations/checksum', value: process.env.CHECKSUM },
    { op: 'replace', path: '/spec/template', value: template },
  ];
  await call('PATCH', statefulSetPath, { body, tolerated: [422] });
}
