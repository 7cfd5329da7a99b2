import { existsSync, readFileSync } from 'node:fs';
import { mkdir, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';

import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { findFreePorts } from '@kv/local-cluster';

import { copyPackedFiles } from '../../../scripts/packages/assemble.mjs';
import { bundledPackages } from '../../../scripts/packages/bundle.mjs';
import { publicPackages } from '../../../scripts/packages/public-packages.mjs';
import { expectBundled } from './bundles.js';
import { javascriptBlocks, runReadmeExample, toCommonJs } from './example.js';
import {
  emptyApplication,
  filesBelow,
  type Installation,
  packExistingBuild,
  runIn,
  type RunningCluster,
  startInstalledCluster,
  temporaryFolder,
} from './installation.js';
import { credentialSources, expectBackupToBucket } from './installed-backup.js';
import { workspace } from './project-files.js';

const manifests = publicPackages();
const parts = ['@kv/access', '@kv/cli-core', '@kv/console', '@kv/streams'];
/** The READMEs of these packages show an example. The others are parts of nodes and clients. */
const packages = manifests
  .map(({ folder, manifest }) => ({ name: manifest.name, folder }))
  .filter(({ name }) => !parts.includes(name));
const requirable = manifests.flatMap(({ manifest }) => (manifest.main === undefined ? [] : [manifest.name]));

/** The applications in examples/ install these libraries themselves, because the adapters do not bring them. */
const { dependencies } = JSON.parse(readFileSync(join(workspace, 'examples/package.json'), 'utf8')) as {
  dependencies: Record<string, string>;
};
const libraries = Object.keys(dependencies).filter((name) => !name.startsWith('@kv/'));

const cleanUps: (() => Promise<unknown>)[] = [];
let tarball: string;
let installation: Installation;
let cluster: RunningCluster;
let broughtAlong: string[];

beforeAll(async () => {
  const scratch = await temporaryFolder();
  cleanUps.push(() => rm(scratch, { recursive: true, force: true }));
  installation = await emptyApplication();
  cleanUps.push(() => installation.remove());
  tarball = await packExistingBuild(scratch);
  await installation.add([tarball]);
  broughtAlong = libraries.filter((name) => existsSync(join(installation.folder, 'node_modules', name)));
  const ofExamples = libraries.map((name) => `${name}@${dependencies[name]}`);
  await installation.add([...ofExamples, 'yarn@1.22.22']);
  cluster = await startInstalledCluster(installation, await findFreePorts(6));
  cleanUps.push(() => cluster.stop());
}, 1_200_000);

afterAll(async () => {
  for (const cleanUp of cleanUps.reverse()) await cleanUp();
});

function entryPointsOf({ name, exports }: (typeof manifests)[number]['manifest']): string[] {
  const paths = Object.keys(exports ?? {}).filter((path) => !/\.\w+$|\*/.test(path));
  return paths.map((path) => name + path.slice(1));
}

async function runExample(file: string, source: string) {
  await writeFile(join(installation.folder, file), source);
  return installation.run(process.execPath, [file], { KV_ENDPOINTS: cluster.endpoints, JOBS: '1' });
}

it('the tarball holds the same files of each package as npm would pack', async () => {
  const copies = await temporaryFolder();
  cleanUps.push(() => rm(copies, { recursive: true, force: true }));
  const script = `const manifest = require('./package.json');
    require('npm-packlist')({ path: process.cwd(), package: manifest, isProjectRoot: true, edgesOut: new Map() })
      .then((files) => console.log(JSON.stringify(files.sort())));`;
  for (const each of manifests) {
    const copy = join(copies, each.manifest.name);
    copyPackedFiles(each, copy);
    expect(filesBelow(copy)).toEqual(JSON.parse(await runIn(each.folder, process.execPath, ['-e', script])));
  }
}, 600_000);

describe('npm install kv-0.18.0.tgz in an empty folder', () => {
  it('gives the client and the commands, and asks no registry for a package of the project', async () => {
    await runReadmeExample(installation, 'packages/client', cluster);
    expect(await readdir(join(installation.folder, 'node_modules/.bin'))).toEqual(
      expect.arrayContaining(['kv', 'kv-cluster', 'kv-node']),
    );
    expect(installation.askedOfRegistry).toEqual([]);
  });

  it('leaves a tree in which npm ls --all finds no fault', async () => {
    expect(await installation.run('npm', ['ls', '--all'])).toContain('@kv/client');
  });

  it('lets npm sbom list every package with its version', async () => {
    const sbom = await installation.run('npm', ['sbom', '--sbom-format=cyclonedx']);
    const { components } = JSON.parse(sbom) as { components: { name: string; version: string }[] };
    expect(components.map(({ name, version }) => `${name}@${version}`)).toEqual(
      expect.arrayContaining(manifests.map(({ manifest }) => `${manifest.name}@${manifest.version}`)),
    );
  });
});

describe('yarn add kv-0.18.0.tgz in an empty folder', () => {
  it('gives kv the libraries for certificates and buckets', async () => {
    const application = await emptyApplication();
    cleanUps.push(() => application.remove());
    const yarn = join(installation.folder, 'node_modules/.bin/yarn');
    await application.run(yarn, ['add', '--cache-folder=.cache', tarball]);
    // yarn 1 installs no peer dependencies, so @kv/cli has to name those of @peculiar/x509.
    expect(await application.run('node_modules/.bin/kv', ['certs', 'create', 'certs'])).toContain('ca.crt');
    await expectBackupToBucket(application, cluster, 'environment');
  }, 600_000);
});

describe('the declarations of the tarball', () => {
  /**
   * These files give standard types more arguments than TypeScript 5.0 knows, so that version needs
   * `skipLibCheck`.
   */
  const tooNewForVersion5 = [
    'storage/dist/embedded/call-options.d.ts',
    'storage/dist/memory/records/key-words.d.ts',
    'watch/dist/watch.d.ts',
  ];

  beforeAll(async () => {
    const exportAll = (names: string[]) =>
      names.map((name, index) => `export * as package${index} from '${name}';`).join('\n');
    const importable = manifests.flatMap(({ manifest }) => entryPointsOf(manifest));
    await writeFile(join(installation.folder, 'all.mts'), exportAll(importable));
    await writeFile(join(installation.folder, 'all.cts'), exportAll(requirable));
    await installation.add(['@types/express-session@1.19.0']);
  }, 600_000);

  it.each([
    // The types of Node 26 need a newer compiler than this one.
    { version: '5.0.4', nodeTypes: '20.19.43', expected: tooNewForVersion5 },
    { version: '5.9.3', nodeTypes: '26.6.13', expected: [] },
    { version: '6.0.3', nodeTypes: '26.6.13', expected: [] },
  ])(
    'have no errors with TypeScript $version, except in files that are known to be too new',
    async ({ version, nodeTypes, expected }) => {
      await installation.add([`typescript@${version}`, `@types/node@${nodeTypes}`]);
      const errors = await installation
        .run('node_modules/.bin/tsc', [
          ...['--noEmit', '--strict', '--module', 'node16', '--target', 'es2022'],
          ...['--types', 'node', 'all.mts', 'all.cts'],
        ])
        .catch((error: unknown) => (error as { stdout: string }).stdout || String(error));
      const lines = errors.match(/^\S.*/gm) ?? [];
      const files = lines.map((line) => /@kv\/(\S+?)\(/.exec(line)?.[1] ?? line);
      expect([...new Set(files)]).toEqual(expected);
    },
    600_000,
  );
});

describe('an application with the tarball', () => {
  it('does not install the libraries that the adapters plug into', () => {
    expect(broughtAlong).toEqual([]);
  });

  it.each(['@kv/storage', '@kv/client'])('gives %s as a bundle', (name) => expectBundled(installation, name));

  it.each(credentialSources)(
    'backs up to a bucket and restores from it, with credentials from: %s',
    (source) => expectBackupToBucket(installation, cluster, source),
  );

  it('gives bundles whose entry points export the same names as the unbundled CommonJS', async () => {
    const entries = bundledPackages().flatMap(({ manifest }) => entryPointsOf(manifest));
    const script = `${JSON.stringify(entries)}.map((entry) => Object.keys(require(entry)).sort()).join('\\n')`;
    expect(await installation.run(process.execPath, ['-p', script])).toBe(
      await installation.run(process.execPath, ['--no-experimental-require-module', '-p', script]),
    );
  });

  it('throws the client’s KvError from the store, with a stack that maps to the installed source', async () => {
    const script = `require('@kv/storage').open('closed-store').then(async (store) => {
      await store.close();
      store.get('key');
    }).catch((error) => {
      assert(error instanceof require('@kv/client').KvError);
      console.log(error.constructor.name, error.stack);
    });`;
    const output = await installation.run(process.execPath, ['--enable-source-maps', '-e', script]);
    expect(output).toMatch(/^KvError KvError: /);
    const [, file, line] = /\((.*@kv\/storage\/src\/.*\.ts):(\d+)/.exec(output)!;
    expect(readFileSync(file!, 'utf8').split('\n')[Number(line) - 1]).toContain('new KvError(');
  });

  it.each(['errors', 'hlc', 'ring'])(
    'gives a bundle of @kv/%s that imports nothing of Node, for browsers',
    async (name) => {
      const file = await installation.run(process.execPath, ['-p', `require.resolve('@kv/${name}')`]);
      expect(readFileSync(file.trim(), 'utf8')).not.toMatch(/^import .*'node:/m);
    },
  );

  it('gives packages that jest can require without configuration', async () => {
    const test = `test('loads', () => { for (const name of ${JSON.stringify(requirable)}) require(name); });`;
    await writeFile(join(installation.folder, 'application.test.js'), test);
    await installation.run(process.execPath, [join(workspace, 'node_modules/jest/bin/jest.js')]);
  });

  it('runs the guide’s test for jest, compiled strictly in a project of CommonJS', async () => {
    const guide = await readFile(join(workspace, 'docs/GUIDE.md'), 'utf8');
    const [, options] = /`NODE_OPTIONS=(\S+) npx jest`/.exec(guide)!;
    const [, source] = /^```typescript\n(.*?)^```/ms.exec(guide)!;
    const project = join(installation.folder, 'commonjs');
    await mkdir(join(project, 'node_modules/@jest'), { recursive: true });
    await symlink(
      join(workspace, 'node_modules/@jest/globals'),
      join(project, 'node_modules/@jest/globals'),
      'junction',
    );
    await writeFile(join(project, 'package.json'), '{}');
    await writeFile(join(project, 'shop.test.ts'), source!);
    await installation.run(join(workspace, 'node_modules/.bin/tsc'), [
      ...['--strict', '--skipLibCheck', '--module', 'nodenext', '--outDir', 'commonjs/built'],
      ...['--typeRoots', join(workspace, 'node_modules/@types'), '--types', 'node', 'commonjs/shop.test.ts'],
    ]);
    expect(await readFile(join(project, 'built/shop.test.js'), 'utf8')).toContain('require(');
    const jest = [join(workspace, 'node_modules/jest/bin/jest.js'), 'commonjs/built/shop.test.js'];
    await installation.run(process.execPath, jest, { NODE_OPTIONS: options! });
  });

  it.each(packages)('$name: its README example runs by import', async ({ name, folder }) => {
    const [example] = javascriptBlocks(await readFile(join(folder, 'README.md'), 'utf8'));
    expect(example).toMatch(/assert/);
    expect(example).toContain(name);
    await runExample('example.mjs', example ?? '');
  });

  it.each(packages)('$name: its README example runs by require', async ({ folder }) => {
    const [example] = javascriptBlocks(await readFile(join(folder, 'README.md'), 'utf8'));
    const source = toCommonJs(example ?? '');
    expect(source).not.toMatch(/^import /m);
    await runExample('example.cjs', source);
  });

  it('runs the other examples of the client’s README', async () => {
    const readme = await readFile(join(workspace, 'packages/client/README.md'), 'utf8');
    for (const example of javascriptBlocks(readme).slice(1)) await runExample('client.mjs', example);
  });

  it('runs the examples of the project’s README, which print what their comments say', async () => {
    const examples = javascriptBlocks(await readFile(join(workspace, 'README.md'), 'utf8'));
    expect(examples.length).toBeGreaterThanOrEqual(2);
    for (const example of examples) {
      const [, printed] = /^console\.log.* \/\/ (.+)$/m.exec(example)!;
      expect(stripVTControlCharacters(await runExample('readme.mjs', example))).toBe(`${printed}\n`);
    }
  });

  it.each([
    'cache.mjs',
    'cache-aside.mjs',
    'rate-limiter.mjs',
    'resumable-stream.mjs',
    'idempotency-key.mjs',
    'leader-election.mjs',
    'feature-flags.mjs',
    'service-discovery.mjs',
    'transfer.mjs',
    'unique-index.mjs',
  ])('runs examples/%s', async (file) => {
    await runExample(file, await readFile(join(workspace, 'examples', file), 'utf8'));
  });
});
