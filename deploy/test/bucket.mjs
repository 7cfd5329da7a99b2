/** A release follows its changes into a bucket. Its namespace is deleted, and a new release restores the keys from the bucket alone. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { enterNamespace } from './namespace.mjs';
import { startS3ServerFor } from './s3-server.mjs';
import { eventually } from './shell.mjs';

export async function testBucket(test) {
  const { shell, page, step, atEnd } = test;
  const { run } = shell;
  const { namespace, get, podsOf } = await enterNamespace(test);
  const [machine] = (await get('nodes')).items;
  const { address } = machine.status.addresses.find(({ type }) => type === 'InternalIP');
  const { variables } = await startS3ServerFor(address, atEnd);
  const lines = Object.entries(variables).map((variable) => variable.join('='));
  writeFileSync(join(shell.directory, 'bucket.env'), lines.join('\n'));
  const values = ['image: { repository: registry.example/kv }', 'networkPolicy: { enabled: true }'];
  writeFileSync(join(shell.directory, 'values.yaml'), values.join('\n'));
  const entries = () => run('kubectl exec kv-0 -- kv export --gzip | gunzip | sort');
  let before;

  await step('stores the changes, and says so in its metric', async () => {
    await run(page.next('Follow the changes'));
    assert.notDeepEqual((await get('networkpolicies')).items, [], "the recipe drops the reader's values");
    await eventually(async () =>
      assert.match(await run('kubectl logs deployment/kv-follower'), /stored the base/),
    );
    await run(`seq 1000 | sed 's/.*/{"key":"cart:&","value":"&"}/' | kubectl exec -i kv-0 -- kv import`);
    await run('kubectl exec kv-0 -- kv delete cart:7');
    const writtenAtMs = Date.now();
    before = await entries();
    const [{ status }] = await podsOf('app.kubernetes.io/component=follower');
    const scrape = `fetch('http://${status.podIP}:8051/metrics').then((r) => r.text()).then(console.log)`;
    await eventually(async () => {
      const metrics = await run('kubectl exec kv-0 -- node -e "$1"', scrape);
      assert.ok(1_000 * /^kv_backup_restorable_time_seconds (.*)/m.exec(metrics)[1] > writtenAtMs + 1_000);
    });
    assert.match(await run(page.next('Follow the changes')), /^restorable /m);
  });

  await step('loses its namespace', () =>
    run(`kubectl delete namespace ${namespace} --timeout 5m; kubectl create namespace ${namespace}`),
  );

  await step('restores from the bucket alone', async () => {
    assert.match(await run(page.next('Restore from the bucket')), /imported 999, failed 0/);
    assert.equal(await entries(), before);
    await eventually(async () =>
      assert.match(await run('kubectl logs deployment/kv-follower'), /stored the base/),
    );
  });
}
