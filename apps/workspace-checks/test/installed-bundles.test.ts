/** Applications run the bundles of the client and the store, while most other tests run their modules. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';

import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { type LocalCluster, startLocalCluster } from '@kv/local-cluster';

import { assembledFolder, copyBuiltPackages } from '../../../scripts/packages/assemble.mjs';
import { packStandalone } from '../../../scripts/packages/standalone.mjs';
import { expectBundled } from './bundles.js';
import { runReadmeExample } from './example.js';
import { emptyApplication, temporaryFolder } from './installation.js';
import { brokenLinksBelow } from './links.js';

jest.setTimeout(600_000);

/** What `npm ls --json` prints. */
interface Tree {
  dependencies: Record<string, Tree>;
}

const scratch = await temporaryFolder();
const assembled = join(scratch, assembledFolder);
let cluster: LocalCluster | undefined;

beforeAll(async () => {
  await copyBuiltPackages(assembled);
  cluster = await startLocalCluster({ basePort: 0, dataDirectory: join(scratch, 'cluster') });
});

afterAll(async () => {
  await cluster?.stop();
  await rm(scratch, { recursive: true, force: true });
});

describe('the tarball of one package in an empty folder', () => {
  it.each([
    { name: 'client', brings: ['nice-grpc-common', 'protobufjs', 'xxhash-wasm'] },
    { name: 'storage', brings: ['xxhash-wasm'] },
  ])('@kv/$name works alone, without the server’s dependencies', async ({ name, brings }) => {
    const tarballs = packStandalone([`@kv/${name}`], { assembled, destination: scratch });
    const application = await emptyApplication();
    try {
      await application.add(tarballs.map((file) => join(scratch, file)));
      await runReadmeExample(application, `packages/${name}`, { endpoints: cluster!.endpoints.join() });
      await expectBundled(application, `@kv/${name}`);
      await application.run(process.execPath, [
        '--no-experimental-require-module',
        '-e',
        `require('@kv/${name}')`,
      ]);
      // The jsdom environment of jest lacks this global.
      const withoutDecoder = `delete globalThis.TextDecoder; await import('@kv/${name}')`;
      await application.run(process.execPath, ['--input-type=module', '-e', withoutDecoder]);
      expect(brokenLinksBelow(join(application.folder, 'node_modules/@kv', name))).toEqual([]);
      const { dependencies } = JSON.parse(await application.run('npm', ['ls', '--all', '--json'])) as Tree;
      expect(Object.keys(dependencies)).toEqual([`@kv/${name}`]);
      expect(Object.keys(dependencies[`@kv/${name}`]?.dependencies ?? {})).toEqual(brings);
      expect(application.askedOfRegistry).toEqual([]);
    } finally {
      await application.remove();
    }
  });

  it('@kv/simulator plants a bug that replaces text, and catches it', async () => {
    const tarballs = packStandalone(['@kv/simulator'], { assembled, destination: scratch });
    const application = await emptyApplication();
    const program = `
      import { bugNamed, runSeed } from '@kv/simulator';
      const bug = bugNamed('late-ack-counted');
      let isCaught = false;
      for (let seed = 1; seed <= 200 && !isCaught; seed += 1) {
        const report = await runSeed(seed, { bug, profile: bug.profile, twice: false });
        isCaught = report.violationsByChecker[bug.checker] > 0;
      }
      console.log(bug.replacements.length > 0, isCaught);`;
    try {
      await application.add(tarballs.map((file) => join(scratch, file)));
      expect(await application.run(process.execPath, ['--input-type=module', '-e', program])).toBe(
        'true true\n',
      );
    } finally {
      await application.remove();
    }
  });
});
