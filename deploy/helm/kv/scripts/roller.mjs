/**
 * Runs for as long as the release exists, and replaces the pods of an older template one at a time. It evicts them, so the disruption
 * budget refuses to stop a ready pod even if another has failed a moment ago. It also marks the claims, so that Argo CD keeps them.
 */
import { once } from 'node:events';
import https from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';

import { call, inNamespace, keptByArgoCd } from './kubernetes.mjs';
import { isReady, isStopping, obstacleOf, readPods, tell } from './pods.mjs';

/** The uids of the pods whose claims are marked. A new pod may have a new claim. */
let marked = new Set();

// Process 1 gets no default handler.
process.on('SIGTERM', () => process.exit(0));
for (;;) {
  // An exit would be followed by ever longer pauses of the kubelet.
  const news = await step().catch((error) => error.message);
  tell(news ?? 'all pods are current and ready');
  await sleep(news === undefined ? 3_000 : 1_000);
}

/** Evicts at most one pod. Returns what it did or waits for, or undefined if there is nothing to do. */
async function step() {
  const state = await readPods();
  if (state === undefined) return obstacleOf(state);
  const { pods, stale, replicas } = state;
  await markClaims(pods);
  for (const pod of stale.toReversed()) {
    if (!isStopping(pod) && (await mayStop(pod, pods, replicas))) return evict(pod);
  }
  return obstacleOf(state);
}

/** The StatefulSet cannot give them the annotations, because its template for claims cannot be changed. */
async function markClaims(pods) {
  const done = new Set();
  for (const { name, uid } of pods.map(({ metadata }) => metadata)) {
    const request = { body: { metadata: { annotations: keptByArgoCd } }, tolerated: [403, 404] };
    if (marked.has(uid) || (await call('PATCH', inNamespace(`persistentvolumeclaims/data-${name}`), request)))
      done.add(uid);
  }
  marked = done;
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
