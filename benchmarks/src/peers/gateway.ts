import { resolve } from 'node:path';

import { findFreePorts } from '@kv/local-cluster';

import { listens, startProgram } from './program.js';

/** Starts the Redis gateway of a checkout as a process of its own, on a free port of loopback. */
export async function startGateway(
  checkout: string,
  endpoints: readonly string[],
  flags: readonly string[] = [],
) {
  const port = await findFreePorts(1);
  const main = resolve(checkout, 'apps/redis/dist/main.js');
  const { pids, stop } = await startProgram(process.execPath, {
    count: 1,
    argumentsOf: () => [main, '--endpoints', endpoints.join(), '--port', String(port), ...flags],
    isReady: () => listens(port),
  });
  return { port, pids, stop };
}
