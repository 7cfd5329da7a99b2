import { resolve } from 'node:path';

import { isKvError } from '@kv/errors';

import { type Invocation, parseArguments } from './arguments.js';
import { type LocalCluster, startLocalCluster } from './cluster.js';
import { watchMemory } from './memory-warning.js';
import { describeExit } from './node-exit.js';

/** Runs a cluster in the foreground until Ctrl-C. */
export function runInForeground(invocation: Invocation): void {
  run(invocation).catch((error: unknown) => {
    process.stderr.write(`${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`);
    process.exitCode = 1;
  });
}

async function run(invocation: Invocation): Promise<void> {
  const options = parseArguments(process.argv.slice(2), invocation);
  const stopping = stopRequested();
  let cluster: LocalCluster;
  try {
    cluster = await startLocalCluster({ ...options, signal: stopping });
  } catch (error) {
    if (stopping.aborted) return;
    if (!isKvError(error)) throw error;
    process.stderr.write(`${error.message}\n`);
    process.exitCode = error.code === 'invalid-argument' ? 2 : 1;
    return;
  }
  const { nodes, endpoints } = cluster;
  process.stdout.write(
    `cluster ready: ${endpoints.join(',')}\n${commandsToTry(endpoints, invocation.kvCommand)}`,
  );
  const [url] = cluster.consoleUrls;
  if (url !== undefined) process.stderr.write(`The console is at ${url} and metrics at ${url}metrics\n`);
  if (cluster.redisUrl !== undefined) process.stderr.write(`Redis clients connect to ${cluster.redisUrl}\n`);
  process.stderr.write(`The data is in ${resolve(options.dataDirectory)}. Ctrl-C stops the cluster.\n`);
  const allEnded = Promise.all(
    nodes.map(async ({ id, exit }) => {
      const how = await exit;
      if (how !== undefined && !stopping.aborted) process.stderr.write(`${describeExit(id, how)}\n`);
    }),
  );
  const ended = new AbortController();
  const watching = watchMemory(endpoints, ended.signal);
  await Promise.race([allEnded, aborted(stopping)]);
  ended.abort();
  if (!stopping.aborted) {
    process.stderr.write('no node is left running\n');
    process.exitCode = 1;
  }
  await Promise.all([cluster.stop(), watching]);
}

/**
 * Returns a signal that Ctrl-C, SIGTERM or a closed terminal aborts. Repeats are ignored: stopping has a
 * timeout.
 */
function stopRequested(): AbortSignal {
  const controller = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.on(signal, () => controller.abort());
  }
  return controller.signal;
}

function aborted(signal: AbortSignal): Promise<void> {
  return new Promise((settle) => {
    if (signal.aborted) settle();
    else signal.addEventListener('abort', () => settle(), { once: true });
  });
}

/** The endpoints that the kv command uses by default. */
const defaultEndpoints = '127.0.0.1:50051,127.0.0.1:50052,127.0.0.1:50053';

function commandsToTry(endpoints: readonly string[], kvCommand: string | undefined): string {
  if (kvCommand === undefined) return '  The kv command is in the package @kv/cli.\n';
  const list = endpoints.join(',');
  const where = list === defaultEndpoints ? '' : ` --endpoints ${list}`;
  const commands = ['put greeting hello', 'get greeting', 'status'];
  return commands.map((command) => `  ${kvCommand} ${command}${where}\n`).join('');
}
