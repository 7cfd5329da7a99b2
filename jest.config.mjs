import base from './jest.base.mjs';
import { workspacePackages } from './scripts/run/workspace.mjs';

/** All packages in one pool of workers, as `npm test` and `npm run test:long` run them. */
export default {
  projects: workspacePackages().map(({ folder }) => folder),
  // Jest ignores these two settings in a project.
  testTimeout: base.testTimeout,
  waitForUnhandledRejections: base.waitForUnhandledRejections,
  // Node never frees the modules of a test file, so a worker is replaced when it has grown.
  workerIdleMemoryLimit: '700MB',
};
