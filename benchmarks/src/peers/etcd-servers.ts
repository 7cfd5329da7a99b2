import { join } from 'node:path';

import { findFreePorts } from '@kv/local-cluster';

import { openEtcd } from './etcd.js';
import { startProgram } from './program.js';
import type { Servers } from './system.js';

const memberCount = 3;
/** The default of 2 GiB is full after some minutes of writing, because etcd keeps all versions until it is told to compact. */
const quotaBytes = 8 * 2 ** 30;

/** Returns the ports at which the members call each other, given those on which they listen. */
type PeerProxies = (ports: readonly number[]) => Promise<readonly number[]>;

/** Starts three members. etcd always acknowledges a put when a majority has synced it. */
export async function startEtcd(startProxies?: PeerProxies): Promise<Servers> {
  const firstPort = await findFreePorts(2 * memberCount);
  const peerPorts = Array.from({ length: memberCount }, (_, index) => firstPort + 2 * index + 1);
  const calledPorts = (await startProxies?.(peerPorts)) ?? peerPorts;
  const members = Array.from({ length: memberCount }, (_, index) => ({
    name: `member${index}`,
    client: `127.0.0.1:${firstPort + 2 * index}`,
    listening: `http://127.0.0.1:${peerPorts[index]!}`,
    peer: `http://127.0.0.1:${calledPorts[index]!}`,
  }));
  const cluster = members.map(({ name, peer }) => `${name}=${peer}`).join(',');
  const endpoints = members.map(({ client }) => client);
  const { stop } = await startProgram('etcd', {
    count: memberCount,
    argumentsOf(index, directory) {
      const { name, client, listening, peer } = members[index]!;
      return [
        ...['--name', name, '--data-dir', join(directory, 'data')],
        ...['--listen-client-urls', `http://${client}`, '--advertise-client-urls', `http://${client}`],
        ...['--listen-peer-urls', listening, '--initial-advertise-peer-urls', peer],
        ...['--initial-cluster', cluster, '--initial-cluster-state', 'new'],
        ...['--quota-backend-bytes', String(quotaBytes), '--logger', 'zap', '--log-level', 'error'],
      ];
    },
    async isReady() {
      const connection = await openEtcd(endpoints);
      await connection.get('ready').finally(connection.close);
      return true;
    },
  });
  return { endpoints, stop };
}
