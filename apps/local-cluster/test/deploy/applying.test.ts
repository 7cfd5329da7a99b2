/** Applies one rendering of the chart over another on a real API server. Like Helm 3, kubectl merges some lists by a key. */
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';

import { isInHistory, lastRelease } from '../released.js';
import { runCommand } from '../run-command.js';
import { createStage } from '../stage.js';
import { type ControlPlane, startControlPlane } from './control-plane.js';
import { runTool, withTools } from './deploy-files.js';

jest.setTimeout(300_000);

const stage = createStage();
const chart = 'deploy/helm/kv';
const withHistory = isInHistory(lastRelease) ? it : it.skip;

let plane: ControlPlane;

withTools(
  'helm',
  'kubectl',
  'etcd',
  'kube-apiserver',
)('the applied chart (needs helm, kubectl, etcd and kube-apiserver)', () => {
  beforeAll(async () => {
    plane = await startControlPlane(stage);
  });
  afterAll(() => plane.stop());

  it('gives the pods of a first install when zones are turned on, and off again', async () => {
    const [before, after] = [
      await render(chart, 'zones.enabled=false'),
      await render(chart, 'zones.enabled=true'),
    ];

    const [installedAfter, installedBefore] = [await install(after), await install(before)];

    expect(await apply(after)).toEqual(installedAfter);
    expect(await apply(before)).toEqual(installedBefore);
  });

  withHistory(
    'gives the pods of a first install after an upgrade from the last release, and after a rollback',
    async () => {
      const before = await render(await extractReleasedChart(), 'zones.enabled=true');
      const after = await render(chart, 'zones.enabled=true');

      const [installedAfter, installedBefore] = [await install(after), await install(before)];

      expect(await apply(after)).toEqual(installedAfter);
      expect(await apply(before)).toEqual(installedBefore);
    },
  );
});

async function extractReleasedChart(): Promise<string> {
  const archive = `${await stage.directory()}/kv.tgz`;
  const words = ['archive', '--prefix=kv/', '--output', archive, `${lastRelease}:${chart}`];
  expect(await runTool('git', words)).toMatchObject({ exitCode: 0 });
  return archive;
}

/** Returns the manifest of the StatefulSet. */
async function render(path: string, value: string): Promise<string> {
  const values = `image.repository=registry.example/kv,${value}`;
  const { stdout } = await runTool('helm', [
    'template',
    'kv',
    path,
    '--namespace',
    'default',
    '--set',
    values,
  ]);
  return stdout.split(/^---$/m).find((document) => /^kind: StatefulSet$/m.test(document))!;
}

async function install(manifest: string): Promise<object> {
  await kubectl(['delete', '--ignore-not-found'], manifest);
  return apply(manifest);
}

/** Returns the template of the pods as the API server has stored it. */
async function apply(manifest: string): Promise<object> {
  const stored = await kubectl(['apply', '--output', 'jsonpath={.spec.template}'], manifest);
  return JSON.parse(stored) as object;
}

async function kubectl(words: string[], input: string): Promise<string> {
  const env = { KUBECONFIG: plane.kubeconfig, KUBECACHEDIR: await stage.directory() };
  const { exitCode, stdout, stderr } = await runCommand('kubectl', [...words, '--filename', '-'], {
    env,
    input,
  });
  if (exitCode !== 0) throw new Error(`kubectl ${words.join(' ')} failed: ${stderr}`);
  return stdout;
}
