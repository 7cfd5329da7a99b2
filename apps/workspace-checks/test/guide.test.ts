import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type LocalCluster, startLocalCluster } from '@kv/local-cluster';

import { javascriptBlocks, typescriptBlocks } from './example.js';
import { workspace } from './project-files.js';

const read = (document: string) => readFile(join(workspace, document), 'utf8');
const guide = await read('docs/GUIDE.md');

/** The embedded store's README shows typed values in TypeScript too. */
const storageSections = (await read('packages/storage/README.md')).split(/^## /m);
const typedSection = storageSections.find((text) => text.startsWith('Typed values'))!;

/** The guide's first example has the set-up, and marks the place for a recipe that leaves the set-up out. */
const setUp = typescriptBlocks(guide)[0]!;
const placeOfRecipe = /^\/\/ Replace .*?\n\n/ms;
const withSetUp = (source: string) =>
  source.includes('import assert') ? source : setUp.replace(placeOfRecipe, () => source);

const examples = [...guide.split(/^## /m), `@kv/storage: ${typedSection}`]
  .flatMap((section) =>
    typescriptBlocks(section).map((source) => ({
      title: section.split('\n')[0]!,
      source: withSetUp(source),
    })),
  )
  .map((example, index) => ({ ...example, name: `${index}-${example.title.replaceAll(/\W+/g, '-')}` }));

/** The client's README is JavaScript, which readers also paste into TypeScript. */
const referenceExamples = javascriptBlocks(await read('packages/client/README.md')).map((source, index) => ({
  name: `reference-${index}`,
  source,
}));

const needOnlyClient = examples.filter(({ source }) => !/ from '(?!node:|@kv\/client')/.test(source));

/**
 * The store's README names the methods and options that only the client has. Examples without them must run
 * on both.
 */
const differences = storageSections.find((text) => text.startsWith('Embedded or client?'))!;
const lackedRow = /^\| methods that the other lacks.*\|(.*)\|$/m.exec(differences)![1]!;
const lacked = [...lackedRow.matchAll(/`(\w+)`/g)].map((match) => `\\.${match[1]}\\(`);
const onlyOnClient = new RegExp([...lacked, 'consistency:'].join('|'));
const embeddedExamples = examples
  .filter(({ source }) => source.includes('new KvClient(') && !onlyOnClient.test(source))
  .map(({ title, name, source }) => ({
    title,
    name: `${name}-embedded`,
    source: source
      .replace(/KvClient(.*) from '@kv\/client'/, "open$1 from '@kv/storage'")
      .replaceAll("from '@kv/client'", "from '@kv/storage'")
      .replace(/new KvClient\(.*\)/, "await open(':memory:')"),
  }));

const compilerOptions = {
  ...{ target: 'es2024', module: 'nodenext', skipLibCheck: true },
  ...{ types: ['node'], typeRoots: [join(workspace, 'node_modules/@types')] },
  ...{ strict: true, noUncheckedIndexedAccess: true, exactOptionalPropertyTypes: true },
  // With these two, a Node that strips types can run the examples as they are.
  ...{ erasableSyntaxOnly: true, verbatimModuleSyntax: true },
};

describe('the examples of docs/GUIDE.md', () => {
  let folder: string;
  let cluster: LocalCluster;
  let compilerErrors: string;

  const node = (words: string[], env = {}) =>
    promisify(execFile)(process.execPath, words, {
      cwd: folder,
      env: { ...process.env, ...env },
      timeout: 100_000,
    });

  /** Compiles all examples in one run, which writes their JavaScript even if it finds errors. Returns those errors. */
  async function compile(): Promise<string> {
    // The libraries that the guide imports are installed in examples/.
    await symlink(join(workspace, 'examples/node_modules'), join(folder, 'node_modules'), 'junction');
    for (const { name, source } of [...examples, ...embeddedExamples, ...referenceExamples])
      await writeFile(join(folder, `${name}.mts`), source);
    await writeFile(join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions, include: ['*.mts'] }));
    return node([join(workspace, 'node_modules/typescript/bin/tsc')]).then(
      () => '',
      (error: unknown) => `${String(error)}${(error as { stdout: string }).stdout}`,
    );
  }

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'kv-guide-'));
    const dataDirectory = join(folder, 'data');
    [cluster, compilerErrors] = await Promise.all([
      startLocalCluster({ basePort: 0, dataDirectory }),
      compile(),
    ]);
  });

  afterAll(async () => {
    await cluster.stop();
    await rm(folder, { recursive: true });
  });

  it('are TypeScript that compiles strictly against the built packages', () => {
    expect(javascriptBlocks(guide)).toEqual([]);
    expect(setUp).toMatch(placeOfRecipe);
    expect(examples.length).toBeGreaterThan(10);
    expect(embeddedExamples.length).toBeGreaterThan(7);
    expect(compilerErrors).toBe('');
  });

  it.each(examples)('$title: runs, and ends by itself', async ({ name, source }) => {
    expect(source).toMatch(/^\s*assert\./m);
    await node([`${name}.mjs`], { KV_ENDPOINTS: cluster.endpoints.join() });
  });

  it.each(embeddedExamples)('$title: runs on an embedded store too', async ({ name, source }) => {
    expect(source).not.toContain('@kv/client');
    await node([`${name}.mjs`]);
  });

  it.each(needOnlyClient)('$title: runs under simulate too', async ({ name }) => {
    const source = await readFile(join(folder, `${name}.mjs`), 'utf8');
    const imports = /^import .*$/gm;
    const simulated = `
      ${source.match(imports)!.join('')}
      import { simulate } from '@kv/simulator';
      const { result } = await simulate({ seed: 1, scenario: async (surroundings) => {
        function KvClient(endpoints, options) { return surroundings.client(options); }
        ${source.replace(imports, '')}
        return 'ended';
      } });
      console.log(result);`;
    expect((await node(['--input-type=module', '--eval', simulated])).stdout).toBe('ended\n');
  });
});
