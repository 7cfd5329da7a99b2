/** The life of a release, by the commands of the deploy page, under a load that checks its writes. */
import assert from 'node:assert/strict';

import { startApplication } from './application.mjs';
import { enterNamespace } from './namespace.mjs';
import { eventually } from './shell.mjs';

const nodes = 'app.kubernetes.io/instance=kv,app.kubernetes.io/component=nodes';
const gateways = 'app.kubernetes.io/component=redis';
const upgrade = 'helm upgrade kv deploy/helm/kv --values values.yaml';

export async function testChart(test) {
  const { shell, page, step, atEnd } = test;
  const { run, fails } = shell;
  const { namespace, get, podsOf, instancesOf, untilReady } = await enterNamespace(test);
  const secret = async (name) =>
    Object.fromEntries(
      Object.entries((await get(`secret ${name}`)).data).map(([key, value]) => [key, atob(value)]),
    );
  const zones = await machinesByZone(get);
  const [lostZone, ...otherZones] = zones.toSorted((a, b) => b.length - a.length);
  assert.deepEqual(
    [zones.length, zones.flat().length],
    [3, 4],
    'the cluster needs four machines in three zones',
  );
  await prepareCluster(shell, get);
  let application;
  const underLoad = (title, action) => step(title, () => action().then(application.hasNoFailure));

  await step('installs, and passes its own test', async () => {
    page.next('Install'); // The cluster has the image already, and there is no registry to push to.
    assert.match(await run(page.next('Install')), /KV_ENDPOINTS=kvs:/);
    const like = await get('pod kv-1');
    // No step stops this machine.
    const machine = otherZones.flat().find((each) => each !== like.spec.nodeName);
    application = await startApplication(shell, { like, machine });
  });

  await underLoad('lets in nobody without a token, and gives each pod only its own secrets', async () => {
    const anonymous = 'kubectl exec kv-0 -- env -u KV_TLS_CERT -u KV_TLS_KEY';
    assert.match(await fails(`${anonymous} kv get a`), /unauthenticated/);
    assert.match(await fails(`${anonymous} -u KV_TLS_CA kv get a --timeout-ms 2000`), /needs? TLS/);
    assert.deepEqual(await application.redis(['SET a 1', 'GET a']), ['OK', '1']);
    assert.deepEqual(await application.redis(['GET a'], ''), ['NOAUTH']);
    assert.deepEqual(Object.keys(await secret('kv-app')), ['KV_ENDPOINTS', 'KV_REDIS_URL', 'ca.crt']);
    assert.match((await secret('kv-app')).KV_ENDPOINTS, /^kvs:\/\/:app\./);
    assert.equal(await run('kubectl exec deployment/kv-redis -- ls /etc/kv'), 'ca.crt\ntls.crt\ntls.key');
    assert.equal(await run('kubectl exec kv-0 -- ls /etc/kv'), 'ca.crt\ntls.crt\ntls.key\nusers.yaml');
  });

  await underLoad('serves metrics to a scraper that follows its PodMonitor', async () => {
    const { selector, podMetricsEndpoints } = (await get('podmonitor kv')).spec;
    const [{ tlsConfig, authorization }] = podMetricsEndpoints;
    const entry = async ({ name, key }) => (await secret(name))[key];
    const [pod] = await podsOf(
      Object.entries(selector.matchLabels)
        .map((label) => label.join('='))
        .join(),
    );
    const { status, body } = await application.scrape({
      ...{ host: pod.status.podIP, servername: tlsConfig.serverName, ca: await entry(tlsConfig.ca.secret) },
      headers: { authorization: `Bearer ${await entry(authorization.credentials)}` },
    });
    assert.deepEqual([status, body.match(/^kv_serving .*/m)?.[0]], [200, 'kv_serving 1']);
    const [gateway] = await podsOf(gateways);
    assert.match(await application.metricsOfGateway(gateway.status.podIP), /^kv_redis_link_up 1$/m);
  });

  await underLoad('takes up a new user and renewed certificates without a restart', async () => {
    const gatewayPods = await podsOf(gateways);
    const serials = () =>
      Promise.all([
        ...[0, 1, 2].map((ordinal) => application.serialAt(`kv-${ordinal}.kv-nodes.${namespace}.svc`, 50051)),
        ...gatewayPods.map(({ status }) => application.serialAt(status.podIP, 6379, 'kv-redis')),
      ]);
    const running = async () => [await instancesOf(nodes), await instancesOf(gateways)];
    const [oldSerials, before] = [await serials(), await running()];
    await run(page.next('Add a user'));
    await run(page.next('Renew the certificates'));
    await eventually(async () =>
      assert.ok((await serials()).every((serial) => !oldSerials.includes(serial))),
    );
    const replies = await application.redis(['SET cart:1 tea', 'GET a'], await run('cat shop.token'));
    assert.deepEqual(replies, ['OK', 'NOPERM']);
    assert.deepEqual(await running(), before);
  });

  await underLoad('lets a drain take only one gateway at a time', async () => {
    const evict = ({ metadata: { name } }) =>
      `kubectl create --raw /api/v1/namespaces/${namespace}/pods/${name}/eviction -f - <<< '${JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } })}'`;
    assert.match(await fails((await podsOf(gateways)).map(evict).join('\n')), /disruption budget/);
  });

  await underLoad('survives a killed pod', async () => {
    await run('kubectl delete pod kv-0 --force --grace-period 0');
    await untilReady('kv-0');
  });

  await underLoad('rebuilds a lost volume whose machine is dead', async () => {
    const { nodeName } = (await get('pod kv-1')).spec;
    await run(process.env.KV_DEPLOY_STOP_MACHINE, nodeName);
    await run(page.next('Replace a lost volume')).finally(() =>
      run(process.env.KV_DEPLOY_START_MACHINE, nodeName),
    );
    await untilReady('kv-1');
    await run('kubectl rollout status deployment/kv-redis --timeout=5m');
  });

  await underLoad('upgrades every pod, and replaces no Secret', async () => {
    const secrets = () =>
      Promise.all(['ca', 'node-tls', 'gateway-tls', 'users', 'app'].map((name) => secret(`kv-${name}`)));
    const [before, oldSecrets] = [await instancesOf(nodes), await secrets()];
    await run(page.next('Upgrade'));
    assert.deepEqual(
      (await instancesOf(nodes)).filter((instance) => before.includes(instance)),
      [],
    );
    assert.equal(await run('kubectl exec kv-0 -- printenv KV_EVICT_PREFIX'), 'cache:');
    assert.deepEqual(await secrets(), oldSecrets);
  });

  await underLoad('grows without restarting a pod', async () => {
    const before = await instancesOf(nodes);
    await run(page.next('Grow'));
    assert.deepEqual((await instancesOf(nodes)).slice(0, 3), before);
    const { members } = JSON.parse(await run('kubectl exec kv-0 -- kv ring --json'));
    assert.deepEqual([members.length, new Set(members.map(({ zone }) => zone)).size], [4, 3]);
    assert.doesNotMatch(await run('kubectl exec kv-0 -- kv doctor'), /zone/);
  });

  await underLoad(
    'keeps every quorum without the zone of two nodes, and an upgrade waits for it',
    async () => {
      const survivor = (await podsOf(nodes)).find(({ spec }) => !lostZone.includes(spec.nodeName)).metadata
        .name;
      let stopped = lostZone;
      const restart = async () => {
        for (const machine of stopped) await run(process.env.KV_DEPLOY_START_MACHINE, machine);
        stopped = [];
      };
      atEnd(restart);
      await Promise.all(lostZone.map((machine) => run(process.env.KV_DEPLOY_STOP_MACHINE, machine)));
      await run(`kubectl wait --for=condition=Ready=Unknown --timeout=5m node ${lostZone.join(' ')}`);
      const report = await fails(`kubectl exec ${survivor} -- kv doctor`);
      assert.equal(report.match(/kv-\d does not answer/g)?.length, 2, report);
      assert.doesNotMatch(report, /no quorum/);
      const survivors = async () =>
        (await podsOf(nodes))
          .filter(({ spec }) => spec.nodeName && !lostZone.includes(spec.nodeName))
          .map(({ metadata }) => [metadata.uid, metadata.deletionTimestamp]);
      const before = await survivors();
      await fails(`echo 'podAnnotations: { restarted: once }' >> values.yaml; ${upgrade} --timeout 30s`);
      assert.match(await run('kubectl logs job/kv-roll'), /waiting for kv-\d .*kv-\d/);
      assert.deepEqual(await survivors(), before);
      await restart();
      await run('kubectl wait job/kv-roll --for=condition=Complete --timeout=12m');
      await eventually(() => run('kubectl exec kv-0 -- kv doctor'));
    },
  );

  await underLoad('takes a backup, and restores it into a second release', async () => {
    const keysOf = async (pod) =>
      (await run(`kubectl exec ${pod} -- kv scan --keys --prefix load:key:`)).split('\n');
    const before = await keysOf('kv-0');
    assert.match(await run(page.next('Back up')), /stored kv-\w+\.ndjson\.gz/);
    await run(page.next('Restore'));
    const restored = new Set(await keysOf('kv2-0'));
    assert.ok(before.length > 100);
    assert.deepEqual(
      before.filter((key) => !restored.has(key)),
      [],
    );
    await run('helm test kv2 && helm uninstall kv2');
  });

  await underLoad('refuses to drop a member, and shrinks by the steps that it names', async () => {
    await fails(`${upgrade} --set replicas=3`);
    assert.match(await run('kubectl logs job/kv-prepare'), /still members: kv-3\..*kv node remove kv-3/s);
    assert.equal((await get('statefulset kv')).spec.replicas, 4);
    await run(page.next('Shrink'));
    await run('kubectl exec kv-0 -- kv doctor');
  });

  await underLoad('takes a larger size of the volumes without restarting a pod', async () => {
    const before = await instancesOf(nodes);
    await run(page.next('Enlarge the volumes'));
    assert.deepEqual(await instancesOf(nodes), before);
  });

  await step('has lost no write, and failed no operation', () => application.stop());

  await step('shows no token in a command line, a ConfigMap, a log or the release', async () => {
    const logs = 'for pod in $(kubectl get pods -o name); do kubectl logs "$pod" --all-containers; done';
    const shown = await run(`kubectl get pods,configmaps,cronjobs -o yaml; helm get all kv; ${logs}`);
    const tokens = Object.entries(await secret('kv-users')).filter(([key]) => key.endsWith('-token'));
    assert.deepEqual(
      tokens.map(([, token]) => shown.includes(token)),
      [false, false, false, false],
    );
  });

  await step('keeps its data and its Secrets through an uninstall', async () => {
    const before = await secret('kv-app');
    await run(page.next('Uninstall'));
    assert.equal(await run('kubectl exec kv-0 -- kv get cart:1'), 'tea');
    assert.deepEqual(await secret('kv-app'), before);
    await run('helm test kv');
  });
}

async function machinesByZone(get) {
  const { items } = await get('nodes -l topology.kubernetes.io/zone');
  const zoneOf = ({ metadata }) => metadata.labels['topology.kubernetes.io/zone'];
  return [...new Set(items.map(zoneOf))].map((zone) =>
    items.filter((machine) => zoneOf(machine) === zone).map(({ metadata }) => metadata.name),
  );
}

/** A cluster for tests has no Prometheus operator and no volumes that grow. It only has to accept the requests. */
async function prepareCluster({ run, attempt }, get) {
  for (const kind of ['PodMonitor', 'PrometheusRule']) {
    const [group, plural] = ['monitoring.coreos.com', `${kind.toLowerCase()}s`];
    if ((await attempt(`kubectl get crd ${plural}.${group}`)).code === 0) continue;
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
    const definition = {
      ...{
        apiVersion: 'apiextensions.k8s.io/v1',
        kind: 'CustomResourceDefinition',
        metadata: { name: `${plural}.${group}` },
      },
      spec: {
        group,
        scope: 'Namespaced',
        names: { kind, plural },
        versions: [{ name: 'v1', served: true, storage: true, schema }],
      },
    };
    await run('kubectl create -f - <<< "$1"', JSON.stringify(definition));
    await eventually(() => run(`kubectl get ${plural}`));
  }
  for (const { metadata } of (await get('storageclasses')).items)
    await run(`kubectl patch storageclass ${metadata.name} --patch '{ "allowVolumeExpansion": true }'`);
}
