import { join } from 'node:path';

import { openEtcdCalls } from '../../peers/etcd.js';
import { serverHosts, startOn } from '../hosts.js';
import { type Client, repeated, type System } from './system.js';

/** A write that was forwarded to a lost leader gets no answer for seconds. This timeout is just longer than a stall. */
const attemptTimeoutMs = 250;

const endpointOf = (host: string): string => `${host}:2379`;
const peerUrlOf = (host: string): string => `http://${host}:2380`;

/** The client calls a follower, which is its best case: it never has to leave the member that fails. */
export async function startEtcd({
  electionTimeoutMs,
}: {
  readonly electionTimeoutMs: number;
}): Promise<System> {
  const stop = await startOn(
    serverHosts,
    (index, directory) => [...commandOf(index, directory), ...timingOf(electionTimeoutMs)],
    () => findLeader().then(() => true),
  );
  return {
    findLeader,
    connect: (failingHost) => connectTo(serverHosts.find((host) => host !== failingHost)!),
    stop,
  };
}

function commandOf(index: number, directory: string): string[] {
  const host = serverHosts[index]!;
  const clientUrl = `http://${endpointOf(host)}`;
  return [
    ...['etcd', '--name', host, '--data-dir', join(directory, 'data')],
    ...['--listen-client-urls', clientUrl, '--advertise-client-urls', clientUrl],
    ...['--listen-peer-urls', peerUrlOf(host), '--initial-advertise-peer-urls', peerUrlOf(host)],
    ...['--initial-cluster', serverHosts.map((each) => `${each}=${peerUrlOf(each)}`).join()],
    ...['--pre-vote', '--logger', 'zap', '--log-level', 'error'],
  ];
}

/** The heartbeat keeps its default share of the election timeout, which is a tenth. */
function timingOf(electionTimeoutMs: number): string[] {
  return [`--election-timeout=${electionTimeoutMs}`, `--heartbeat-interval=${electionTimeoutMs / 10}`];
}

async function findLeader(): Promise<string> {
  const members = serverHosts.map((host) => openEtcdCalls(endpointOf(host), attemptTimeoutMs));
  const leads = await Promise.all(members.map((member) => member.leads().finally(member.close)));
  if (!leads.includes(true)) throw new Error('etcd: no member leads');
  return serverHosts[leads.indexOf(true)]!;
}

/** Every call is safe to repeat, because the load writes each key only once. */
function connectTo(host: string): Client {
  const member = openEtcdCalls(endpointOf(host), attemptTimeoutMs);
  return {
    get: async (key) => (await repeated(() => member.get(key))).value,
    put: (key, value) => repeated(() => member.put(key, value)),
    async increment(key) {
      const { value = '0', revision } = await repeated(() => member.get(key));
      // The condition fails only if an earlier attempt has applied.
      await repeated(() => member.putIfUnchanged(key, String(Number(value) + 1), revision));
    },
    close: member.close,
  };
}
