/** Lets the scheduler of Kubernetes place the pods that the chart renders. The tests stand in for the controller of the StatefulSet. */
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { parseAllDocuments } from 'yaml';

import { range } from '../in-flight.js';
import { createStage } from '../stage.js';
import { type ControlPlane, podsPath, startControlPlane } from './control-plane.js';
import { runTool, withTools } from './deploy-files.js';

jest.setTimeout(300_000);

const stage = createStage();
const zoneLabel = 'topology.kubernetes.io/zone';
const cordoned = {
  unschedulable: true,
  taints: [{ key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' }],
};
const unreachable = { taints: [{ key: 'node.kubernetes.io/unreachable', effect: 'NoSchedule' }] };
const large = { cpu: '64', memory: '256Gi' };
const small = { cpu: '600m', memory: '2100Mi' };

let plane: ControlPlane;
let template: { metadata: object; spec: { volumes: object[] } };

withTools(
  'helm',
  'etcd',
  'kube-apiserver',
  'kube-scheduler',
)('the chart with zones (needs helm, etcd, kube-apiserver and kube-scheduler)', () => {
  beforeEach(async () => {
    template = await renderPodTemplate();
    plane = await startControlPlane(stage);
  });
  afterEach(() => plane.stop());

  it('spreads a first install evenly, although one zone has far larger machines', async () => {
    await addMachines(machinesIn('a', 9), large);
    await addMachines(machinesIn('bc', 3), small);

    expect(await install(3)).toBe('abc');
    expect(await install(6)).toBe('aabbcc');
    expect(await install(9)).toBe('aaabbbccc');
  });

  it('spreads a first install evenly, although the machines of two zones are nearly full', async () => {
    await addMachines(machinesIn('abc', 4), large);
    for (const machine of machinesIn('bc', 4)) await addLoad(machine, { cpu: '63', memory: '4Gi' });

    expect(await install(3)).toBe('abc');
    expect(await install(6)).toBe('aabbcc');
  });

  it('spreads a first install evenly, although an autoscaler has marked the machines of a zone as spare', async () => {
    await addMachines(machinesIn('abc', 4), large);
    const taints = [{ key: 'DeletionCandidateOfClusterAutoscaler', effect: 'PreferNoSchedule' }];
    await changeMachines(machinesIn('c', 4), { taints });

    expect(await install(3)).toBe('abc');
    expect(await install(6)).toBe('aabbcc');
    expect(await install(9)).toBe('aaabbbccc');
  });

  it('gives a zone one of three pods, although its machines have another PreferNoSchedule taint', async () => {
    await addMachines(machinesIn('abc', 2), large);
    await changeMachines(machinesIn('c', 2), { taints: [{ key: 'spot', effect: 'PreferNoSchedule' }] });

    expect(await install(3)).toBe('abc');
  });

  it('puts no pod on a machine without a zone, where it could not start', async () => {
    await addMachines(machinesIn('ab', 2), small);
    await addMachine('unlabelled', {}, large);

    expect(await install(3)).toMatch(/^(aab|abb)$/);
  });

  it("keeps to the user's node affinity, and to machines with a zone under each of its terms", async () => {
    const nodeSelectorTerms = [
      { matchExpressions: [{ key: 'pool', operator: 'In', values: ['kv'] }] },
      { matchFields: [{ key: 'metadata.name', operator: 'In', values: ['named'] }] },
    ];
    const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } };
    template = await renderPodTemplate('--set-json', `affinity=${JSON.stringify({ nodeAffinity })}`);
    await addMachine('a-kv', { [zoneLabel]: 'a', pool: 'kv' }, small);
    await addMachine('b-other', { [zoneLabel]: 'b' }, large);
    await addMachine('unlabelled', { pool: 'kv' }, large);
    await addMachine('named', {}, large);

    expect(await install(1)).toBe('a');
    await expect(install(2)).rejects.toThrow(/stays Pending: .*3 node\(s\) didn't match Pod's node affinity/);
  });

  it.each([3, 6, 9])('replaces the surviving pods of %i while a zone is lost', async (replicas) => {
    await addMachines(machinesIn('abc', replicas / 3), large);
    const zones = await installWithVolumes(replicas);
    await changeMachines(machinesIn('c', replicas / 3), unreachable);
    for (const [pod, zone] of zones) if (zone === 'c') await deletePod(pod);

    for (const [pod, zone] of zones) if (zone !== 'c') expect(zoneOf(await replacePod(pod))).toBe(zone);
  });

  it('moves six pods to a new pool of machines, zone by zone, while the old pool is cordoned', async () => {
    await addMachines(machinesIn('abc', 2, 'old'), large);
    const zones = await installWithVolumes(6);
    await addMachines(machinesIn('abc', 2, 'new'), large);
    await changeMachines(machinesIn('abc', 2, 'old'), cordoned);

    for (const [pod, zone] of [...zones].toSorted(([, one], [, other]) => one.localeCompare(other)))
      expect(await replacePod(pod)).toMatch(`${zone}-new`);
  });
});

async function renderPodTemplate(...flags: string[]): Promise<typeof template> {
  const values = 'image.repository=registry.example/kv,zones.enabled=true';
  const { stdout } = await runTool('helm', ['template', 'kv', 'deploy/helm/kv', '--set', values, ...flags]);
  const set = parseAllDocuments(stdout).find((each) => each.get('kind') === 'StatefulSet')!;
  return (set.toJS() as { spec: { template: typeof template } }).spec.template;
}

/** Returns the names of this many machines in each zone. A zone is one letter, with which the names of its machines begin. */
function machinesIn(zones: string, count: number, pool = 'pool'): string[] {
  return zones.split('').flatMap((zone) => range(count).map((number) => `${zone}-${pool}-${number}`));
}

function zoneOf(machine: string): string {
  return machine[0]!;
}

async function addMachines(names: string[], size: object): Promise<void> {
  for (const name of names) await addMachine(name, { [zoneLabel]: zoneOf(name) }, size);
}

async function addMachine(name: string, labels: object, size: object): Promise<void> {
  const metadata = { name, labels: { ...labels, 'kubernetes.io/hostname': name } };
  await plane.call('POST', 'nodes', { metadata, status: { capacity: { ...size, pods: '110' } } });
}

async function changeMachines(names: string[], spec: object): Promise<void> {
  for (const name of names) await plane.call('PATCH', `nodes/${name}`, { spec });
}

async function addLoad(machine: string, requests: object): Promise<void> {
  const containers = [{ name: 'load', image: 'registry.example/load', resources: { requests } }];
  await plane.call('POST', podsPath, {
    metadata: { name: `load-${machine}` },
    spec: { nodeName: machine, containers },
  });
}

/** Returns the sorted zones that the pods of a first install get, and deletes the pods again. */
async function install(replicas: number): Promise<string> {
  const zones = await placeNewPods(replicas);
  for (const pod of zones.keys()) await deletePod(pod);
  return [...zones.values()].toSorted().join('');
}

/** Returns the zone of each pod. As in a cloud, a volume is made in the zone that its pod got first, and stays there. */
async function installWithVolumes(replicas: number): Promise<Map<string, string>> {
  const zones = await placeNewPods(replicas);
  for (const [pod, zone] of zones) {
    const name = `data-${pod}`;
    const [accessModes, size] = [['ReadWriteOnce'], { storage: '10Gi' }];
    const inZone = { matchExpressions: [{ key: zoneLabel, operator: 'In', values: [zone] }] };
    await plane.call('POST', 'persistentvolumes', {
      metadata: { name },
      spec: {
        accessModes,
        capacity: size,
        local: { path: '/data' },
        nodeAffinity: { required: { nodeSelectorTerms: [inZone] } },
      },
    });
    await plane.call('POST', 'namespaces/default/persistentvolumeclaims', {
      metadata: { name, annotations: { 'pv.kubernetes.io/bind-completed': 'yes' } },
      spec: { accessModes, resources: { requests: size }, volumeName: name },
    });
  }
  return zones;
}

async function placeNewPods(replicas: number): Promise<Map<string, string>> {
  const pods = range(replicas).map((number) => `kv-${number}`);
  for (const pod of pods) await createPod(pod, { emptyDir: {} });
  const machines = await plane.schedule();
  return new Map(pods.map((pod) => [pod, zoneOf(machines.get(pod)!)]));
}

/** Makes the pod anew with its volume, and returns its machine. */
async function replacePod(pod: string): Promise<string> {
  await deletePod(pod);
  await createPod(pod, { persistentVolumeClaim: { claimName: `data-${pod}` } });
  return (await plane.schedule()).get(pod)!;
}

async function createPod(name: string, volume: object): Promise<void> {
  const { metadata, spec } = template;
  const volumes = [...spec.volumes, { name: 'data', ...volume }];
  await plane.call('POST', podsPath, { metadata: { ...metadata, name }, spec: { ...spec, volumes } });
}

async function deletePod(name: string): Promise<void> {
  await plane.call('DELETE', `${podsPath}/${name}?gracePeriodSeconds=0`);
}
