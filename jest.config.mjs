import base from './jest.base.mjs';
import { workspacePackages } from './scripts/run/workspace.mjs';

/** All packages in one pool of workers, as `npm test` and `npm run test:long` run them. */
export default {
  projects: workspacePackages().map(({ folder }) => folder),
  // Jest ignores the timeout of a project.
  testTimeout: base.testTimeout,
  // Node never frees the modules of a test file, so a worker is replaced when it has grown.
  workerIdleMemoryLimit: '700MB',
};
