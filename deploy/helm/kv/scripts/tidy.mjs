/**
 * Runs after each upgrade and rollback. Helm 3 compares an upgrade with the last successful one, so it keeps a wrong setting that a failed
 * one has added. Writing the pods' whole template removes that, and otherwise changes nothing.
 */
import { call } from './kubernetes.mjs';
import { statefulSetPath } from './pods.mjs';

const template = JSON.parse(process.env.TEMPLATE);
// Removing the mark of `kubectl rollout restart` would restart the pods again.
const restart = 'kubectl.kubernetes.io/restartedAt';
const restartedAt = (await call('GET', statefulSetPath)).spec.template.metadata.annotations?.[restart];
template.metadata.annotations = { [restart]: restartedAt, ...template.metadata.annotations };
// The test keeps a late Job of an earlier revision from bringing its template back.
const body = [
  { op: 'test', path: '/metadata/annotations/checksum', value: process.env.CHECKSUM },
  { op: 'replace', path: '/spec/template', value: template },
];
await call('PATCH', statefulSetPath, { body, tolerated: [422] });
