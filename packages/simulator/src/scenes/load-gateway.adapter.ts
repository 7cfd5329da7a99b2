import type { StartGateway } from './gateway.js';

/**
 * The tests of `@kv/redis` depend on this package, so it cannot depend on the gateway in turn. Scenes are played only in the repository,
 * and take the gateway from its build there.
 */
const build = new URL('../../../../apps/redis/dist/index.js', import.meta.url);

export async function loadGateway(): Promise<StartGateway> {
  const { startGateway } = (await import(build.href)) as { startGateway: StartGateway };
  return startGateway;
}
