/** The chart is rendered and applied, without a release of Helm, under a load that checks its writes. */
import assert from 'node:assert/strict';

import { startApplication } from './application.mjs';
import { enterNamespace } from './namespace.mjs';
import { eventually } from './shell.mjs';

const nodes = 'app.kubernetes.io/component=nodes';

export async function testRendered(test) {
  const { shell, page, step } = test;
  const { run } = shell;
  const { get, instancesOf } = await enterNamespace(test);
  const [values, apply, ...waits] = page.next('Kubernetes with GitOps').trim().split('\n');
  const applyAndWait = () => run([apply, ...waits].join('\n'));
  let application;
  let uid;
  const underLoad = (title, action) =>
    step(title, async () => {
      await action();
      await application.hasNoFailure();
      assert.equal((await get('statefulset kv')).metadata.uid, uid);
    });

  await step('installs in a namespace that demands CPU limits', async () => {
    await run(`kubectl create quota all --hard limits.cpu=12; ${values}`);
    await run("echo 'resources: { limits: { cpu: 1 } }' >> values.yaml");
    await applyAndWait();
    const like = await get('pod kv-0');
    application = await startApplication(shell, { like, resources: like.spec.containers[0].resources });
    ({ uid } = (await get('statefulset kv')).metadata);
  });

  await underLoad('brings a changed setting to all pods, also if it is applied twice', async () => {
    await run(`echo "settings: { quota: ['reports:=512MiB'] }" >> values.yaml; ${apply}`);
    await run('kubectl delete jobs --all');
    await applyAndWait();
    for (const pod of ['kv-0', 'kv-1', 'kv-2'])
      assert.equal(await run(`kubectl exec ${pod} -- printenv KV_QUOTA`), 'reports:=512MiB');
  });

  await underLoad(
    'stops only one pod for a wrong image, and replaces it when the former values are applied',
    async () => {
      const before = await instancesOf(nodes);
      await run(apply.replace('|', '--set image.tag=none |'));
      await eventually(async () => assert.match(await run('kubectl get pod kv-2'), /ImagePull/));
      await applyAndWait();
      assert.deepEqual((await instancesOf(nodes)).slice(0, 2), before.slice(0, 2));
      await run('kubectl exec kv-2 -- kv doctor');
    },
  );

  await step('has lost no write, and failed no operation', () => application.stop());
}
