/**
 * Runs before each install, upgrade and rollback. It creates the Secrets and the claim for backups if they are missing, and replaces
 * none. Helm does not own them, so they survive an uninstall. It refuses to stop pods that are still members.
 */
import { setTimeout as sleep } from 'node:timers/promises';

import { directoryWith, newAuthority, newCertificates, newUsers } from './credentials.mjs';
import { call, inNamespace, keptByArgoCd, namespace, readSecret } from './kubernetes.mjs';

/** The name of the release is empty if the chart was only rendered, so that this Job runs beside the change instead of before it. */
const { NAME: name, ENDPOINTS: endpoints, RELEASE: release } = process.env;
const values = JSON.parse(process.env.VALUES);
/** cert-manager needs a moment to issue a Secret that was asked for together with the release. */
const secretWaitS = 60;

await prepare().catch(async (error) => {
  if (release) await forgetPendingRollback().catch(({ message }) => console.error(message));
  throw error;
});

async function prepare() {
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
  refuseToDropMembers(claims, tls);
  // As a resource of the release, the claim would block `helm install --wait` until the first backup binds it.
  if (values.backup.enabled && !claims.includes(`${name}-backups`)) {
    const { size, className } = values.backup;
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: size } } };
    await create('persistentvolumeclaims', `${name}-backups`, {
      spec: { ...spec, storageClassName: className || undefined },
    });
  }
}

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
  const metadata = { name: itsName, labels: { 'app.kubernetes.io/name': 'kv' }, annotations: keptByArgoCd };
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
function refuseToDropMembers(claims, tls) {
  const surplus = claims
    .map((claim) => Number(new RegExp(`^data-${name}-(\\d+)$`).exec(claim)?.[1]))
    .filter((ordinal) => ordinal >= values.replicas)
    .map((ordinal) => `${name}-${ordinal}`);
  if (surplus.length === 0) return;
  const members = memberIds(tls);
  const dropped = surplus.filter((pod) => members?.includes(pod) ?? true);
  if (dropped.length === 0) return;
  const doubt =
    members === undefined ? 'may still be members, and the cluster does not answer' : 'are still members';
  throw new Error(
    [
      `With replicas=${values.replicas}, pods would be missing that ${doubt}: ${dropped.join(', ')}.`,
      release
        ? 'Nothing was changed. Keep replicas as it was, or shrink the running cluster in these steps:'
        : 'Their volumes are kept. Apply replicas as it was, and then shrink the running cluster in these steps:',
      `  1. kubectl --namespace ${namespace()} exec ${name}-0 -- kv node remove ${dropped.join(' ')}`,
      `  2. Upgrade the release with replicas=${values.replicas}.`,
      `  3. kubectl --namespace ${namespace()} delete pvc ${surplus.map((pod) => `data-${pod}`).join(' ')}`,
    ].join('\n'),
  );
}

/** Returns undefined if the cluster does not answer. */
function memberIds(tls) {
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

/** Helm leaves a rollback whose hook has failed pending, and then refuses every upgrade. Nothing was changed, so its record can go. */
async function forgetPendingRollback() {
  const selector = `owner=helm,name=${release},status=pending-rollback`;
  await call('DELETE', inNamespace(`secrets?labelSelector=${selector}`));
}
