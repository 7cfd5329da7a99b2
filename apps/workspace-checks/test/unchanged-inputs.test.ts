/** `.ci/unchanged` decides whether continuous integration may leave out a check. Here it runs in a clone of a tiny repository. */
import { execSync, spawnSync } from 'node:child_process';
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';

import { afterEach, beforeEach, expect, it } from '@jest/globals';

import { temporaryFolder } from './installation.js';
import { workspace } from './project-files.js';

const itOnUnix = process.platform === 'win32' ? it.skip : it;
const env = { PATH: process.env['PATH'] };
const commit = (file: string) =>
  `echo more >> ${file} && git add . && git -c user.name=test -c user.email=test@localhost commit -m more`;
const [commitInput, commitOther] = [commit('inputs/file'), commit('other')];

let folder: string;
const shell = (place: string, command: string) =>
  execSync(command, { cwd: join(folder, place), env, stdio: 'pipe' });

beforeEach(async () => {
  folder = await temporaryFolder();
  cpSync(join(workspace, '.ci'), join(folder, '.ci'), { recursive: true });
  shell('.', `git init && mkdir inputs && ${commitInput} && ${commitOther} && git clone . clone`);
});

afterEach(() => rmSync(folder, { recursive: true }));

function decisionAfter(command: string, base: string) {
  shell('clone', command);
  const { status, stdout } = spawnSync('bash', [join(folder, 'clone/.ci/unchanged'), 'inputs'], {
    env: { ...env, KV_CI_BASE: base },
    encoding: 'utf8',
  });
  return { isLeftOut: status === 0, reason: stdout };
}

itOnUnix.each([
  ['the upstream branch', commitOther, ''],
  ['the given base', `${commitInput} && ${commitOther}`, 'HEAD~1'],
])('a check is left out if only other files have changed since %s (needs bash)', (_, command, base) => {
  expect(decisionAfter(command, base)).toEqual({
    isLeftOut: true,
    reason: expect.stringContaining('no input has changed'),
  });
});

itOnUnix.each([
  ['an earlier commit changed an input', `${commitInput} && ${commitOther}`, '', 'inputs/file'],
  ['a change is not committed', 'echo more >> inputs/file', 'HEAD', 'inputs/file'],
  ['an input is untracked', 'touch inputs/new', 'HEAD', 'inputs/new'],
  ['an input was moved away', 'git mv inputs/file moved', 'HEAD', 'inputs/file'],
  ['HEAD is not ahead of the upstream branch', 'true', '', 'no base'],
  ['there is no upstream branch', `${commitOther} && git checkout --detach`, '', 'no base'],
  ['the base is not in the history', commitOther, '0'.repeat(40), 'no base'],
  ['the base is "none"', commitOther, 'none', 'no base'],
  ['the clone is shallow', 'git fetch --depth=1', 'HEAD', 'history'],
  ['a source archive lies in another repository', 'rm -rf .git', 'HEAD', 'history'],
])('a check runs if %s (needs bash)', (_, command, base, reason) => {
  expect(decisionAfter(command, base)).toEqual({ isLeftOut: false, reason: expect.stringContaining(reason) });
});
