/** Reads the state of the nodes' pods. */
import { call, inNamespace } from './kubernetes.mjs';

export const statefulSetPath = inNamespace(`statefulsets/${process.env.NAME}`, 'apis/apps/v1');

/** Returns the pods, those of an older template among them, and how many there should be. It is undefined while that is not known. */
export async function readPods() {
  const { metadata, spec, status } = (await call('GET', statefulSetPath, { tolerated: [404] })) ?? {};
  if (metadata === undefined || status.observedGeneration !== metadata.generation) return undefined;
  const selector = Object.entries(spec.selector.matchLabels).map((label) => label.join('='));
  const { items: pods } = await call('GET', inNamespace(`pods?labelSelector=${selector.join()}`));
  const stale = pods.filter(
    (pod) => pod.metadata.labels['controller-revision-hash'] !== status.updateRevision,
  );
  return { pods, stale, replicas: spec.replicas };
}

/** Says what keeps the pods from being current and ready, or returns undefined if they are. */
export function obstacleOf(state) {
  if (state === undefined) return 'waiting for Kubernetes to see the StatefulSet';
  const { pods, stale, replicas } = state;
  const unready = pods.filter((pod) => !isReady(pod));
  if (unready.length > 0) return `waiting for ${unready.map(described).join(', ')}`;
  if (pods.length !== replicas) return `waiting for ${replicas} pods to exist`;
  if (stale.length > 0)
    return 'waiting for the roller to replace a pod, which must answer /safe-to-restart on port 8051 with 200';
  return undefined;
}

let said;

/** Logs the news unless it is the same as before. */
export function tell(news) {
  if (news !== said) console.log(news);
  said = news;
}

export function isStopping({ metadata }) {
  return metadata.deletionTimestamp !== undefined;
}

export function isReady(pod) {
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
