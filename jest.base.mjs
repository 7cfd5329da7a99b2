import { fileURLToPath } from 'node:url';

/** Shared by every package: native ES modules, types stripped by swc (the type check is a task of its own). */
export default {
  testEnvironment: fileURLToPath(new URL('jest.environment.mjs', import.meta.url)),
  setupFiles: [fileURLToPath(new URL('jest.setup.mjs', import.meta.url))],
  // Only against a test that hangs: a busy machine is slow, and no test is about time.
  testTimeout: 120_000,
  testMatch: ['**/*.test.ts'],
  modulePathIgnorePatterns: ['<rootDir>/dist/'],
  extensionsToTreatAsEsm: ['.ts'],
  moduleNameMapper: {
    '^(\\.{1,2}/.*)\\.js$': '$1',
    '^fast-check$': fileURLToPath(new URL('scripts/run/seeded-fast-check.mjs', import.meta.url)),
  },
  // Otherwise jest copies every built file into its cache, once for each package.
  transformIgnorePatterns: ['/node_modules/', '/dist/.*\\.js$'],
  transform: {
    '^.+\\.ts$': [
      '@swc/jest',
      {
        sourceMaps: 'inline',
        module: { type: 'es6' },
        jsc: { target: 'esnext', parser: { syntax: 'typescript' } },
      },
    ],
  },
};
