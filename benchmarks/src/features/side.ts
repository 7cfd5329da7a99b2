/** One side of the comparison: an application and its servers, whose CPU time is measured together. */
import { setTimeout as sleep } from 'node:timers/promises';

import type * as LocalClusterPackage from '@kv/local-cluster';

import { importFrom, temporaryDirectory } from '../harness/index.js';
import { exactCpuUsOf } from '../harness/process-usage.js';
import { startWorker } from '../harness/worker-process.js';
import { startGateway } from '../peers/gateway.js';
import { startRedis } from '../peers/redis-servers.js';
import type { ApplicationFunctions } from './application.js';
import type { Load, ServerKind, Target } from './table.js';

export interface SideOptions extends Omit<Target, 'endpoints'> {
  readonly gatewayFlags?: readonly string[];
}

/** The microseconds of CPU time for one operation. */
export type Cost = Readonly<Record<'application' | 'gateway' | 'servers', number>>;

export interface Side {
  startLoad(load: Load): Promise<void>;
  runTurn(forMs: number): Promise<Cost>;
  stopLoad(): Promise<unknown>;
  stop(): Promise<void>;
}

interface Servers {
  readonly endpoints: readonly string[];
  readonly pids: readonly number[];
  readonly gatewayPids?: readonly number[];
  stop(): Promise<void>;
}

/** The servers count as idle if they use less than this share of a core for `pollMs`. */
const idleShare = 0.1;
const pollMs = 20;
const pollsMax = 25;

export async function startSide(kind: ServerKind, options: SideOptions): Promise<Side> {
  const { checkout, isPeer } = options;
  const servers = await startServers(kind, options);
  const target = { checkout, isPeer, endpoints: servers.endpoints };
  const application = startWorker<ApplicationFunctions>(new URL('application.js', import.meta.url));
  const readCpu = async (): Promise<Cost> => {
    await untilIdle(servers.pids);
    return {
      application: exactCpuUsOf([application.pid]),
      gateway: exactCpuUsOf(servers.gatewayPids ?? []),
      servers: exactCpuUsOf(servers.pids),
    };
  };
  return {
    startLoad: ({ name }) => application.call('start', { name, target }),
    async runTurn(forMs) {
      await application.call('refill', undefined);
      const before = await readCpu();
      const { operations, childrenUs } = await application.call('runTurn', forMs);
      const after = await readCpu();
      return {
        application: (after.application - before.application + childrenUs) / operations,
        gateway: (after.gateway - before.gateway) / operations,
        servers: (after.servers - before.servers) / operations,
      };
    },
    stopLoad: () => application.call('stop', undefined),
    stop: () => application.stop().then(() => servers.stop()),
  };
}

/** After the answer, the third replica stores a write and a commit settles its keys. That time belongs to the operation. */
async function untilIdle(pids: readonly number[]): Promise<void> {
  for (let polls = 0; polls < pollsMax; polls += 1) {
    const beforeUs = exactCpuUsOf(pids);
    await sleep(pollMs);
    if (exactCpuUsOf(pids) - beforeUs < idleShare * pollMs * 1_000) return;
  }
}

async function startServers(
  kind: ServerKind,
  { checkout, isPeer, gatewayFlags }: SideOptions,
): Promise<Servers> {
  if (kind === 'none') return { endpoints: [], pids: [], stop: () => Promise.resolve() };
  if (isPeer) return startRedis('always', 0);
  const { startLocalCluster } = (await importFrom(
    checkout,
    'apps/local-cluster',
  )) as typeof LocalClusterPackage;
  const cluster = await startLocalCluster({ dataDirectory: temporaryDirectory(), basePort: 0 });
  const pids = cluster.nodes.map(({ pid }) => pid!);
  if (kind === 'nodes') return { endpoints: cluster.endpoints, pids, stop: () => cluster.stop() };
  const gateway = await startGateway(checkout, cluster.endpoints, gatewayFlags);
  return {
    endpoints: [`127.0.0.1:${gateway.port}`],
    pids,
    gatewayPids: gateway.pids,
    stop: () => gateway.stop().then(() => cluster.stop()),
  };
}
