import type { DescribeResponse, StatusResponse } from '@kv/proto';
import {
  createMemoryFileSystem,
  createRecordingLogger,
  createSeededRandom,
  type MemoryFileSystem,
  type RecordingLogger,
} from '@kv/testing';

import {
  createNode,
  type Node,
  type NodeComposition,
  type NodeOptions,
  type NodePorts,
  type NodeServices,
} from '../src/index.js';
import { createInMemoryNetwork, type InMemoryNetwork } from './in-memory-network.js';
import { clock, sleep, timers } from './virtual-time.js';

export interface InMemoryCluster {
  readonly network: InMemoryNetwork;
  readonly nodes: Node[];
  /** The one with this id. */
  node(id: string): Node;
  start(id: string, options?: Partial<NodeOptions>, composition?: NodeComposition): Promise<Node>;
  /** As clients are told. */
  status(id: string): Promise<StatusResponse>;
  describe(id: string): Promise<DescribeResponse>;
  services(id: string): NodeServices;
  disk(id: string): MemoryFileSystem;
  /** What is on its disk now, as a copy of its own. The node must be stopped. */
  copyDisk(id: string): MemoryFileSystem;
  /** Before its next start; undefined = an empty one. */
  putDisk(id: string, disk?: MemoryFileSystem): void;
  /** Sets its wall clock so far ahead of the virtual time. */
  setClock(id: string, aheadMs: number): void;
  /** Puts both of its clocks so far ahead, as if they had run fast. */
  setDrift(id: string, gainedMs: number): void;
  /** What the nodes with this id logged, in all their lives. */
  logger(id: string): RecordingLogger;
  stop(): Promise<void>;
}

/** Nodes a, b, c ... within this process: they run on virtual time, and their files and network are in memory. */
export function createInMemoryCluster(count: number): InMemoryCluster {
  const network = createInMemoryNetwork();
  const peers = Array.from({ length: count }, (_, index) => ({
    id: String.fromCharCode(97 + index),
    address: `${String.fromCharCode(97 + index)}:1`,
  }));
  const fileSystems = new Map(peers.map(({ id }) => [id, createMemoryFileSystem()]));
  const loggers = new Map(peers.map(({ id }) => [id, createRecordingLogger()]));
  const services = new Map<string, NodeServices>();
  const nodes: Node[] = [];

  const aheadMs = new Map<string, number>();
  const gainedMs = new Map<string, number>();
  const context = { signal: new AbortController().signal, metadata: new Map<string, string>() };
  let seed = 0;

  function portsOf(id: string): NodePorts {
    const transport = network.transport(`${id}:1`);
    return {
      fileSystem: fileSystems.get(id)!,
      clock: {
        nowMs: () => clock.nowMs() + (aheadMs.get(id) ?? 0) + (gainedMs.get(id) ?? 0),
        monotonicMs: () => clock.monotonicMs() + (gainedMs.get(id) ?? 0),
      },
      timers,
      random: createSeededRandom((seed += 1)),
      logger: loggers.get(id)!,
      transport: {
        ...transport,
        listen: (endpoint, served) => {
          services.set(id, served);
          return transport.listen(endpoint, served);
        },
      },
    };
  }
  return {
    network,
    nodes,
    node: (id) => nodes.find((node) => node.id === id)!,
    start: async (id, options = {}, composition = {}) => {
      const told = { id, host: id, port: 1, dataDirectory: 'data', peers, partitions: 32, ...options };
      const node = await createNode(told, portsOf(id), composition);
      const old = nodes.findIndex((other) => other.id === id);
      nodes.splice(old < 0 ? nodes.length : old, old < 0 ? 0 : 1, node);
      return node;
    },
    status: (id) => services.get(id)!.cluster.status({}, context),
    describe: (id) => services.get(id)!.cluster.describe({}, context),
    services: (id) => services.get(id)!,
    disk: (id) => fileSystems.get(id)!,
    copyDisk: (id) => fileSystems.get(id)!.crash(),
    putDisk: (id, disk = createMemoryFileSystem()) => void fileSystems.set(id, disk),
    setClock: (id, ms) => void aheadMs.set(id, ms),
    setDrift: (id, ms) => void gainedMs.set(id, ms),
    logger: (id) => loggers.get(id)!,
    stop: async () => {
      await Promise.all(nodes.map((node) => node.stop({ drainMs: 0 })));
    },
  };
}

/** All of them, serving. */
export async function startInMemoryCluster(
  count: number,
  options: Partial<NodeOptions> = {},
): Promise<InMemoryCluster> {
  const cluster = createInMemoryCluster(count);
  const ids = Array.from({ length: count }, (_, index) => String.fromCharCode(97 + index));
  await Promise.all(ids.map((id) => cluster.start(id, options)));
  await Promise.all(cluster.nodes.map((node) => node.serving()));
  return cluster;
}

/** Fails after a minute of virtual time. */
export async function until(isSo: () => boolean | Promise<boolean>): Promise<void> {
  for (let looks = 0; !(await isSo()); looks += 1) {
    if (looks === 6_000) throw new Error(`never: ${isSo.toString()}`);
    await sleep(10);
  }
}
