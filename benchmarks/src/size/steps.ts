import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdir, rm } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { KvClient } from '@kv/client';
import { createLocalNode, findFreePorts, type LocalNode } from '@kv/local-cluster';
import { Redis } from 'ioredis';

import { inParallel, temporaryDirectory, until } from '../harness/index.js';
import { startRedis } from '../peers/redis-servers.js';

interface Stage {
  readonly keys: number;
  readonly client: KvClient;
  readonly endpoints: readonly string[];
  /** A step adds the nodes that it starts. */
  readonly nodes: LocalNode[];
  readonly directory: string;
}

type TimedWork = () => Promise<unknown>;

/** A step makes its preparations, and returns the work that is timed. */
export const steps = {
  async mirrors({ client, endpoints }) {
    const clients = Array.from({ length: 40 }, () => new KvClient(endpoints));
    await Promise.all(
      clients.flatMap((each, index) => [each.ready(), client.put(`settings:${index}:a`, 'on')]),
    );
    return () =>
      inParallel(clients.length, async (index) => {
        const { size } = await clients[index]!.mirror({ prefix: `settings:${index}:` });
        if (size !== 1) throw new Error(`a mirror has ${size} keys`);
        await clients[index]!.close();
      });
  },
  keys:
    ({ client }) =>
    () =>
      client.keys({ prefix: 'key:5', limit: 10 })[Symbol.asyncIterator]().next(),
  async restart({ nodes }) {
    await nodes[2]!.stop();
    return () => start(nodes[2]!);
  },
  async rebuild({ nodes, client, keys }) {
    const node = nodes[2]!;
    await node.kill();
    await rm(node.dataDirectory, { recursive: true });
    await mkdir(node.dataDirectory);
    return async () => {
      await start(node);
      await until(async () => {
        const status = await client.status(node.address).catch(() => undefined);
        return status?.damagedPartitions.length === 0 && status.keys >= keys;
      });
    };
  },
  export: (stage) => () => kv(stage, ['export', '--consistent']),
  import: (stage) => () => kv(stage, ['import']),
  async join({ nodes, client, endpoints }) {
    const place = { id: 'node4', port: await findFreePorts(1), dataDirectory: temporaryDirectory() };
    const node = createLocalNode({ ...place, arguments: ['--join', endpoints[0]!] });
    nodes.push(node);
    return () => {
      node.start();
      return until(
        async () => (await client.describe()).members.filter(({ role }) => role === undefined).length === 4,
      );
    };
  },
} satisfies Record<string, (stage: Stage) => TimedWork | Promise<TimedWork>>;

export type StepName = keyof typeof steps;

/** The values are random text, so that Redis cannot compress them. */
export function dataOf({ keys, valueBytes }: { readonly keys: number; readonly valueBytes: number }) {
  const offsets = 1_000_000;
  const text = randomBytes(offsets + valueBytes).toString('base64');
  return {
    keys,
    keyOf: (number: number): string => `key:${Math.imul(number, 0x9e37_79b1) >>> 0}`,
    valueOf: (number: number): string => text.slice(number % offsets, (number % offsets) + valueBytes),
  };
}

/** Returns the milliseconds that an empty replica takes to copy the data from its primary. Neither keeps an append-only file. */
export async function timeRedisSync({ keys, keyOf, valueOf }: ReturnType<typeof dataOf>): Promise<number> {
  const servers = [await startRedis('interval', 0), await startRedis('interval', 0)];
  const [primary, replica] = servers.map(({ endpoints }) => new Redis(`redis://${endpoints[0]}`)) as [
    Redis,
    Redis,
  ];
  for (const redis of [primary, replica]) await redis.config('SET', 'appendonly', 'no');
  for (let first = 0; first < keys; first += 1_000) {
    const numbers = Array.from({ length: Math.min(1_000, keys - first) }, (_, index) => first + index);
    await primary.mset(numbers.flatMap((number) => [keyOf(number), valueOf(number)]));
  }
  const beganAtMs = performance.now();
  await replica.replicaof('127.0.0.1', primary.options.port!);
  await until(async () => (await replica.info('replication')).includes('master_link_status:up'));
  const ms = performance.now() - beganAtMs;
  for (const redis of [primary, replica]) redis.disconnect();
  await Promise.all(servers.map((server) => server.stop()));
  return ms;
}

function start(node: LocalNode): Promise<void> {
  node.start();
  return node.waitUntilServing({ timeoutMs: 600_000 });
}

function kv({ endpoints, directory }: Stage, words: readonly string[]): Promise<unknown> {
  const main = join(createRequire(import.meta.url).resolve('@kv/cli/package.json'), '../dist/main.js');
  return promisify(execFile)(process.execPath, [
    main,
    '--endpoints',
    endpoints.join(),
    ...words,
    join(directory, 'backup'),
  ]);
}
