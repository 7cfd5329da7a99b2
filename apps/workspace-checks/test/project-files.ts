import { join } from 'node:path';

import { projectFiles as filesOf } from '../../../scripts/run/project-files.mjs';

export const workspace = join(import.meta.dirname, '../../..');

/** Returns every file that `.gitignore` does not exclude, committed or not. */
export const projectFiles = (): string[] => filesOf(workspace);
