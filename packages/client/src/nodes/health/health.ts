/**
 * A node is asked for its status and its cluster before anything else is sent to it, at first and after each failure. That gives the
 * server time that bounds of timestamps are made from. It also finds a dead node before a write was handed to it, so that the write's
 * outcome stays certain, and a node of another cluster before it has answered a read.
 */
import { KvError, toKvError } from '@kv/errors';
import type { DescribeResponse, Member } from '@kv/proto';

import type { TimePorts } from '../../ports.js';
import type { CallOptions, ClientConnection } from '../../transport/transport.js';
import { askTogether } from '../proxies/ask-together.js';
import { attemptsMax } from './failure.js';

export interface Health {
  readonly id: string;
  readonly isServing: boolean;
  /** The node is cut off from its peers, or its disk is slow or hangs. */
  readonly isSick: boolean;
  /** Is false for a node that was removed, and only waits until the members know that. */
  readonly isMember: boolean;
  /** The node holds no key. */
  readonly isEmpty: boolean;
  readonly serverTime: number;
  /** When `serverTime` was received, by the monotonic clock. */
  readonly toldAtMs: number;
  readonly cluster: Cluster;
}

/** A cluster as one of its nodes describes it. */
export interface Cluster {
  readonly id: string;
  readonly epoch: number;
  readonly memberIds: readonly string[];
  /** The zone of each member, by its id. */
  readonly zones: ReadonlyMap<string, string>;
  /** The members' addresses as the cluster reports them. In the client's network they may lead to other machines. */
  readonly addresses: readonly string[];
}

export async function healthOf(
  connection: ClientConnection,
  { mayBeProxy, ...call }: CallOptions & { readonly mayBeProxy: boolean },
  { clock, timers }: TimePorts,
): Promise<Health> {
  const askStatus = (options: CallOptions) =>
    connection.status({}, options).then((response) => ({ ...response, toldAtMs: clock.monotonicMs() }));
  const askCluster = (options: CallOptions) => clusterAt(connection, options);
  const [status, cluster] = await (mayBeProxy
    ? askTogether([askStatus, askCluster], call, { connection, timers })
    : Promise.all([askStatus(call), askCluster(call)]));
  if (/^0\.([1-9]|1[0-6])\./.test(status.version)) {
    const message = `${status.id} runs release ${status.version}: upgrade all nodes to 0.17 first`;
    throw new KvError('unimplemented', message, { outcome: 'not-applied', reason: 'release-too-old' });
  }
  const { serving: isServing, keys, serverTime, toldAtMs } = status;
  const isMember = cluster.memberIds.includes(status.id);
  return {
    id: status.id,
    isServing,
    isMember,
    isSick: status.sick === true,
    isEmpty: keys === 0,
    serverTime,
    toldAtMs,
    cluster,
  };
}

export function clusterOf({ clusterId, epoch, members }: DescribeResponse): Cluster {
  const addresses = members.filter(mayBeCalled).map(({ address }) => address);
  const zones = new Map(members.map(({ id, zone }) => [id, zone]));
  return { id: clusterId, epoch, memberIds: members.map(({ id }) => id), zones, addresses };
}

/** Calls carry the token, and a newcomer that owns nothing yet may be only an address that somebody gave to `kv node add`. */
export function mayBeCalled({ role }: Member): boolean {
  return role !== 'waiting' && role !== 'standby';
}

async function clusterAt(connection: ClientConnection, call: CallOptions): Promise<Cluster> {
  try {
    return clusterOf(await connection.describe({}, call));
  } catch (error) {
    if (attemptsMax(toKvError(error)) === Infinity) throw error;
    // Every node describes itself, but the transport of an application's test may not.
    return { id: '', epoch: 0, memberIds: [], zones: new Map(), addresses: [] };
  }
}
