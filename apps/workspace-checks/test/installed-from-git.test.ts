import { existsSync, readFileSync } from 'node:fs';
import { copyFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { findFreePorts } from '@kv/local-cluster';

import { assembledFolder, copyBuiltPackages } from '../../../scripts/packages/assemble.mjs';
import { expectBundled } from './bundles.js';
import {
  copyAsRepository,
  emptyApplication,
  filesBelow,
  type Installation,
  runIn,
  type RunningCluster,
  startInstalledCluster,
  temporaryFolder,
} from './installation.js';
import { expectBackupToBucket } from './installed-backup.js';
import { brokenLinksBelow } from './links.js';
import { workspace } from './project-files.js';

const cleanUps: (() => Promise<unknown>)[] = [];
let installation: Installation;
let cluster: RunningCluster;

beforeAll(async () => {
  const clone = await temporaryFolder();
  cleanUps.push(() => rm(clone, { recursive: true, force: true }));
  await copyAsRepository(clone);
  installation = await emptyApplication();
  cleanUps.push(() => installation.remove());
  await installation.add(['--allow-git=all', `git+file://${clone}#main`]);
  cluster = await startInstalledCluster(installation, await findFreePorts(6));
  cleanUps.push(() => cluster.stop());
}, 1_200_000);

afterAll(async () => {
  for (const cleanUp of cleanUps.reverse()) await cleanUp();
});

describe('an install from git+file:///path/to/clone', () => {
  it('runs the commands that kv-cluster prints', async () => {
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

  it('gives a transaction that sees what kv commit has written', async () => {
    const writes = ['left', 'right'].map((key) => ({ type: 'put', key, value: key }));
    await writeFile(join(installation.folder, 'commit.json'), JSON.stringify({ writes }));
    await installation.run('node_modules/.bin/kv', ['commit', 'commit.json'], {
      KV_ENDPOINTS: cluster.endpoints,
    });
    await writeFile(
      join(installation.folder, 'swap.cjs'),
      `const client = new (require('@kv/client').KvClient)(process.env.KV_ENDPOINTS);
      client
        .transaction(async (tx) => {
          const [left, right] = await Promise.all([tx.get('left'), tx.get('right')]);
          tx.put('left', right);
          tx.put('right', left);
        })
        .then(() => client.getMany(['left', 'right']))
        .then((values) => require('node:assert').deepStrictEqual(values, ['right', 'left']))
        .finally(() => client.close());`,
    );
    await installation.run(process.execPath, ['swap.cjs'], { KV_ENDPOINTS: cluster.endpoints });
  });

  it('gives watch and mirror to ES modules and to CommonJS, with types that compile', async () => {
    const sources = ['watching.mts', 'watching.cts'];
    const compiled = ['watching.mjs', 'watching.cjs'];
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

  it.each(['@kv/storage', '@kv/client'])('gives %s as a bundle', (name) => expectBundled(installation, name));

  it('gives a kv that backs up to a bucket and restores from it', () =>
    expectBackupToBucket(installation, cluster, 'environment'));

  it('gives the same code and declarations as the workspace has built and tested', async () => {
    const built = await temporaryFolder();
    cleanUps.push(() => rm(built, { recursive: true, force: true }));
    await copyBuiltPackages(built);
    const installed = join(installation.folder, 'node_modules/kv', assembledFolder);
    const files = filesBelow(built);
    expect(filesBelow(installed)).toEqual(files);
    const differing = files
      .filter((file) => /\.(js|d\.ts)$/.test(file))
      .filter((file) => !readFileSync(join(installed, file)).equals(readFileSync(join(built, file))));
    expect(differing).toEqual([]);
  });

  it('gives a build in which each planted bug finds the text that it replaces', async () => {
    const bugs = join(installation.folder, 'node_modules/kv', assembledFolder, '@kv/simulator/dist/bugs');
    const program = `
      import { deliberateBugs } from './bug-table.js';
      import { changedFiles } from './planted-build.adapter.js';
      console.log(deliberateBugs.map(changedFiles).some((files) => files.size > 0));`;
    expect(await runIn(bugs, process.execPath, ['--input-type=module', '-e', program])).toBe('true\n');
  });

  it('gives packages whose pages have no broken link', () => {
    expect(brokenLinksBelow(join(installation.folder, 'node_modules/kv/dist'))).toEqual([]);
  });

  it('gives a cluster that Ctrl-C stops, with its data beside the application', async () => {
    expect(await cluster.stop()).toBe(0);
    expect(existsSync(join(installation.folder, 'kv-data', 'node1'))).toBe(true);
  });
});
