import { join } from 'node:path';

import { KvClient } from '@kv/client';
import { Redis } from 'ioredis';

import { startGateway } from '../../peers/gateway.js';
import { serverHosts, startOn } from '../hosts.js';
import { clientOf } from './redis.js';
import type { System } from './system.js';

const endpoints = serverHosts.map((host) => `${host}:50051`);
const checkout = join(import.meta.dirname, '../../../..');
const nodeMain = join(checkout, 'apps/node/dist/main.js');

/** With zones, each host is one, and the client is in that of the node which fails. */
export async function startKv({ hasZones }: { readonly hasZones: boolean }): Promise<System> {
  const peers = endpoints.map((endpoint, index) => `node${index}@${endpoint}`).join();
  const stop = await startOn(
    serverHosts,
    (index, directory) => [
      ...[process.execPath, nodeMain, '--id', `node${index}`, '--host', serverHosts[index]!],
      ...['--open-access', '--peers', peers, '--data-dir', join(directory, 'data')],
      ...(hasZones ? ['--zone', serverHosts[index]!] : []),
    ],
    () => ask((client) => client.put('ready', '', { consistency: 'all' })).then(() => true),
  );
  return {
    async findLeader() {
      const { members, partitions } = await ask((client) => client.describe());
      const home = members.find(({ number }) => partitions.every(([first]) => first === number));
      if (home === undefined) throw new Error('kv: no node is the home of all keys');
      return serverHosts[endpoints.indexOf(home.address)]!;
    },
    connect: (failingHost) => new KvClient(endpoints, hasZones ? { zone: failingHost } : {}),
    stop,
  };
}

/** The gateway runs beside the application, and does not fail. */
export async function startKvWithGateway(): Promise<System> {
  const nodes = await startKv({ hasZones: false });
  const gateway = await startGateway(checkout, endpoints);
  return {
    findLeader: () => nodes.findLeader(),
    connect: () => clientOf(new Redis(gateway.port, '127.0.0.1')),
    stop: () => gateway.stop().then(() => nodes.stop()),
  };
}

function ask<Answer>(question: (client: KvClient) => Promise<Answer>): Promise<Answer> {
  const client = new KvClient(endpoints);
  return question(client).finally(() => client.close());
}
