/** A release of the last released chart is upgraded under load, and gets over upgrades and rollbacks that fail. */
import assert from 'node:assert/strict';

import { startApplication } from './application.mjs';
import { enterNamespace } from './namespace.mjs';
import { eventually } from './shell.mjs';

const lastRelease = 'b66dbac7388285a83d49a369692bbf867528c855';
const nodes = 'app.kubernetes.io/component=nodes';
const upgrade = 'helm upgrade kv deploy/helm/kv --values values.yaml';
const wrongUpgrade = `${upgrade} --set settings.partitions=8`;

export async function testUpgrades(test) {
  const { shell, step, root } = test;
  const { run, fails } = shell;
  const { get, instancesOf } = await enterNamespace(test);
  const lasting = async () =>
    (await get('statefulset/kv secret/kv-ca secret/kv-users secret/kv-app pvc/data-kv-0')).items.map(
      ({ metadata, data }) => [metadata.uid, data],
    );
  let application;
  let original;
  const underLoad = (title, action) =>
    step(title, async () => {
      await action();
      await application.hasNoFailure();
      assert.deepEqual(await lasting(), original);
    });

  await step('installs the chart of the last release', async () => {
    const { version } = JSON.parse(await run('cat package.json'));
    const values = {
      image: { repository: 'registry.example/kv', tag: version },
      settings: { 'evict-prefix': ['cache:'] },
      gateway: { enabled: true, replicas: 1 },
    };
    await run('echo "$1" > values.yaml', JSON.stringify(values));
    await run(`mkdir old && git -C "$1" archive ${lastRelease} deploy/helm/kv | tar -xC old`, root);
    await run('helm install kv old/deploy/helm/kv --values values.yaml');
    application = await startApplication(shell, { like: await get('pod kv-0') });
    original = await lasting();
  });

  await underLoad('upgrades it with its values, and marks its claims for Argo CD', async () => {
    await run('helm upgrade kv deploy/helm/kv --reuse-values --timeout 10m');
    assert.equal(await run('kubectl exec kv-0 -- printenv KV_EVICT_PREFIX'), 'cache:');
    for (const { metadata } of (await get('pvc')).items)
      assert.match(metadata.annotations['argocd.argoproj.io/sync-options'], /Prune=false/);
    assert.match(await run('helm test kv --logs'), /^ok$/m);
  });

  const afterFailure = (command) => async () => {
    await fails(`${wrongUpgrade} --timeout 30s`);
    await eventually(async () => assert.match(await run('kubectl logs kv-2'), /--partitions/));
    await run(command);
  };
  const remedies = {
    'a corrected upgrade': afterFailure(upgrade),
    'a rollback': afterFailure('helm rollback kv'),
    '--atomic': async () =>
      assert.match(await fails(`${wrongUpgrade} --atomic --timeout 60s`), /has been rolled back/),
  };
  for (const [remedy, act] of Object.entries(remedies)) {
    await underLoad(
      `stops no further pod when one cannot start, and ${remedy} replaces that one`,
      async () => {
        const before = await instancesOf(nodes);
        await act();
        const after = await instancesOf(nodes);
        assert.deepEqual(
          after.map((instance, index) => instance === before[index]),
          [true, true, false],
        );
        assert.equal((await get('statefulset kv')).status.readyReplicas, 3);
      },
    );
  }

  await underLoad(
    'refuses a rollback that would drop a member, and the steps that it names work',
    async () => {
      await run(`${upgrade} --set replicas=4`);
      await fails('helm rollback kv');
      assert.match(await run('kubectl logs job/kv-prepare'), /still members: kv-3/);
      await run(`kubectl exec kv-0 -- kv node remove kv-3 && ${upgrade} && kubectl delete pvc data-kv-3`);
    },
  );

  await step('has lost no write, and failed no operation', () => application.stop());
}
