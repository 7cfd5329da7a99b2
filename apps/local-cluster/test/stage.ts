import { mkdtemp, rm, statfs } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { afterAll } from '@jest/globals';
import { KvClient, type KvClientOptions } from '@kv/client';

import { createLocalNode, type LocalNode } from '../src/node-process.js';
import type { LocalClusterOptions } from '../src/options.js';
import { findFreePorts } from '../src/ports.js';
import { type LocalCluster, startNodes } from '../src/start-nodes.js';

const { env } = process;

/** Continuous integration makes a few costly tests smaller, except in its nightly run. */
export const isLight = env['KV_TEST_LIGHT'] === '1';

/** This time outlasts a stall of the machine. The simulator checks how soon answers come. */
export const ampleMs = 60_000;

const isKept = env['KV_TEST_KEEP'] !== undefined;
const memoryPath = '/dev/shm';
/** A container has only 64 MiB there by default. */
const freeBytesMin = 2 * 1024 ** 3;

/** Creates directories, nodes and clients for a test, and cleans them up whether or not it passes. */
export interface Stage {
  /** A new directory, deleted at the end unless KV_TEST_KEEP is set. */
  directory(): Promise<string>;
  /** Three nodes on free ports and a new directory, unless the options say otherwise. */
  cluster(options?: Partial<Omit<LocalClusterOptions, 'redis'>>): Promise<LocalCluster>;
  /** One node on a free port and a new directory, not started yet. */
  node(id: string, ...words: string[]): Promise<LocalNode>;
  /** A client that knows these nodes only. */
  client(endpoints: readonly string[], options?: KvClientOptions): KvClient;
  /** One client for each node of the cluster. */
  clientOfEach(cluster: LocalCluster, options?: KvClientOptions): readonly KvClient[];
  /** Registers a clean-up step. The steps run in reverse order. */
  atEnd(act: () => unknown): void;
}

/**
 * Creates a stage whose directories are in memory, if the machine has room there. Other tests can stall the disk, and a node whose disk
 * is slow is rightly taken for sick (rule *Failure detection*).
 *
 * @param options `isOnDisk` is for tests of disks, crashes and directory locks. It is also for tests that write a script and run it,
 * which some machines forbid in memory.
 */
export function createStage({ isOnDisk = false } = {}): Stage {
  const acts: (() => unknown)[] = [];
  afterAll(async () => {
    for (const act of acts.reverse()) await act();
  });
  const stage: Stage = {
    async directory() {
      const isInMemory = !isOnDisk && !isKept && (await hasRoomInMemory());
      const path = await mkdtemp(join(isInMemory ? memoryPath : tmpdir(), 'kv-e2e-'));
      if (!isKept) acts.push(() => rm(path, { recursive: true }));
      return path;
    },
    async cluster(options = {}) {
      const dataDirectory = options.dataDirectory ?? (await stage.directory());
      const cluster = await startNodes({ basePort: 0, ...options, dataDirectory });
      acts.push(() => Promise.all(cluster.nodes.map((node) => node.kill())));
      return cluster;
    },
    async node(id, ...words) {
      const node = createLocalNode({
        id,
        port: await findFreePorts(1),
        dataDirectory: await stage.directory(),
        arguments: words,
      });
      acts.push(() => node.kill());
      return node;
    },
    client(endpoints, options) {
      // A test that names one node wants to talk to that node, not to the key's owner.
      const routing = endpoints.length > 1;
      const client = new KvClient([...endpoints], { timeoutMs: ampleMs, routing, ...options });
      acts.push(() => client.close());
      return client;
    },
    clientOfEach: ({ endpoints }, options) => endpoints.map((endpoint) => stage.client([endpoint], options)),
    atEnd: (act) => acts.push(act),
  };
  return stage;
}

async function hasRoomInMemory(): Promise<boolean> {
  const { bavail, bsize } = await statfs(memoryPath).catch(() => ({ bavail: 0, bsize: 0 }));
  return bavail * bsize >= freeBytesMin;
}
