/** Shows in a tiny workspace when `.ci/run` repeats a check. */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

import { Inputs } from '../../../scripts/ci/inputs.mjs';
import { Memory } from '../../../scripts/ci/memory.mjs';
import { changedFiles, readTree } from '../../../scripts/ci/tree.mjs';
import { Passes } from '../../../scripts/run/passes.mjs';
import { runIn } from './installation.js';

const lock = `
importers:
  .: { dependencies: { parser: { version: 1.0.0 } }, devDependencies: { runner: { version: 3.0.0 } } }
  libs/base: { dependencies: { parser: { version: 1.0.0 } } }
  libs/store: { dependencies: { '@x/base': { version: 'link:../base' } } }
  libs/gate: { devDependencies: { mock: { version: real-mock@4.0.0 } } }
packages:
  lexer@2.0.0: { resolution: { integrity: first } }
snapshots:
  parser@1.0.0: { dependencies: { lexer: 2.0.0 } }
  real-mock@4.0.0: { dependencies: { spy: 5.0.0 } }
`;

const files = {
  'package.json': '{ "scripts": {}, "dependencies": { "parser": "1.0.0" } }',
  'pnpm-lock.yaml': lock,
  'tsconfig.json': '{}',
  '.gitignore': 'dist/\n',
  'scripts/tool.mjs': '',
  'scripts/packages/pack.mjs': "import './sdk.mjs';",
  'scripts/packages/sdk.mjs': '',
  'scripts/packages/prepare.mjs': '',
  'scripts/packages/pnpmfile.cjs': '',
  'docs/STORE.md': '',
  'docs/OTHER.md': '',
  'chart/values.yaml': '',
  'libs/base/package.json': '{ "name": "@x/base" }',
  'libs/base/README.md': '',
  'libs/base/src/index.ts': '',
  'libs/base/src/index.test.ts': '',
  'libs/store/package.json': '{ "name": "@x/store" }',
  'libs/store/src/index.ts': "import '@x/base'; import type {} from '@x/gate';",
  'libs/store/test/helper.ts':
    "import '../src/index.js'; read(new URL('../../../docs/STORE.md', import.meta.url));",
  'libs/store/test/store.test.ts': "import './helper.js'; read(`fixtures/${name}`);",
  'libs/store/test/fixtures/record.bin': '',
  'libs/gate/package.json': '{ "name": "@x/gate" }',
  'libs/gate/src/main.ts': '',
  'libs/gate/test/gate.test.ts':
    "run('sh', ['-c', 'cat x | renderer']); read('chart'); run(resolve('@x/base/main')); run('scripts/packages/pack.mjs');",
  'libs/gate/test/whole.test.ts':
    "const root = join(import.meta.dirname, '../../..'); read(`${root}/${folder}/README.md`);",
};

const tests = {
  store: 'libs/store/test/store.test.ts',
  gate: 'libs/gate/test/gate.test.ts',
  whole: 'libs/gate/test/whole.test.ts',
};
const all = Object.keys(tests);

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'kv-passes-'));
  for (const [file, text] of Object.entries(files)) write(file, text);
  write('../bin/renderer', 'first');
});
afterEach(() => rmSync(folder, { recursive: true }));

function write(file: string, text = 'changed', flag = 'w'): void {
  mkdirSync(dirname(join(folder, 'clone', file)), { recursive: true });
  writeFileSync(join(folder, 'clone', file), text, { flag });
}

const replace = (file: string, old: string, text: string) =>
  write(file, readFileSync(join(folder, 'clone', file), 'utf8').replaceAll(old, text));

/** Returns the tests that ran. */
async function run({
  clone = 'clone',
  env = {},
  settings = ['--seed=1'],
  failing = '',
  meanwhile = () => {},
  ...options
}: Record<string, unknown> & {
  clone?: string;
  env?: object;
  settings?: string[];
  meanwhile?: () => void;
} = {}) {
  const passes = new Passes(join(folder, 'passes'));
  const memory = new Memory(readTree(join(folder, clone)), passes, {
    env: { PATH: join(folder, 'bin'), ...env },
    ...options,
  });
  const checks = Object.entries(tests).map(([name, file]) => ({
    name,
    settings,
    ...memory.inputs.ofScripts([file]),
  }));
  const remembered = await memory.runUnlessPassed(checks, (due) => {
    meanwhile();
    return Promise.resolve(due.filter(({ name }) => name !== failing));
  });
  return checks.filter((check) => !remembered.includes(check)).map(({ name }) => name);
}

describe('a check that has passed', () => {
  beforeEach(async () => expect(await run()).toEqual(all));

  it('is not repeated, also in another clone', async () => {
    cpSync(join(folder, 'clone'), join(folder, 'another'), { recursive: true });
    expect(await run({ clone: 'another' })).toEqual([]);
  });

  it.each([
    ['its own file', tests.store, ['store']],
    ['a helper', 'libs/store/test/helper.ts', ['store']],
    ['a fixture', 'libs/store/test/fixtures/record.bin', ['store']],
    ['a new fixture', 'libs/store/test/fixtures/new.bin', ['store']],
    ['the source of its package', 'libs/gate/src/main.ts', ['gate', 'whole']],
    ['a package that it imports or starts', 'libs/base/src/index.ts', all],
    ['a package that not every test needs', 'libs/store/src/new.ts', ['store', 'whole']],
    ['a page that a helper reads', 'docs/STORE.md', ['store']],
    ['a page that it reads by name', 'libs/base/README.md', ['whole']],
    ['a deploy file that it reads', 'chart/values.yaml', ['gate', 'whole']],
    ['a program that it drives', '../bin/renderer', ['gate']],
    ['the configuration', 'tsconfig.json', all],
    ['a script of the root', 'scripts/tool.mjs', all],
    ['a packing script that it uses through another', 'scripts/packages/sdk.mjs', ['gate', 'whole']],
    ['a packing script that only npm starts at the root', 'scripts/packages/prepare.mjs', ['whole']],
    ['the hook of every install', 'scripts/packages/pnpmfile.cjs', all],
    ['a file that no check claims', 'new/thing.txt', all],
    ['a helper that no test names', 'libs/gate/test/spawned.mjs', all],
    ['another page', 'docs/OTHER.md', []],
    ['another test', 'libs/base/src/index.test.ts', []],
    ['an ignored file', 'libs/base/dist/index.js', []],
  ])('after a change of %s (%s), runs again in %j', async (_kind, file, expected) => {
    write(file, '// changed', 'a');
    expect(await run()).toEqual(expected);
    expect(await run()).toEqual([]);
  });

  it.each([
    ['a library', 'parser', 'scanner', all],
    ['the checksum of a library’s library', 'first', 'second', all],
    ['a library below an alias', '5.0.0', '5.0.1', ['gate', 'whole']],
    ['a tool of the root', '3.0.0', '3.0.1', all],
  ])(
    'after a change of %s in the lock file, runs again where that is used',
    async (_kind, old, text, expected) => {
      replace('pnpm-lock.yaml', old, text);
      expect(await run()).toEqual(expected);
    },
  );

  it.each([
    ['scripts', '{}', '{ "test": "runner" }', all],
    ['generated dependencies', '1.0.0', '1.0.1', ['whole']],
    ['format', '{}', '{ }', ['whole']],
  ])('sees a change of the %s in the root’s manifest', async (_kind, old, text, expected) => {
    const before = readTree(join(folder, 'clone'));
    replace('package.json', old, text);
    expect(changedFiles(before, readTree(join(folder, 'clone')))).toEqual(['package.json']);
    expect(await run()).toEqual(expected);
  });

  it('runs again after a file has been removed', async () => {
    rmSync(join(folder, 'clone/docs/STORE.md'));
    expect(await run()).toEqual(['store']);
  });

  it.each([
    ['seed', { settings: ['--seed=2'] }],
    ['KV_ variable', { env: { KV_TEST_SEED: '2' } }],
    ['version of Node', { nodeVersion: 'v99.0.0' }],
  ])('runs again with another %s, and keeps its first pass', async (_kind, options) => {
    expect(await run(options)).toEqual(all);
    expect(await run()).toEqual([]);
  });

  it('loses that pass by a failure with other inputs', async () => {
    await run({ env: { KV_TEST_SEED: '2' }, failing: 'gate' });
    expect(await run()).toEqual(['gate']);
  });

  it('runs in the nightly run, whose failure erases the pass', async () => {
    expect(await run({ isOn: false, failing: 'store' })).toEqual(all);
    expect(await run()).toEqual(['store']);
  });
});

it('the types of a package also depend on what it imports only as types, and on no page', () => {
  const inputs = new Inputs(readTree(join(folder, 'clone'))).ofPackage('libs/store');
  expect(inputs).toEqual(
    expect.arrayContaining([tests.store, 'libs/base/src/index.ts', 'libs/gate/src/main.ts']),
  );
  expect(inputs.filter((file) => /\.md$|gate\/test/.test(file))).toEqual([]);
});

describe('no pass is remembered', () => {
  it('if the root’s manifest is edited while the check runs', async () => {
    await run({ meanwhile: () => write('package.json', '{}') });
    write('package.json', files['package.json']);
    expect(await run()).toEqual(all);
  });

  it('by the nightly run', async () => {
    await run({ isOn: false });
    expect(await run()).toEqual(all);
  });

  it.each([
    ['libs/store/test/helper.ts', ['store']],
    ['tsconfig.json', all],
  ] as const)('if %s is edited while the check runs', async (file, expected) => {
    await run({ meanwhile: () => write(file) });
    write(file, files[file]);
    expect(await run()).toEqual(expected);
  });
});

describe('a run', () => {
  const module = (path: string) => JSON.stringify(new URL(`../../../scripts/${path}`, import.meta.url).href);
  /** This stands in for `npm test`: each file has two tests, but one file fails and one skips a test. */
  const runner = `const files = process.argv.slice(1);
    const failed = files.includes('${tests.gate}') ? 1 : 0;
    const whollyPassed = files.filter((file) => file === '${tests.store}');
    fs.writeFileSync(process.env.KV_TEST_REPORT, JSON.stringify({ passed: 2 * files.length, failed, whollyPassed }));
    process.exitCode = failed;`;
  const program = `import { Memory } from ${module('ci/memory.mjs')};
    import { Steps } from ${module('ci/steps.mjs')};
    import { readTree } from ${module('ci/tree.mjs')};
    import { Passes } from ${module('run/passes.mjs')};
    const steps = new Steps(new Memory(readTree(process.cwd()), new Passes('../passes')));
    const node = (script) => [process.execPath, '-e', script];
    await steps.checks('bad', [{ name: 'bad', files: [] }], () => node('process.exit(1)'));
    await steps.checks('good', [{ name: 'good', files: [] }], () => node('console.log("ran")'), { isBeside: true });
    await steps.allTests('silent', node(''));
    await steps.tests('tests', node(${JSON.stringify(runner)}), ${JSON.stringify(Object.values(tests))});
    console.log(steps.sumUp());`;

  it('goes on after a failure, repeats what failed or skipped, and counts only tests that ran', async () => {
    const start = async () =>
      (
        await runIn(join(folder, 'clone'), process.execPath, ['--input-type=module', '-e', program])
      ).replaceAll(/ +\d+ s +/g, ' ');
    expect(await start()).toMatch(/== good\nran\n.*\n6 passed, 3 failed\nfalse\n$/s);
    const again = await start();
    expect(again).toContain(`remembered ${tests.store}\n`);
    expect(again.split('== all steps\n')[1]!.split('\n')).toEqual([
      ...['FAILED bad', 'remembered good', 'FAILED silent', 'FAILED tests (1 remembered)'],
      ...['', '4 passed, 3 failed', 'false', ''],
    ]);
  });
});
