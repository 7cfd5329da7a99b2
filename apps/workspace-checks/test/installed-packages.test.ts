import { existsSync, readFileSync } from 'node:fs';
import { copyFile, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { findFreePorts } from '@kv/local-cluster';

import { publicPackages } from '../../../scripts/packages/public-packages.mjs';
import { javascriptBlocks, toCommonJs } from './example.js';
import {
  type Installation,
  installFromClone,
  type RunningCluster,
  startInstalledCluster,
} from './installation.js';

const workspace = join(import.meta.dirname, '../../..');
const manifests = publicPackages();
const parts = ['@kv/access', '@kv/console', '@kv/replication', '@kv/streams'];
/** Applications have a use for them; the others are parts of nodes and clients, and show no example. */
const packages = manifests
  .map(({ folder, manifest }) => ({ name: manifest.name, folder }))
  .filter(({ name }) => !parts.includes(name));
const requirable = manifests.flatMap(({ manifest }) => (manifest.main === undefined ? [] : [manifest.name]));

/** What the applications in examples/ install beside the project; adapters bring none of it. */
const { dependencies } = JSON.parse(readFileSync(join(workspace, 'examples/package.json'), 'utf8')) as {
  dependencies: Record<string, string>;
};
const libraries = Object.keys(dependencies).filter((name) => !name.startsWith('@kv/'));

let installation: Installation;
let cluster: RunningCluster;
let broughtAlong: string[];

beforeAll(async () => {
  installation = await installFromClone();
  broughtAlong = libraries.filter((name) => existsSync(join(installation.folder, 'node_modules', name)));
  await installation.add(libraries.map((name) => `${name}@${dependencies[name]}`));
  cluster = await startInstalledCluster(installation, await findFreePorts(6));
}, 600_000);

afterAll(() => installation.remove());

async function runExample(file: string, source: string): Promise<void> {
  await writeFile(join(installation.folder, file), source);
  await installation.run(process.execPath, [file], { KV_ENDPOINTS: cluster.endpoints, JOBS: '1' });
}

describe('npm install git+file:///path/to/clone in an empty folder', () => {
  it('gives commands that work as the cluster prints them', async () => {
    const outputs: string[] = [];
    for (const command of cluster.commands) outputs.push(await installation.run('sh', ['-c', command]));
    expect(outputs).toEqual([expect.anything(), 'hello\n', expect.stringContaining('node3')]);
  });

  it('gives nodes that serve the console, and a command that makes certificates', async () => {
    const textAt = async (path: string) => (await fetch(new URL(path, cluster.consoleUrl))).text();
    const [, script = 'none'] = /<script[^>]* src="(.*?)"/.exec(await textAt('/')) ?? [];
    expect(await textAt(script)).toContain('kv console');
    expect(await installation.run('node_modules/.bin/kv', ['certs', 'create', 'certs'])).toContain('ca.crt');
  });

  it('gives a kv lock that runs a command with the fencing token', async () => {
    const words = ['lock', 'job', '--', 'sh', '-c', 'node_modules/.bin/kv increment sum "-$KV_LOCK_TOKEN"'];
    const sum = await installation.run('node_modules/.bin/kv', words, { KV_ENDPOINTS: cluster.endpoints });
    expect(sum).toMatch(/^-\d{15,}\n$/);
  });

  it('leaves the libraries that adapters are for to the application', () => {
    expect(broughtAlong).toEqual([]);
  });

  it('gives packages that jest as it comes can require', async () => {
    const test = `test('loads', () => { for (const name of ${JSON.stringify(requirable)}) require(name); });`;
    await writeFile(join(installation.folder, 'application.test.js'), test);
    await installation.run(process.execPath, [join(workspace, 'node_modules/jest/bin/jest.js')]);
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

  it('runs the examples of the project’s README', async () => {
    const examples = javascriptBlocks(await readFile(join(workspace, 'README.md'), 'utf8'));
    expect(examples.length).toBeGreaterThanOrEqual(2);
    for (const example of examples) {
      expect(example).toMatch(/assert/);
      await runExample('readme.mjs', example);
    }
  });

  it.each([
    'cache.mjs',
    'cache-aside.mjs',
    'rate-limiter.mjs',
    'idempotency-key.mjs',
    'leader-election.mjs',
    'feature-flags.mjs',
    'service-discovery.mjs',
  ])('runs examples/%s', async (file) => {
    await runExample(file, await readFile(join(workspace, 'examples', file), 'utf8'));
  });

  it('gives watch and mirror to ES modules and to CommonJS, with types that compile', async () => {
    const [sources, compiled] = [
      ['watching.mts', 'watching.cts'],
      ['watching.mjs', 'watching.cjs'],
    ];
    for (const file of sources)
      await copyFile(join(import.meta.dirname, 'watching-application.ts'), join(installation.folder, file));
    await installation.run(join(workspace, 'node_modules/.bin/tsc'), [
      ...['--strict', '--module', 'node16', '--target', 'es2022'],
      ...['--typeRoots', join(workspace, 'node_modules/@types'), '--types', 'node'],
      ...sources,
    ]);
    for (const file of compiled) {
      const output = await installation.run(process.execPath, [file, cluster.endpoints, `${file}/`]);
      expect(output).toBe(`put ${file}/limit 1\nsynced\ngone ${file}/limit\nmirrored 1, then 0 keys\n`);
    }
  });

  it('gives a cluster that Ctrl-C stops, with its data beside the application', async () => {
    expect(await cluster.stop()).toBe(0);
    expect(existsSync(join(installation.folder, 'kv-data', 'node1'))).toBe(true);
  });
});
