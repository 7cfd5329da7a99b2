/** npm 12 refuses git dependencies and install scripts unless they are allowed. The other tests use the npm on the PATH. */
import { appendFile, readFile, rm } from 'node:fs/promises';
import { delimiter, join } from 'node:path';

import { afterAll, beforeAll, expect, it } from '@jest/globals';

import {
  copyAsRepository,
  emptyApplication,
  type Installation,
  packExistingBuild,
  runIn,
  temporaryFolder,
} from './installation.js';
import { workspace } from './project-files.js';

const installMsMax = 1_200_000;

const cleanUps: (() => Promise<unknown>)[] = [];
let scratch: string;
let withNpm12: Record<string, string>;

beforeAll(async () => {
  scratch = await temporaryFolder();
  cleanUps.push(() => rm(scratch, { recursive: true, force: true }));
  const tools = join(scratch, 'tools');
  // npm 12 does not run on Node 20.
  const packages = ['npm@12.2.3', `node-${process.platform}-${process.arch}@26.10.0`];
  await runIn(scratch, 'npm', ['install', '--no-audit', '--prefer-offline', '--prefix', tools, ...packages]);
  withNpm12 = {
    PATH: [join(tools, 'node_modules/.bin'), process.env['PATH']].join(delimiter),
    // npm looks for this file beside its Node, and would miss the machine's registry, proxy and certificates.
    npm_config_globalconfig: (await runIn(scratch, 'npm', ['config', 'get', 'globalconfig'])).trim(),
    npm_config_prefer_offline: 'true',
    npm_config_audit: 'false',
  };
  expect(await runIn(scratch, 'npm', ['--version'], withNpm12)).toMatch(/^12\./);
}, installMsMax);

afterAll(async () => {
  for (const cleanUp of cleanUps.reverse()) await cleanUp();
});

it(
  "npm 12 installs from the git URL by the README's command, and npm ci with the .npmrc of INSTALLING",
  async () => {
    const clone = join(scratch, 'clone');
    await copyAsRepository(clone);
    const application = await newApplication();
    const command = await quote('README.md', /^npm install .*git\+file:\S+/m);
    await application.run('sh', ['-c', command.replace('/path/to/clone', clone)], withNpm12);
    await expectWorking(application);

    const setting = await quote('docs/INSTALLING.md', /allow-git=\w+(?=.*\.npmrc)/);
    await appendFile(join(application.folder, '.npmrc'), setting);
    await application.run('npm', ['ci'], withNpm12);
    await expectWorking(application);
  },
  2 * installMsMax,
);

it(
  'npm 12 installs the tarball without a setting, and so does npm ci',
  async () => {
    const application = await newApplication();
    await application.add([await packExistingBuild(scratch)], withNpm12);
    await expectWorking(application);

    await application.run('npm', ['ci'], withNpm12);
    await expectWorking(application);
  },
  installMsMax,
);

async function newApplication(): Promise<Installation> {
  const application = await emptyApplication();
  cleanUps.push(() => application.remove());
  return application;
}

async function quote(page: string, pattern: RegExp): Promise<string> {
  const text = await readFile(join(workspace, page), 'utf8');
  expect(text).toMatch(pattern);
  return pattern.exec(text)![0];
}

async function expectWorking(application: Installation): Promise<void> {
  expect(await application.run('node_modules/.bin/kv', ['--version'], withNpm12)).toMatch(/\d+\.\d+\.\d+/);
  const program = "import('@kv/client').then(({ KvClient }) => console.log(typeof KvClient))";
  expect(await application.run('node', ['--eval', program], withNpm12)).toBe('function\n');
  expect(application.askedOfRegistry).toEqual([]);
}
