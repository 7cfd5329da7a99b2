/** The versions of npm differ in which git dependencies and install scripts they refuse. The other tests use the npm on the PATH. */
import { appendFile, readFile, rm, writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';

import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';

import {
  commitAll,
  copyAsRepository,
  emptyApplication,
  type Installation,
  packExistingBuild,
  runIn,
  temporaryFolder,
} from './installation.js';
import { workspace } from './project-files.js';

type Environment = Record<string, string>;

const installMsMax = 1_200_000;

const cleanUps: (() => Promise<unknown>)[] = [];
let scratch: string;
let clone: string;

beforeAll(async () => {
  scratch = await temporaryFolder();
  cleanUps.push(() => rm(scratch, { recursive: true, force: true }));
  clone = join(scratch, 'clone');
  await copyAsRepository(clone);
}, installMsMax);

afterAll(async () => {
  for (const cleanUp of cleanUps.reverse()) await cleanUp();
});

it(
  "npm 11.12 installs from the git URL by the README's command",
  async () => {
    await installByReadme(await newApplication(), await fetchNpm('11.12.1'));
  },
  installMsMax,
);

describe('npm 12', () => {
  let withNpm12: Environment;

  beforeAll(async () => {
    withNpm12 = await fetchNpm('12.2.3');
  }, installMsMax);

  it(
    "installs from the git URL by the README's command, and npm ci with the README's .npmrc",
    async () => {
      const application = await newApplication();
      await installByReadme(application, withNpm12);

      const setting = await quote('README.md', /allow-git=\w+(?=.*\.npmrc)/);
      await appendFile(join(application.folder, '.npmrc'), setting);
      await application.run('npm', ['ci'], withNpm12);
      await expectWorking(application, withNpm12);
    },
    2 * installMsMax,
  );

  it(
    'with ignore-scripts=true, installs the tarball that the command of INSTALLING packs',
    async () => {
      const ignoringScripts = { ...withNpm12, npm_config_ignore_scripts: 'true' };
      const command = await quote('docs/INSTALLING.md', /npm pack [^`]*--ignore-scripts=false/);
      const tarball = (await runIn(clone, 'sh', ['-c', command], ignoringScripts)).trim().split('\n').at(-1)!;
      const application = await newApplication();
      await application.add([join(clone, tarball)], ignoringScripts);
      await expectWorking(application, ignoringScripts);
    },
    installMsMax,
  );

  it('accepts the approval of the build that INSTALLING shows, also for an install of a tag', async () => {
    // An approval depends only on the URL, so a repository with nothing to build will do.
    const repository = await newApplication();
    const scripts = { prepare: 'node --version' };
    const manifest = { name: 'kv', version: '1.0.0', scripts };
    await writeFile(join(repository.folder, 'package.json'), JSON.stringify(manifest));
    await commitAll(repository.folder);
    await repository.run('git', ['tag', 'v1.0.0']);

    const application = await newApplication();
    const words = ['--strict-allow-scripts', '--allow-git=all', `git+file://${repository.folder}#v1.0.0`];
    await expect(application.add(words, withNpm12)).rejects.toThrow('ESTRICTALLOWSCRIPTS');
    const approval = await quote('docs/INSTALLING.md', /"allowScripts": \{.*?\}/);
    const approving = `{ ${approval.replace('/path/to/clone', repository.folder)} }`;
    await writeFile(join(application.folder, 'package.json'), approving);
    await application.add(words, withNpm12);
  });

  it(
    'installs the tarball without a setting, and so does npm ci',
    async () => {
      const application = await newApplication();
      await application.add([await packExistingBuild(scratch)], withNpm12);
      await expectWorking(application, withNpm12);

      await application.run('npm', ['ci'], withNpm12);
      await expectWorking(application, withNpm12);
    },
    installMsMax,
  );
});

/** Installs a version of npm, and returns the variables that make commands use it. */
async function fetchNpm(version: string): Promise<Environment> {
  const tools = join(scratch, `npm-${version}`);
  const environment = {
    PATH: [join(tools, 'node_modules/.bin'), process.env['PATH']].join(delimiter),
    // npm looks for this file beside its Node, or below `--prefix`, and would miss the machine's registry, proxy and certificates.
    npm_config_globalconfig: (await runIn(scratch, 'npm', ['config', 'get', 'globalconfig'])).trim(),
    npm_config_prefer_offline: 'true',
    npm_config_audit: 'false',
  };
  await runIn(scratch, 'npm', ['install', '--prefix', tools, `npm@${version}`], environment);
  expect(await runIn(scratch, 'npm', ['--version'], environment)).toBe(`${version}\n`);
  return environment;
}

async function installByReadme(application: Installation, environment: Environment): Promise<void> {
  const command = await quote('README.md', /^npm install .*git\+file:\S+/m);
  await application.run('sh', ['-c', command.replace('/path/to/clone', clone)], environment);
  await expectWorking(application, environment);
}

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

async function expectWorking(application: Installation, environment: Environment): Promise<void> {
  const version = await application.run('node_modules/.bin/kv', ['--version'], environment);
  expect(version).toMatch(/\d+\.\d+\.\d+/);
  // If npm took the option for itself, it would print its own version.
  const npx = await quote('docs/INSTALLING.md', /npx --no [^`]*kv/);
  expect(await application.run('sh', ['-c', `${npx} --version`], environment)).toBe(version);
  const program = "import('@kv/client').then(({ KvClient }) => console.log(typeof KvClient))";
  expect(await application.run('node', ['--eval', program], environment)).toBe('function\n');
  expect(application.askedOfRegistry).toEqual([]);
}
