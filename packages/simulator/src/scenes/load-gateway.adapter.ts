import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

import type { StartGateway } from './gateway.js';

/**
 * The tests of `@kv/redis` depend on this package, so it cannot depend on the gateway in turn. Scenes are played only in the repository,
 * and take the gateway from its build there.
 */
const ownCheckout = resolve(import.meta.dirname, '../../../..');

export async function loadGateway(checkout = ownCheckout): Promise<StartGateway> {
  const build = pathToFileURL(resolve(checkout, 'apps/redis/dist/index.js'));
  const { startGateway } = (await import(build.href)) as { startGateway: StartGateway };
  return startGateway;
}
