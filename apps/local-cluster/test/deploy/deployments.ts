/** Reads the files in deploy/ as their platforms would, and says which processes these would start. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { parse, parseAllDocuments } from 'yaml';

import { root } from '../run-command.js';

export type Environment = Readonly<Record<string, string>>;

export interface DeployedNode {
  /** The name or address under which the other nodes reach it. Nodes with the same host share their ports. */
  readonly host: string;
  readonly command: readonly string[];
  readonly environment: Environment;
  /** The one directory that it may write, and that outlives it. */
  readonly volume: string;
  readonly probe: { command: readonly string[] } | { httpPort: number; path: string };
  readonly stopSignal: NodeJS.Signals;
}

export interface Deployment {
  readonly nodes: readonly DeployedNode[];
  /** The addresses at which an application reaches the nodes. */
  readonly endpoints: readonly string[];
}

export const readDeployFile = (name: string): string => readFileSync(join(root, 'deploy', name), 'utf8');

/** The arguments of each such instruction in the last stage of the Dockerfile. */
export function instructions(name: string): string[] {
  const stage = readDeployFile('Dockerfile')
    .split(/^FROM /m)
    .at(-1)!;
  return valuesOf(stage, `${name} `);
}

/** A container of the image, with no setting of its own. */
export function container(): DeployedNode {
  // Only the JSON form of a command parses. The other form would put a shell between the signal and the node.
  const words = (text: string) => JSON.parse(text) as string[];
  return {
    host: '127.0.0.1',
    command: words(instructions('ENTRYPOINT')[0]!),
    environment: variablesOf(instructions('ENV')),
    volume: instructions('VOLUME')[0]!,
    probe: { command: words(instructions('HEALTHCHECK')[0]!.split(' CMD ')[1]!) },
    stopSignal: instructions('STOPSIGNAL')[0] as NodeJS.Signals,
  };
}

interface ComposeService {
  readonly environment?: Environment;
  readonly network_mode?: string;
  readonly ports?: string[];
  readonly volumes?: string[];
}

export function compose(): Deployment {
  const file = parse(readDeployFile('compose.yaml'), { merge: true }) as {
    services: Record<string, ComposeService>;
  };
  const image = container();
  const services = Object.entries(file.services).filter(([, { environment }]) => environment !== undefined);
  const nodes = services.map(([name, service]) => ({
    ...image,
    host: service.network_mode === 'service:network' ? '127.0.0.1' : name,
    environment: { ...image.environment, ...service.environment },
    volume: service.volumes![0]!.split(':')[1]!,
  }));
  // The first range is that of gRPC. A port that is published under another number would not reach its node from the host.
  const [, host, first, last] = /^(.+):(\d+)-(\d+):\2-\3$/.exec(file.services['network']!.ports![0]!)!;
  const length = Number(last) - Number(first) + 1;
  return { nodes, endpoints: Array.from({ length }, (_, index) => `${host!}:${Number(first) + index}`) };
}

interface Manifest<Spec> {
  readonly metadata: { name: string };
  readonly spec: Spec;
}

type Service = Manifest<{ ports: [{ port: number }] }>;

type StatefulSet = Manifest<{
  replicas: number;
  serviceName: string;
  template: { spec: { containers: [PodContainer] } };
}>;

interface PodContainer {
  readonly command: string[];
  readonly env: { name: string; value?: string; valueFrom?: { fieldRef: { fieldPath: string } } }[];
  readonly ports: { name: string; containerPort: number }[];
  readonly readinessProbe: { httpGet: { path: string; port: string } };
  readonly volumeMounts: [{ mountPath: string }];
}

export function kubernetes(namespace = 'shop'): Deployment {
  const manifests = parseAllDocuments(readDeployFile('kubernetes.yaml'));
  const find = (kind: string, name: string): unknown =>
    manifests.find((each) => each.get('kind') === kind && each.getIn(['metadata', 'name']) === name)!.toJS();
  const { metadata, spec } = find('StatefulSet', 'kv') as StatefulSet;
  const [{ command, env, ports, readinessProbe, volumeMounts }] = spec.template.spec.containers;
  const domain = `${(find('Service', spec.serviceName) as Service).metadata.name}.${namespace}.svc`;
  const [{ port }] = (find('Service', 'kv') as Service).spec.ports;
  const { path, port: portName } = readinessProbe.httpGet;
  const probe = { httpPort: ports.find(({ name }) => name === portName)!.containerPort, path };
  const image = container();
  const nodes = Array.from({ length: spec.replicas }, (_, index) => {
    const pod = `${metadata.name}-${index}`;
    const fields: Environment = { 'metadata.name': pod, 'metadata.namespace': namespace };
    // Kubernetes describes the service kv to every pod in this way.
    const environment: Record<string, string> = { ...image.environment, KV_PORT: `tcp://127.0.0.1:${port}` };
    for (const { name, value, valueFrom } of env) {
      environment[name] =
        value?.replace(/\$\((\w+)\)/g, (text, earlier: string) => environment[earlier] ?? text) ??
        fields[valueFrom!.fieldRef.fieldPath]!;
    }
    return {
      ...image,
      host: `${pod}.${domain}`,
      command,
      environment,
      volume: volumeMounts[0].mountPath,
      probe,
    };
  });
  return { nodes, endpoints: nodes.map(({ host }) => `${host}:${port}`) };
}

/** Three machines, whose environment files differ in KV_ID and KV_HOST as deploy/README.md says. */
export function systemd(): Deployment {
  const setting = (name: string) => valuesOf(readDeployFile('systemd/kv-node.service'), `${name}=`)[0]!;
  const file = readDeployFile(`systemd/${setting('EnvironmentFile').split('/').at(-1)!}`);
  const first = variablesOf(file.split('\n').filter((line) => /^\w/.test(line)));
  const nodes = ['1', '2', '3'].map((number) => {
    const own = (name: string): string => first[name]!.replace(/1$/, number);
    return {
      host: own('KV_HOST'),
      command: setting('ExecStart').split(' '),
      environment: { ...first, KV_ID: own('KV_ID'), KV_HOST: own('KV_HOST') },
      volume: `/var/lib/${setting('StateDirectory')}`,
      probe: { httpPort: Number(first['KV_HTTP_PORT']), path: '/rebuilt' },
      stopSignal: setting('KillSignal') as NodeJS.Signals,
    };
  });
  return { nodes, endpoints: nodes.map(({ host }) => `${host}:50051`) };
}

function valuesOf(text: string, prefix: string): string[] {
  return text.split('\n').flatMap((line) => (line.startsWith(prefix) ? [line.slice(prefix.length)] : []));
}

function variablesOf(assignments: readonly string[]): Environment {
  return Object.fromEntries(assignments.map((each) => each.split(/=(.*)/, 2) as [string, string]));
}
