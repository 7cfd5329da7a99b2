/** Runs the API server and the scheduler of Kubernetes on loopback. No kubelet runs, so pods are placed but never started. */
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

import { findFreePorts } from '../../src/ports.js';
import { eventually } from '../eventually.js';
import { startCommand, type Started } from '../run-command.js';
import type { Stage } from '../stage.js';

export interface ControlPlane {
  /** The path of the file with which kubectl reaches this API server. */
  readonly kubeconfig: string;
  /** Calls the API with a path below /api/v1, and rejects unless the call succeeds. */
  call(method: 'GET' | 'POST' | 'PATCH' | 'DELETE', path: string, body?: object): Promise<unknown>;
  /** Runs the scheduler until every pod has a machine, and returns the machine of each pod. It rejects if a pod is unschedulable. */
  schedule(): Promise<Map<string, string>>;
  stop(): Promise<void>;
}

export const podsPath = 'namespaces/default/pods';

interface Pod {
  metadata: { name: string };
  spec: { nodeName?: string };
  status: { conditions?: { reason?: string; message: string }[] };
}

export async function startControlPlane(stage: Stage): Promise<ControlPlane> {
  const directory = await stage.directory();
  const port = await findFreePorts(3);
  const server = `https://127.0.0.1:${port}`;
  const [etcdUrl, etcdPeerUrl] = [`http://127.0.0.1:${port + 1}`, `http://127.0.0.1:${port + 2}`];
  const token = await writeCredentials(directory, server);

  const start = (program: string, flags: Record<string, string | number | boolean>): Started => {
    const words = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    const started = startCommand(program, words, { cwd: directory });
    stage.atEnd(() => kill(started));
    return started;
  };
  const etcd = start('etcd', {
    'listen-client-urls': etcdUrl,
    'advertise-client-urls': etcdUrl,
    'listen-peer-urls': etcdPeerUrl,
  });
  const apiServer = start('kube-apiserver', {
    'etcd-servers': etcdUrl,
    'bind-address': '127.0.0.1',
    'advertise-address': '127.0.0.1',
    'secure-port': port,
    'cert-dir': '.',
    'token-auth-file': 'tokens.csv',
    'service-account-issuer': 'test',
    'service-account-key-file': 'accounts.key',
    'service-account-signing-key-file': 'accounts.key',
    // The default reconciler refuses a loopback address.
    'endpoint-reconciler-type': 'none',
    // These plugins wait for controllers, which do not run here.
    'disable-admission-plugins': 'ServiceAccount,TaintNodesByCondition',
  });

  const call: ControlPlane['call'] = async (method, path, body) => {
    const contentType = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const headers = { authorization: `Bearer ${token}`, 'content-type': contentType };
    const ca = await readFile(join(directory, 'apiserver.crt'));
    const sent = request(`${server}/api/v1/${path}`, { method, headers, ca, agent: false });
    const [response] = (await once(sent.end(JSON.stringify(body)), 'response')) as [IncomingMessage];
    const answer = await text(response);
    if (response.statusCode! >= 300) throw new Error(`${method} ${path} failed: ${answer}`);
    return JSON.parse(answer) as unknown;
  };

  const schedule: ControlPlane['schedule'] = async () => {
    // A new scheduler reads the whole state first. A running one could see a new pod before a change of the machines.
    const scheduler = start('kube-scheduler', {
      kubeconfig: 'kubeconfig',
      'leader-elect': false,
      'secure-port': 0,
    });
    let pods: Pod[] = [];
    await eventually('every pod has a machine', async () => {
      pods = ((await call('GET', podsPath)) as { items: Pod[] }).items;
      for (const { metadata, status } of pods) {
        const refusal = status.conditions?.find(({ reason }) => reason === 'Unschedulable');
        if (refusal) throw new Error(`${metadata.name} stays Pending: ${refusal.message}`);
      }
      return pods.every(({ spec }) => spec.nodeName !== undefined);
    }).finally(() => kill(scheduler));
    return new Map(pods.map(({ metadata, spec }) => [metadata.name, spec.nodeName!]));
  };

  await eventually('the API server serves', () =>
    call('GET', 'namespaces/default').then(Boolean, () => false),
  );
  const kubeconfig = join(directory, 'kubeconfig');
  return { kubeconfig, call, schedule, stop: () => kill(apiServer).then(() => kill(etcd)) };
}

/** Writes the files by which the API server and the scheduler trust each other, and returns the administrator's token. */
async function writeCredentials(directory: string, server: string): Promise<string> {
  const token = randomUUID();
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const kubeconfig = {
    'current-context': 'test',
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
    clusters: [{ name: 'test', cluster: { server, 'certificate-authority': 'apiserver.crt' } }],
    users: [{ name: 'test', user: { token } }],
  };
  await writeFile(join(directory, 'accounts.key'), privateKey.export({ type: 'sec1', format: 'pem' }));
  await writeFile(join(directory, 'tokens.csv'), `${token},admin,admin,system:masters`);
  await writeFile(join(directory, 'kubeconfig'), JSON.stringify(kubeconfig));
  return token;
}

async function kill({ child, outcome }: Started): Promise<void> {
  child.kill('SIGKILL');
  await outcome;
}
