import { startLocalCluster } from '@kv/local-cluster';

import { temporaryDirectory } from '../harness/index.js';
import { startWorker } from '../harness/worker-process.js';
import { startEtcd } from '../peers/etcd-servers.js';
import { startFloor } from '../peers/floor.js';
import { startRedis } from '../peers/redis-servers.js';
import type { Durability, Servers, SystemName } from '../peers/system.js';
import type { LoadFunctions } from './load-process.js';
import { defaultLoad, type Load, type LoadFigures } from './load.js';

export interface TargetOptions {
  readonly system: SystemName;
  readonly durability: Durability;
  /** The time of load before the first measurement, in which V8 compiles the code. */
  readonly runInMs: number;
  /** Flags for Node itself, in the nodes of this store and in the process of the load. */
  readonly execArguments?: readonly string[];
}

/** The three servers of one system, and the process that loads them. */
export interface Target {
  /** The process id of the client and of each node of this store, by name. */
  readonly pids: Readonly<Record<string, number>>;
  /** Stores the keys of the load unless they are there. The first call also runs the system in. */
  prepare(load: Load): Promise<void>;
  measure(load: Load): Promise<LoadFigures>;
  stop(): Promise<void>;
}

/** On two cores V8 needs about this much load to compile the code of three nodes. */
export const nodesRunInMs = 16_000;
/** V8 compiles a function after a number of calls, so a slow system repeats its run-in until it has done this many operations. */
const runInOperations = 30_000;
const runInPassesMax = 5;

export async function startTarget(options: TargetOptions): Promise<Target> {
  const { system, runInMs, execArguments } = options;
  const servers = await startServers(options);
  const { endpoints } = servers;
  const client = startWorker<LoadFunctions>(new URL('load-process.js', import.meta.url), execArguments);
  const measure = (load: Load) => client.call('measure', { system, endpoints, load });
  const preloadedValueBytes = new Set<number>();

  async function runIn({ keys, valueBytes }: Load): Promise<void> {
    const load: Load = {
      ...defaultLoad,
      workload: 'mixed',
      keys,
      valueBytes,
      warmUpMs: 0,
      durationMs: runInMs,
    };
    let operations = 0;
    for (let pass = 0; pass < runInPassesMax && operations < runInOperations; pass += 1) {
      operations += ((await measure(load)).opsPerSecond * runInMs) / 1_000;
    }
  }

  return {
    pids: { ...servers.nodePids, client: client.pid },
    measure,
    async prepare(load) {
      if (preloadedValueBytes.has(load.valueBytes)) return;
      await client.call('preload', { system, endpoints, load });
      if (preloadedValueBytes.size === 0) await runIn(load);
      preloadedValueBytes.add(load.valueBytes);
    },
    async stop() {
      await client.stop();
      await servers.stop();
    },
  };
}

async function startServers(
  options: TargetOptions,
): Promise<Servers & { readonly nodePids?: Target['pids'] }> {
  const { system, durability, execArguments = [] } = options;
  if (system === 'ioredis') return startRedis(durability);
  if (system === 'etcd') return startEtcd();
  if (system === 'floor') return startFloor();
  const cluster = await startLocalCluster({
    dataDirectory: temporaryDirectory(),
    basePort: 0,
    durability,
    execArguments,
  });
  const nodePids = Object.fromEntries(cluster.nodes.map(({ id, pid }) => [id, pid!]));
  return { endpoints: cluster.endpoints, nodePids, stop: () => cluster.stop() };
}
