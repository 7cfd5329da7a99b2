/** The move from the plain manifests of 0.15 to the chart, and the chart's cases that need no load. */
import assert from 'node:assert/strict';

import { enterNamespace } from './namespace.mjs';
import { eventually } from './shell.mjs';

const releaseWithManifests = '92ec6fe7e4099ba1f826f2c43f41d545d8978294';
const chart = 'kv deploy/helm/kv --set image.repository=registry.example/kv';

export async function testManifests(test) {
  const { shell, page, step, atEnd, root } = test;
  const { run, fails } = shell;
  const { namespace, get } = await enterNamespace(test);
  const hasKey = async () => assert.equal(await run('kubectl exec kv-0 -- kv get greeting'), 'hello');

  await step('the manifests of 0.15 make a cluster with this image, once it is told to be open', async () => {
    const { version } = JSON.parse(await run('cat package.json'));
    await run(`git -C "$1" show ${releaseWithManifests}:deploy/kubernetes.yaml > old.yaml`, root);
    await run(`
      sed 's/kv:0.15.0/kv:${version}/; s/^          env:$/&\\n            - { name: KV_OPEN_ACCESS, value: "true" }/' old.yaml | kubectl apply -f -
      kubectl wait statefulset/kv --for=jsonpath='{.status.availableReplicas}'=3 --timeout=10m
      kubectl exec kv-0 -- kv put greeting hello`);
  });

  await step('a backup restores through a pipe, although the root is read-only', async () => {
    await run('kubectl exec kv-0 -- kv export --gzip > backup.gz; kubectl exec kv-0 -- kv delete greeting');
    await run('kubectl exec -i kv-0 -- kv import < backup.gz');
    await hasKey();
  });

  await step('the chart takes over the volumes', async () => {
    await run(page.next('Move to the chart'));
    await hasKey();
    await run('helm test kv');
  });

  await step('a pod that finds no zone does not start, and a rollback replaces it', async () => {
    await fails(
      'helm upgrade kv deploy/helm/kv --reuse-values --set zones.enabled=true,zones.label=example.org/none --timeout 30s',
    );
    await eventually(async () =>
      assert.match(await run('kubectl logs job/kv-roll'), /waiting for kv-2 .*node affinity/),
    );
    // With an empty label the pod gets a machine, and its init container fails.
    atEnd(() => run('kubectl label nodes --all example.org/none-'));
    await run('kubectl label nodes --all example.org/none=');
    await eventually(async () =>
      assert.match(await run('kubectl logs kv-2 --container zone'), /has no zone in its label/),
    );
    assert.equal((await get('statefulset kv')).status.readyReplicas, 2);
    await run('helm rollback kv');
    assert.equal((await get('statefulset kv')).status.readyReplicas, 3);
  });

  await step("existing Secrets take the place of the chart's own", async () => {
    await run(`
      kubectl exec kv-0 -- kv certs create /tmp/own --hosts '*.kv-nodes.${namespace}.svc'
      kubectl exec kv-0 -- kv users add /tmp/own/users.yaml team --read '' --write '' > token
      kubectl exec kv-0 -- tar -C /tmp/own -c . | tar -x
      helm uninstall kv --wait
      kubectl delete secret kv-ca kv-node-tls kv-gateway-tls kv-users kv-app
      kubectl create secret generic own-tls --from-file tls.crt=node.crt --from-file tls.key=node.key --from-file ca.crt
      kubectl create secret generic own-users --from-file users.yaml --from-file app-token=token`);
    const install = `helm upgrade --install ${chart} --set tls.existingSecret=own-tls,users.existingSecret=own-users`;
    // With this setting no pod starts, and the corrected command has to replace them all.
    await fails(`${install} --set settings.partitions=8 --timeout 30s`);
    await run(`${install} && helm test kv`);
    await hasKey();
    const secrets = await run('kubectl get secrets --field-selector type=Opaque -o name');
    assert.equal(secrets, 'secret/kv-app\nsecret/own-tls\nsecret/own-users');
    await fails(`${install} --set backup.enabled=true`);
    assert.match(await run('kubectl logs job/kv-prepare'), /own-users lacks backup-token and admin-token/);
  });
}
