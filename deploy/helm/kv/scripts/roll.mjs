/**
 * Runs after each install, upgrade and rollback. It replaces the pods of an older template one at a time, and ends when all pods are
 * current and ready. It evicts them, so the disruption budget refuses to stop a ready pod even if another has failed a moment ago.
 */
import { once } from 'node:events';
import https from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';

import { call, inNamespace } from './kubernetes.mjs';

const { NAME: name } = process.env;

for (let said; ; await sleep(1_000)) {
  const news = await step();
  if (news === undefined) break;
  if (news !== said) console.log(news);
  said = news;
}
console.log('all pods are current and ready');

/** Evicts at most one pod. Returns what it did or waits for, or undefined if nothing is left to do. */
async function step() {
  const { metadata, spec, status } = await call('GET', inNamespace(`statefulsets/${name}`, 'apis/apps/v1'));
  if (status.observedGeneration !== metadata.generation)
    return 'waiting for Kubernetes to see the new template';
  const selector = Object.entries(spec.selector.matchLabels).map((label) => label.join('='));
  const { items: pods } = await call('GET', inNamespace(`pods?labelSelector=${selector.join()}`));
  const stale = pods.filter(
    (pod) => pod.metadata.labels['controller-revision-hash'] !== status.updateRevision,
  );
  for (const pod of stale.toReversed()) {
    if (!isStopping(pod) && (await mayStop(pod, pods, spec.replicas))) return evict(pod);
  }
  const unready = pods.filter((pod) => !isReady(pod));
  if (unready.length > 0) return `waiting for ${unready.map(described).join(', ')}`;
  if (pods.length !== spec.replicas) return `waiting for ${spec.replicas} pods to exist`;
  return stale.length === 0
    ? undefined
    : 'waiting for a pod to answer /safe-to-restart on port 8051 with 200';
}

async function mayStop(pod, pods, replicas) {
  // A pod that cannot start counts in no quorum. One that serves while it rebuilds may be needed, although it is not ready.
  if (!isReady(pod) && !(await answersOk(pod, '/readyz'))) return true;
  if (pods.length !== replicas || pods.some((other) => other !== pod && !isReady(other))) return false;
  // The pods of a crashed machine count as ready for most of a minute, so the node is asked as well.
  return answersOk(pod, '/safe-to-restart');
}

async function evict({ metadata: { name: pod, uid } }) {
  const body = {
    apiVersion: 'policy/v1',
    kind: 'Eviction',
    metadata: { name: pod },
    deleteOptions: { preconditions: { uid } },
  };
  const answer = await call('POST', inNamespace(`pods/${pod}/eviction`), {
    body,
    tolerated: [404, 409, 429],
  });
  return answer === undefined ? `waiting for the disruption budget to let ${pod} go` : `replacing ${pod}`;
}

/** The request carries no secret, and no certificate names the address of a pod. */
async function answersOk({ status: { podIP } }, path) {
  if (podIP === undefined) return false;
  const options = { host: podIP, port: 8051, path, rejectUnauthorized: false, agent: false };
  const request = https.get({ ...options, signal: AbortSignal.timeout(10_000) });
  const [response] = await once(request, 'response').catch(() => []);
  request.on('error', () => undefined).destroy();
  return response?.statusCode === 200;
}

function isStopping({ metadata }) {
  return metadata.deletionTimestamp !== undefined;
}

function isReady(pod) {
  return (
    !isStopping(pod) &&
    pod.status.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True')
  );
}

function described({ metadata, status }) {
  const containers = [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
  const waiting = containers.find(({ state }) => state.waiting)?.state.waiting.reason;
  const unscheduled = status.conditions?.find(({ reason }) => reason === 'Unschedulable')?.message;
  return `${metadata.name} (${waiting ?? unscheduled ?? 'not ready'})`;
}
