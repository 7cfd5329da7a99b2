/** Each file for deployment, judged by the tool that is made for it. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { expect, it } from '@jest/globals';

import { createStage } from '../stage.js';
import { readDeployFile, runTool, withTools } from './deploy-files.js';

const stage = createStage();

for (const [subject, tool, ...words] of [
  ['the alert rules', 'promtool', 'check', 'rules', 'deploy/prometheus/alerts.yaml'],
  ['the cases of the alert rules', 'promtool', 'test', 'rules', 'deploy/prometheus/alerts.test.yaml'],
  ['compose.yaml', 'docker-compose', '--file', 'deploy/compose.yaml', 'config', '--quiet'],
  ['the shell scripts', 'shellcheck', 'deploy/entrypoint.sh', 'deploy/kv-backup'],
  ['the Dockerfile', 'hadolint', 'deploy/Dockerfile'],
  ['the GitHub workflow', 'actionlint', '.github/workflows/ci.yml'],
] as const) {
  withTools(tool)(`${subject} (needs ${tool})`, () => {
    it(`${tool} finds no fault`, async () => {
      const { exitCode, stdout, stderr } = await runTool(tool, words);
      expect(exitCode === 0 ? '' : `exit code ${exitCode}: ${stdout}${stderr}`).toBe('');
    });
  });
}

withTools('systemd-analyze')('the systemd unit (needs systemd-analyze)', () => {
  it('systemd-analyze finds no fault', async () => {
    // The tool demands that the command exists, and the package is not installed in /opt/kv here.
    const unit = join(await stage.directory(), 'kv-node.service');
    await writeFile(
      unit,
      readDeployFile('systemd/kv-node.service').replace(/(?<=^ExecStart=)\S+/m, '/bin/sh'),
    );
    const { exitCode, stderr } = await runTool('systemd-analyze', ['verify', unit]);
    // A misspelt setting is only a warning, and other units of this machine may have warnings of their own.
    expect(stderr.split('\n').filter((line) => line.includes('kv-node.service'))).toEqual([]);
    expect(exitCode).toBe(0);
  });
});

it('the GitHub workflow installs the programs that .ci/run installs only as root', () => {
  const [before] = readDeployFile('../.github/workflows/ci.yml').split('- run: bash .ci/run');
  const installed = /sudo apt-get install (.*)/.exec(before!)![1]!.split(' ');
  const needed = readDeployFile('../.ci/programs').match(/(?<=apt_(?:install|unpack) )[\w-]+/g)!;

  // The runner has Chrome, which serves as well.
  expect(needed.filter((name) => !installed.includes(name))).toEqual(['chromium']);
  expect(before).toContain('uses: mamba-org/setup-micromamba@');
});
