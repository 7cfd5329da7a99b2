/** Each file for deployment, judged by the tool that is made for it. A tool that is not on the PATH is skipped, and `npm test` names it. */
import { spawnSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { describe, expect, it } from '@jest/globals';

import { runCommand } from '../run-command.js';
import { createStage } from '../stage.js';
import { readDeployFile } from './deployments.js';

const stage = createStage();

function withTool(tool: string): typeof describe.skip {
  const { error, stdout } = spawnSync(tool, ['--version'], { encoding: 'utf8' });
  // Compose 1, which Debian 12 has, does not know the present format of the file.
  const isUsable = error === undefined && !stdout.startsWith('docker-compose version 1.');
  return isUsable ? describe : describe.skip;
}

for (const [subject, tool, ...words] of [
  ['the alert rules', 'promtool', 'check', 'rules', 'deploy/prometheus/alerts.yaml'],
  ['the cases of the alert rules', 'promtool', 'test', 'rules', 'deploy/prometheus/alerts.test.yaml'],
  ['compose.yaml', 'docker-compose', '--file', 'deploy/compose.yaml', 'config', '--quiet'],
  ['the Kubernetes manifests', 'kubernetes-validate', '--strict', 'deploy/kubernetes.yaml'],
  ['restart-pods.sh', 'shellcheck', 'deploy/restart-pods.sh'],
  ['the Dockerfile', 'hadolint', 'deploy/Dockerfile'],
  ['the GitHub workflow', 'actionlint', '.github/workflows/ci.yml'],
] as const) {
  withTool(tool)(`${subject} (needs ${tool})`, () => {
    it(`${tool} finds no fault`, async () => {
      const { exitCode, stdout, stderr } = await runCommand(tool, words);
      expect(exitCode === 0 ? '' : `exit code ${exitCode}: ${stdout}${stderr}`).toBe('');
    });
  });
}

withTool('systemd-analyze')('the systemd unit (needs systemd-analyze)', () => {
  it('systemd-analyze finds no fault', async () => {
    // The tool demands that the command exists, and the package is not installed in /opt/kv here.
    const unit = join(await stage.directory(), 'kv-node.service');
    await writeFile(
      unit,
      readDeployFile('systemd/kv-node.service').replace(/(?<=^ExecStart=)\S+/m, '/bin/sh'),
    );
    const { exitCode, stderr } = await runCommand('systemd-analyze', ['verify', unit]);
    // A misspelt setting is only a warning, and other units of this machine may have warnings of their own.
    expect(stderr.split('\n').filter((line) => line.includes('kv-node.service'))).toEqual([]);
    expect(exitCode).toBe(0);
  });
});
