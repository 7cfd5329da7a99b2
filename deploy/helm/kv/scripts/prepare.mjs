/**
 * Runs before each install, upgrade and rollback. It creates the Secrets and the claim for backups if they are missing, and replaces
 * none. Helm does not own them, so they survive an uninstall. It refuses to stop pods that are still members.
 */
import { setTimeout as sleep } from 'node:timers/promises';

import { directoryWith, newAuthority, newCertificates, newUsers } from './credentials.mjs';
import { call, inNamespace, namespace, readSecret } from './kubernetes.mjs';

const { NAME: name, ENDPOINTS: endpoints } = process.env;
const values = JSON.parse(process.env.VALUES);
/** cert-manager needs a moment to issue a Secret that was asked for together with the release. */
const secretWaitS = 60;

if (!values.tls.existingSecret) await createCertificates();
if (!values.users.existingSecret) await createSecret(`${name}-users`, newUsers);
const tls = await secretWith(values.tls.existingSecret || `${name}-node-tls`, [
  'tls.crt',
  'tls.key',
  'ca.crt',
]);
if (values.gateway.enabled && values.gateway.existingSecret)
  await secretWith(values.gateway.existingSecret, ['tls.crt', 'tls.key']);
const users = await secretWith(values.users.existingSecret || `${name}-users`, [
  ...['users.yaml', 'app-token'],
  ...(values.monitoring.enabled ? ['metrics-token'] : []),
  ...(values.backup.enabled ? ['backup-token'] : []),
  ...(values.backup.enabled || values.restore.claim ? ['admin-token'] : []),
]);
await createSecret(`${name}-app`, () => {
  const login = `:${encodeURIComponent(users['app-token'].trim())}@`;
  return {
    KV_ENDPOINTS: `kvs://${login}${endpoints}`,
    KV_REDIS_URL: `rediss://${login}${name}-redis.${namespace()}.svc:6379`,
    'ca.crt': tls['ca.crt'],
  };
});
const claims = (await call('GET', inNamespace('persistentvolumeclaims'))).items.map(
  ({ metadata }) => metadata.name,
);
refuseToDropMembers();
// As a resource of the release, the claim would block `helm install --wait` until the first backup binds it.
if (values.backup.enabled && !claims.includes(`${name}-backups`)) {
  const { size, className } = values.backup;
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: size } } };
  await create('persistentvolumeclaims', `${name}-backups`, {
    spec: { ...spec, storageClassName: className || undefined },
  });
}
await forgetUnfinishedUpgrade();

async function createCertificates() {
  const secrets = [`${name}-node-tls`, `${name}-gateway-tls`];
  // Clients would not trust a second authority.
  const signed = await Promise.all([...secrets, `${name}-app`].map(readSecret));
  if (!signed.some(Boolean)) await createSecret(`${name}-ca`, newAuthority);
  let made;
  for (const secret of secrets)
    await createSecret(secret, async () => (made ??= await newCertificates())[secret]);
}

async function createSecret(secret, makeContent) {
  if ((await readSecret(secret)) === undefined)
    await create('secrets', secret, { stringData: await makeContent() });
}

async function create(resource, itsName, fields) {
  const metadata = { name: itsName, labels: { 'app.kubernetes.io/name': 'kv' } };
  await call('POST', inNamespace(resource), { body: { metadata, ...fields }, tolerated: [409] });
  console.log(`created ${resource}/${itsName}`);
}

async function secretWith(secret, keys) {
  for (let waitedS = 0; waitedS < secretWaitS; waitedS += 1) {
    const content = await readSecret(secret);
    const missing = keys.filter((key) => !content?.[key]);
    if (missing.length === 0) return content;
    if (content !== undefined) throw new Error(`The Secret ${secret} lacks ${missing.join(' and ')}.`);
    await sleep(1_000);
  }
  throw new Error(`There is no Secret ${secret} in the namespace ${namespace()}.`);
}

/** The claims show how many pods there were, even after an uninstall. */
function refuseToDropMembers() {
  const surplus = claims
    .map((claim) => Number(new RegExp(`^data-${name}-(\\d+)$`).exec(claim)?.[1]))
    .filter((ordinal) => ordinal >= values.replicas)
    .map((ordinal) => `${name}-${ordinal}`);
  if (surplus.length === 0) return;
  const members = memberIds();
  const dropped = surplus.filter((pod) => members?.includes(pod) ?? true);
  if (dropped.length === 0) return;
  const doubt =
    members === undefined ? 'may still be members, and the cluster does not answer' : 'are still members';
  throw new Error(
    [
      `With replicas=${values.replicas}, pods would be missing that ${doubt}: ${dropped.join(', ')}.`,
      'Nothing was changed. Keep replicas as it was, or shrink the running cluster in these steps:',
      `  1. kubectl --namespace ${namespace()} exec ${name}-0 -- kv node remove ${dropped.join(' ')}`,
      `  2. Upgrade the release with replicas=${values.replicas}.`,
      `  3. kubectl --namespace ${namespace()} delete pvc ${surplus.map((pod) => `data-${pod}`).join(' ')}`,
    ].join('\n'),
  );
}

/** Returns undefined if the cluster does not answer. */
function memberIds() {
  const flags = [
    '--endpoints',
    endpoints,
    '--tls-ca',
    'ca.crt',
    '--tls-cert',
    'tls.crt',
    '--tls-key',
    'tls.key',
  ];
  try {
    return JSON.parse(directoryWith(tls).kv('ring', '--json', ...flags)).members.map(({ id }) => id);
  } catch (error) {
    console.error(error.stderr ?? error.message);
    return undefined;
  }
}

/**
 * Helm 3 compares an upgrade with the last successful one, so it would keep a wrong setting that a failed one has added. Without the
 * StatefulSet, Helm creates it anew from the chart alone. The pods keep running.
 */
async function forgetUnfinishedUpgrade() {
  const path = inNamespace(`statefulsets/${name}`, 'apis/apps/v1');
  const read = () => call('GET', path, { tolerated: [404] });
  const { metadata, status } = (await read()) ?? {};
  // A StatefulSet of kubernetes.yaml may have the same name, and belongs to somebody else.
  if (metadata?.labels?.['app.kubernetes.io/name'] !== 'kv') return;
  if ((status.updatedReplicas ?? 0) === status.replicas) return;
  await call('DELETE', `${path}?propagationPolicy=Orphan`, { tolerated: [404] });
  while ((await read())?.metadata.uid === metadata.uid) await sleep(200);
  console.log('the last upgrade has not replaced all pods, so the StatefulSet is created anew');
}
