/**
 * Tests the commands of docs/INSTALLING.md with every package manager, and with a registry. These tests take too long for `npm test`, and
 * are run by `npm run packages:test`.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFile, mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { setTimeout } from 'node:timers/promises';

import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { findFreePorts, type LocalCluster, startLocalCluster } from '@kv/local-cluster';

import { publicPackages } from '../../../scripts/packages/public-packages.mjs';
import { expectBundled } from './bundles.js';
import { runReadmeExample } from './example.js';
import {
  copyAsRepository,
  emptyApplication,
  type Installation,
  runIn,
  startInstalledCluster,
  temporaryFolder,
} from './installation.js';
import { workspace } from './project-files.js';

jest.setTimeout(1_200_000);

/** These tools are not dependencies of the workspace, because every install from the git URL would then fetch them too. */
const toolVersions = ['bun@1.5.0', 'verdaccio@6.8.0', 'yarn@1.22.22'];
const managers = ['npm', 'pnpm', 'yarn', 'bun'] as const;
type Manager = (typeof managers)[number];

const names = publicPackages().map(({ manifest }) => manifest.name);

let scratch: string;
let clone: string;
let tools: Installation;
let localCluster: LocalCluster;
let cluster: { endpoints: string };
let application: Installation;

const tarball = (name: string): string => join(clone, `${name}-0.18.0.tgz`);
const tool = (name: string): string =>
  join(name === 'pnpm' ? workspace : tools.folder, 'node_modules/.bin', name);

beforeAll(async () => {
  scratch = await temporaryFolder();
  clone = join(scratch, 'clone');
  await copyAsRepository(clone);
  tools = await emptyApplication();
  await Promise.all([tools.add(toolVersions), pack()]);
  localCluster = await startLocalCluster({ nodes: 3, basePort: 0, dataDirectory: join(scratch, 'data') });
  cluster = { endpoints: localCluster.endpoints.join(',') };
});

async function pack(): Promise<void> {
  const printed = await runIn(clone, 'npm', [
    'run',
    '-s',
    'packages:pack',
    '--',
    '@kv/client',
    '@kv/storage',
  ]);
  expect(printed).toBe('kv-client-0.18.0.tgz\nkv-storage-0.18.0.tgz\n');
  expect(await runIn(clone, 'npm', ['pack', '--silent'])).toBe('kv-0.18.0.tgz\n');
}

afterAll(async () => {
  await localCluster.stop();
  await Promise.all([tools.remove(), rm(scratch, { recursive: true, force: true })]);
});

beforeEach(async () => {
  application = await emptyApplication();
  await writeFile(join(application.folder, 'pnpm-workspace.yaml'), 'allowBuilds:\n  protobufjs: false\n');
});

afterEach(async () => {
  await application.remove();
  expect(application.askedOfRegistry).toEqual([]);
});

/** yarn and bun keep a tarball by its path or version, so they get caches that end with the run. */
function manage(manager: Manager, ...words: string[]): Promise<string> {
  return application.run(manager === 'npm' ? manager : tool(manager), words, {
    YARN_CACHE_FOLDER: join(scratch, 'yarn-cache'),
    BUN_INSTALL_CACHE_DIR: join(scratch, 'bun-cache'),
  });
}

async function installAgainFromLockFile(manager: Manager): Promise<void> {
  await rm(join(application.folder, 'node_modules'), { recursive: true });
  await manage(manager, ...(manager === 'npm' ? ['ci'] : ['install', '--frozen-lockfile']));
}

const forgetYarnCache = (): Promise<void> =>
  rm(join(scratch, 'yarn-cache'), { recursive: true, force: true });

/** Starts the application's own cluster, and uses it with the application's command line and client. */
async function expectClusterToWork(): Promise<void> {
  const own = await startInstalledCluster(application, await findFreePorts(6));
  try {
    const kv = (...words: string[]) =>
      application.run('node_modules/.bin/kv', words, { KV_ENDPOINTS: own.endpoints });
    await kv('put', 'greeting', 'hello');
    expect(await kv('get', 'greeting')).toBe('hello\n');
    expect(await application.run('node_modules/.bin/kv-node', ['--version'])).toContain('0.18.0');
    await runReadmeExample(application, 'packages/client', own);
  } finally {
    await own.stop();
  }
}

it.each(managers)(
  '%s asks the registry of the scope, which keeps these tests from the public one',
  async (manager) => {
    await expect(manage(manager, 'add', '@kv/client')).rejects.toThrow();
    expect(application.askedOfRegistry).toContain('/@kv/client');
    await application.remove();
    application = await emptyApplication();
  },
);

describe('kv-0.18.0.tgz', () => {
  it('installs with npm, also from the lock file, and npm ls and npm sbom find no fault', async () => {
    await manage('npm', 'install', tarball('kv'));
    await installAgainFromLockFile('npm');
    await manage('npm', 'ls', '--all');
    for (const format of ['cyclonedx', 'spdx']) await manage('npm', 'sbom', `--sbom-format=${format}`);
    await expectClusterToWork();
  });

  it('installs with pnpm, and a link gives the client', async () => {
    await manage('pnpm', 'add', tarball('kv'));
    await manage('pnpm', 'add', 'link:node_modules/kv/dist/node_modules/@kv/client');
    await installAgainFromLockFile('pnpm');
    await expectClusterToWork();
  });

  it('installs with yarn, and on another machine by yarn install', async () => {
    await manage('yarn', 'add', tarball('kv'));
    await expectClusterToWork();
    await forgetYarnCache();
    await rm(join(application.folder, 'node_modules'), { recursive: true });
    await manage('yarn', 'install');
    await runReadmeExample(application, 'packages/client', cluster);
  });

  it('installs with bun, and the client’s tarball beside it gives the client', async () => {
    await manage('bun', 'add', tarball('kv'), tarball('kv-client'));
    await installAgainFromLockFile('bun');
    await expectClusterToWork();
  });

  it('installs with bun, and a link gives the client', async () => {
    await manage('bun', 'add', tarball('kv'));
    await manage('bun', 'add', '@kv/client@link:./node_modules/kv/dist/node_modules/@kv/client');
    await application.run(tool('bun'), ['-e', "import { KvClient } from '@kv/client'; KvClient.name"]);
    await runReadmeExample(application, 'packages/client', cluster);
  });
});

describe('the tarballs of the client and of the embedded store', () => {
  it.each(managers)('install with %s, also from the lock file on another machine', async (manager) => {
    const files = ['kv-client', 'kv-storage'].map((name) => relative(application.folder, tarball(name)));
    await manage(manager, 'add', ...files);
    await forgetYarnCache();
    await installAgainFromLockFile(manager);
    await runReadmeExample(application, 'packages/client', cluster);
    await runReadmeExample(application, 'packages/storage');
  });
});

describe('a registry of one’s own', () => {
  let registry: ChildProcess;
  let url: string;
  let published: string[];

  const publish = async (...packages: string[]): Promise<string[]> => {
    const output = await runIn(clone, 'npm', ['run', '-s', 'packages:publish', '--', url, ...packages]);
    return [...output.matchAll(/^\+ (@kv\/.+)@/gm)].map(([, name = '']) => name);
  };

  beforeAll(async () => {
    const address = `127.0.0.1:${await findFreePorts(1)}`;
    url = `http://${address}/`;
    registry = await startRegistry(address);
    // npm requires a token, although this registry lets everyone publish. The URL argument must override the registry of the scope.
    const other = (await tools.run('npm', ['config', 'get', '@kv:registry'])).trim();
    await appendFile(join(clone, '.npmrc'), `//${address}/:_authToken=none\n@kv:registry=${other}\n`);
    published = await publish();
  });

  afterAll(async () => {
    const exited = once(registry, 'exit');
    registry.kill();
    await exited;
  });

  beforeEach(() => writeFile(join(application.folder, '.npmrc'), `@kv:registry=${url}\n`));

  it('gets every package, each after those that it depends on, and no other registry gets any', () => {
    expect([...published].sort()).toEqual([...names].sort());
    for (const { manifest } of publicPackages()) {
      const needed = Object.keys(manifest.dependencies ?? {}).filter((name) => names.includes(name));
      expect(published.slice(0, published.indexOf(manifest.name))).toEqual(expect.arrayContaining(needed));
    }
    expect(tools.askedOfRegistry).toEqual([]);
  });

  it('refuses a version twice, and the command names what was not published', async () => {
    await expect(publish('@kv/client', '@kv/errors')).rejects.toThrow('not published: @kv/errors @kv/client');
  });

  it.each(managers)('gives %s the client and the embedded store without the server', async (manager) => {
    await manage(manager, 'add', '@kv/client', '@kv/storage');
    await runReadmeExample(application, 'packages/client', cluster);
    await runReadmeExample(application, 'packages/storage');
    await expectBundled(application, '@kv/storage');
    const files = await readdir(join(application.folder, 'node_modules'), { recursive: true });
    expect(files.filter((file) => /(^|\/)(@kv\/node|@grpc|pino|commander)$/.test(file))).toEqual([]);
  });

  it('gives npm a cluster and its command line, and npm ls finds no fault', async () => {
    await manage('npm', 'install', '@kv/local-cluster', '@kv/node', '@kv/cli', '@kv/client');
    await manage('npm', 'ls', '--all');
    await expectClusterToWork();
  });

  it('has packages that load with no more than the dependencies that they name', async () => {
    // nice-grpc-server-reflection loads this library without naming it. pnpm hides all others.
    await appendFile(join(application.folder, 'pnpm-workspace.yaml'), "hoistPattern: ['@grpc/grpc-js']\n");
    await manage('pnpm', 'add', ...names, 'express-session');
    const imports = names.map((name) => `import '${name}';`).join('');
    await application.run(process.execPath, ['--input-type=module', '-e', imports]);
    await expectClusterToWork();
  });
});

/** Starts a registry without an uplink, so that it never contacts another registry. */
async function startRegistry(address: string): Promise<ChildProcess> {
  const folder = join(scratch, 'registry');
  await mkdir(folder);
  const configuration = {
    storage: 'storage',
    packages: { '@kv/*': { access: '$all', publish: '$all' } },
    web: { enable: false },
  };
  await writeFile(join(folder, 'config.yaml'), JSON.stringify(configuration));
  const child = spawn(tool('verdaccio'), ['--config', join(folder, 'config.yaml'), '--listen', address], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  while (child.exitCode === null) {
    const answer = await fetch(`http://${address}/-/ping`).catch(() => undefined);
    if (answer?.ok) return child;
    await setTimeout(200);
  }
  throw new Error('verdaccio ended instead of serving');
}
