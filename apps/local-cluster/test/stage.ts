import { mkdtemp, rm } from 'node:fs/promises';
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

export function createStage(): Stage {
  const acts: (() => unknown)[] = [];
  afterAll(async () => {
    for (const act of acts.reverse()) await act();
  });
  const stage: Stage = {
    async directory() {
      const path = await mkdtemp(join(tmpdir(), 'kv-e2e-'));
      acts.push(() => (env['KV_TEST_KEEP'] === undefined ? rm(path, { recursive: true }) : undefined));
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
      const client = new KvClient([...endpoints], { timeoutMs: 20_000, routing, ...options });
      acts.push(() => client.close());
      return client;
    },
    clientOfEach: ({ endpoints }, options) => endpoints.map((endpoint) => stage.client([endpoint], options)),
    atEnd: (act) => acts.push(act),
  };
  return stage;
}
