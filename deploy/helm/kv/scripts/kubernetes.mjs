/** The few calls of the Kubernetes API that the chart's scripts make, with the token of their pod. The image has no kubectl. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import https from 'node:https';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const accountFile = (name) => readFileSync(`/var/run/secrets/kubernetes.io/serviceaccount/${name}`, 'utf8');
const attemptsMax = 10;

// An operator reads these logs, and needs the cause rather than a stack.
process.on('uncaughtException', (error) => {
  console.error(error.message);
  process.exit(1);
});

if (accountFile('ca.crt').trim() === '') {
  throw new Error(
    'The API server cannot be verified, because kube-root-ca.crt is empty. Give kube-controller-manager its --root-ca-file.',
  );
}

export const namespace = () => accountFile('namespace');
export const inNamespace = (path, group = 'api/v1') => `/${group}/namespaces/${namespace()}/${path}`;

/** With these annotations, Argo CD neither deletes a resource that is not in Git, nor reports it. */
export const keptByArgoCd = {
  'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false',
  'argocd.argoproj.io/compare-options': 'IgnoreExtraneous',
};

/** Returns the answer, or undefined for a status in `tolerated`. It retries other failures, since new rights take a moment to apply. */
export async function call(method, path, { body, tolerated = [] } = {}) {
  for (let attempt = 1; ; attempt += 1) {
    const { status, answer } = await send(method, path, body).catch((error) => ({ answer: error }));
    if (status < 300) return answer;
    if (tolerated.includes(status)) return undefined;
    if (attempt === attemptsMax) throw new Error(`${method} ${path}: ${answer.message}`);
    await sleep(1_000);
  }
}

async function send(method, path, body) {
  const request = https.request({
    host: process.env.KUBERNETES_SERVICE_HOST,
    port: process.env.KUBERNETES_SERVICE_PORT,
    method,
    path,
    ca: accountFile('ca.crt'),
    signal: AbortSignal.timeout(10_000),
    headers: {
      authorization: `Bearer ${accountFile('token')}`,
      'content-type':
        method === 'PATCH'
          ? `application/${Array.isArray(body) ? 'json' : 'merge'}-patch+json`
          : 'application/json',
    },
  });
  const [response] = await once(request.end(JSON.stringify(body)), 'response');
  return { status: response.statusCode, answer: JSON.parse(await text(response)) };
}

/** Returns the texts of a Secret by their keys, or undefined if it does not exist. */
export async function readSecret(name) {
  const secret = await call('GET', inNamespace(`secrets/${name}`), { tolerated: [404] });
  const entries = Object.entries(secret?.data ?? {});
  return (
    secret &&
    Object.fromEntries(entries.map(([key, value]) => [key, Buffer.from(value, 'base64').toString()]))
  );
}
