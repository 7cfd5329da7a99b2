import js from '@eslint/js';
import globals from 'globals';
import tseslint from 'typescript-eslint';

import {
  importDirection,
  portsOnly,
  realTimeInTests,
  spreadLiteral,
  timeFromPorts,
} from './scripts/lint/rules.mjs';
import { longTests } from './scripts/run/long-tests.mjs';

const nodeSources = 'apps/node/src/**/*.ts';
const sources = ['packages/*/src/**/*.ts', 'proto/src/**/*.ts', nodeSources];
/** Only adapters, tests and the process entry of `kv-node` may use real clocks, files and networks. */
const edges = ['**/*.adapter.ts', '**/*.test.ts', 'apps/node/src/process/run-command.ts'];
const tests = ['**/*.test.ts', '**/test/**/*.ts'];

/** Besides the long tests, these may use the real time. */
const testsOnRealTime = [
  '**/*.slow.ts',
  // These test the real clock and timers, or the ban on them.
  'benchmarks/**',
  'packages/client/src/transport/system.adapter.test.ts',
  'packages/simulator/test/real-world.test.ts',
  // These wait for the storage engine or for a process, and reach no cluster with its fixed time bounds.
  'packages/storage/**',
  'packages/replication/src/purge/purger.test.ts',
  'apps/cli/**',
  // OpenSSL and Redis judge the dates that these fixtures make.
  'packages/streams/test/make-certificate.ts',
  'apps/redis/test/random-commands.ts',
];

/** This covers the worst case of `no-floating-promises`, which is an assertion that the test does not wait for. */
const unawaitedAssertion = {
  selector:
    'ExpressionStatement > CallExpression > MemberExpression.callee Identifier.property[name=/^(rejects|resolves)$/]',
  message: 'Await this assertion, or the test may end before it fails.',
};

/** With `KV_LINT_QUICK=1`, tests are linted without the slow rules that need types. */
const testsWithoutTypes = {
  files: tests,
  extends: [tseslint.configs.disableTypeChecked],
  linterOptions: { reportUnusedDisableDirectives: 'off' },
  rules: { 'no-restricted-syntax': ['error', unawaitedAssertion] },
};

/** These functions of banned modules are deterministic, and do no I/O. */
const pureImports = { 'node:crypto': ['createHash'], 'node:net': ['isIP'] };
const bannedModules = portsOnly['no-restricted-imports'][1].patterns.map((pattern) => {
  const pure = Object.entries(pureImports).find(([module]) => new RegExp(pattern.regex).test(module));
  return pure === undefined ? pattern : { ...pattern, allowImportNames: pure[1] };
});

export default tseslint.config(
  {
    ignores: [
      '**/dist/**',
      '**/coverage/**',
      '**/node_modules/**',
      'proto/src/gen/**',
      '**/.turbo/**',
      '.data/**',
    ],
  },
  { linterOptions: { reportUnusedDisableDirectives: 'error' } },
  {
    files: ['**/*.{js,mjs,cjs}'],
    languageOptions: { globals: globals.nodeBuiltin },
    rules: {
      ...js.configs.recommended.rules,
      'no-unused-vars': ['error', { ignoreRestSiblings: true }],
      eqeqeq: 'error',
    },
  },
  ...tseslint.configs.strictTypeChecked.map((config) => ({ ...config, files: ['**/*.{ts,tsx}'] })),
  {
    files: ['**/*.{ts,tsx}'],
    languageOptions: { parserOptions: { projectService: true, tsconfigRootDir: import.meta.dirname } },
    rules: {
      '@typescript-eslint/consistent-type-imports': ['error', { fixStyle: 'inline-type-imports' }],
      '@typescript-eslint/no-import-type-side-effects': 'error',
      '@typescript-eslint/switch-exhaustiveness-check': [
        'error',
        { considerDefaultExhaustiveForUnions: true },
      ],
      '@typescript-eslint/restrict-template-expressions': [
        'error',
        { allowNumber: true, allowBoolean: true },
      ],
      '@typescript-eslint/no-unnecessary-condition': ['error', { allowConstantLoopConditions: true }],
      // An index into a typed array that was bounds-checked above it is not worth a branch on a hot path.
      '@typescript-eslint/no-non-null-assertion': 'off',
      '@typescript-eslint/no-confusing-void-expression': ['error', { ignoreArrowShorthand: true }],
      'max-lines': ['error', { max: 500 }],
      'max-lines-per-function': ['error', { max: 70, skipBlankLines: true, skipComments: true }],
      eqeqeq: 'error',
      'no-console': 'error',
    },
  },
  {
    files: ['**/*.{js,mjs,cjs,ts,tsx}'],
    ignores: ['**/*.test.*', '**/test/**'],
    rules: { 'no-restricted-syntax': ['error', spreadLiteral] },
  },
  { files: tests, rules: { 'max-lines-per-function': 'off' } },
  process.env.KV_LINT_QUICK === '1' ? testsWithoutTypes : {},
  {
    files: [...tests, '**/*.test.mjs'],
    ignores: [...longTests.map((path) => path.replace(/\/$/, '/**')), ...testsOnRealTime],
    rules: { 'no-restricted-syntax': ['error', unawaitedAssertion, ...realTimeInTests] },
  },
  { files: sources, ignores: edges, rules: portsOnly },
  { files: ['apps/redis/src/**/*.ts'], ignores: edges, rules: timeFromPorts },
  ...importDirection,
  {
    files: ['apps/console/web/**/*.{ts,tsx}'],
    rules: {
      'no-restricted-imports': [
        'error',
        {
          patterns: [
            {
              regex: '^\\./.*\\.js$',
              message:
                'Write .ts or .tsx, because the lint of import cycles does not follow .js to a .tsx file.',
            },
          ],
        },
      ],
    },
  },
  {
    // In an app, `importDirection` replaces the ban on modules. The simulator runs this app, so a second rule restores the ban.
    files: [nodeSources],
    ignores: edges,
    rules: { '@typescript-eslint/no-restricted-imports': ['error', { patterns: bannedModules }] },
  },
  {
    files: ['packages/replication/src/quorum/*.ts'],
    ignores: edges,
    rules: {
      '@typescript-eslint/no-restricted-imports': [
        'error',
        {
          patterns: [
            {
              regex:
                '^\\.\\./(?!(messages/replies|coordinator/updates/(update|next-stamp|receipt|fences)|limits|ports)\\.js$)',
              message: 'A decision knows what replicas reply, and nothing of how they are reached.',
            },
          ],
        },
      ],
    },
  },
);
