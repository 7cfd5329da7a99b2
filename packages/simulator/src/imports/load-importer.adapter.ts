import type * as CliCore from '@kv/cli-core';

export type Importer = Pick<typeof CliCore, 'importRecords' | 'LockSurvey'>;

/**
 * Imports are simulated only in the repository, and take their code from its build. So applications need not
 * install it with the simulator.
 */
const build = new URL('../../../cli-core/dist/index.js', import.meta.url);

export function loadImporter(): Promise<Importer> {
  return import(build.href) as Promise<Importer>;
}
