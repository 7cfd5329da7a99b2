/**
 * A node with an empty directory looks for a cluster before it creates one (rule *Bootstrap*). It asks the listed members, or waits
 * to be called.
 */
import { sleep } from '@kv/arguments';
import { hasCode, isKvError } from '@kv/errors';
import type { View } from '@kv/membership';
import type { DescribeResponse } from '@kv/proto';
import { memoryBytesMaxDefault } from '@kv/storage';
import { parseEndpoint } from '@kv/streams';

import { StartFailure } from '../../errors.js';
import { connectTimeoutMs, joinRetryMs, joinTimeoutMs } from '../../limits.js';
import { rulesKnown } from '../../messages/release.js';
import { toView } from '../../messages/view-messages.js';
import { defaults, type NodeOptions, timingOf } from '../../options.js';
import type { NodePorts } from '../../ports.js';
import { refusalIn } from '../../security/refusals.js';
import type { ConnectOptions, NodeTransport } from '../../transport.js';
import { type ClusterShape, type Founding, foundingOf } from './cluster-identity.js';
import { listenFor } from './lobby.js';
import { checkOwnAddress } from './own-address.js';

export type FoundCluster =
  /** The cluster was founded from a list that names this node, and its members have not changed. */
  | { readonly kind: 'founded'; readonly shape: ClusterShape; readonly founding: Founding }
  | {
      readonly kind: 'joined';
      readonly clusterId: string;
      readonly view: View;
      readonly hasLostDisk: boolean;
    };

type Told = NodeOptions & { readonly id: string };
type Ports = Pick<NodePorts, 'transport' | 'clock' | 'timers' | 'logger'>;

/**
 * @returns undefined if there is no cluster, and this node may create one
 * @throws StartFailure
 */
export async function findCluster(told: Told, ports: Ports): Promise<FoundCluster | undefined> {
  const { clock, timers, logger } = ports;
  const addresses = await whereToLook(told, ports);
  let mayCreate = addresses.length === 0 || told.peers?.some(({ id }) => id === told.id) === true;
  let giveUpAtMs = clock.monotonicMs() + joinTimeoutMs;
  const said = new Set<string>();
  for (let attempt = 0; ; attempt += 1) {
    // A founder does not wait for the slowest lookup, because it gives way later if its peers turn out to have a cluster.
    const { answers, failures } = await askAll(addresses, ports.transport, { waitsForLookup: !mayCreate });
    // Each attempt goes to another member, so that one with a full or frozen disk keeps nobody out.
    const answer = answers[attempt % answers.length];
    const refusals = failures.flatMap((failure) => refusalIn(failure) ?? []);
    // One member with wrong settings must not keep the others from founding their cluster.
    if (refusals.length > 0 && refusals.length === addresses.length)
      throw refusedBy(told, addresses[0]!, refusals[0]!);
    const causes = failures.map(({ message }) => message).join('; ');
    let reason = `waiting for ${addresses.join(', ')} to answer, for at most ${joinTimeoutMs / 1_000} s (${causes})`;
    if (answer === undefined && mayCreate) return undefined;
    mayCreate = false;
    try {
      if (answer !== undefined) return await enter(told, answer, ports);
    } catch (error) {
      if (error instanceof StartFailure) throw error;
      reason = `waiting to join: ${(error as Error).message}`;
      // A cluster that answers lets this node in sooner or later, so the time-out starts again.
      if (isKvError(error)) giveUpAtMs = clock.monotonicMs() + joinTimeoutMs;
    }
    if (clock.monotonicMs() >= giveUpAtMs) {
      throw new StartFailure(
        'cluster',
        `${flagOf(told)}: no cluster answers at ${addresses.join(', ')}: check the address and the credentials, or name this node in --peers too, to create one (${causes})`,
      );
    }
    if (!said.has(reason)) logger.warn({ join: addresses.join() }, reason);
    said.add(reason);
    await sleep(timers, joinRetryMs);
  }
}

/**
 * Asks a member to describe its cluster, and returns undefined if none answers. The call sends the cluster secret, so the
 * address must be a member's.
 */
export function describeAt(address: string, transport: NodeTransport): Promise<DescribeResponse | undefined> {
  return askAt(address, transport).catch(() => undefined);
}

/**
 * Describes the node at an address that a caller named, in words that complete "the node there". The cluster secret is not
 * sent, because anybody may listen there.
 *
 * @returns undefined if no node answers
 */
export async function occupantAt(
  address: string,
  transport: NodeTransport,
  options?: AskOptions,
): Promise<string | undefined> {
  try {
    const { clusterId } = await askAt(address, transport, { ...options, withoutSecret: true });
    return `belongs to cluster ${clusterId}`;
  } catch (error) {
    const refusal = refusalIn(error);
    return refusal === undefined ? undefined : `is running already (${refusal})`;
  }
}

interface AskOptions extends ConnectOptions {
  /** Whether a slow lookup of the host name is waited for. Default true. */
  readonly waitsForLookup?: boolean;
}

async function askAt(
  address: string,
  transport: NodeTransport,
  { waitsForLookup = true, ...options }: AskOptions = {},
): Promise<DescribeResponse> {
  const connection = transport.connect(address, options);
  try {
    if (waitsForLookup) await connection.connectAhead?.();
    return await connection.describe({}, { timeoutMs: connectTimeoutMs });
  } finally {
    connection.close();
  }
}

async function whereToLook(told: Told, ports: Ports): Promise<readonly string[]> {
  if (told.join !== undefined) return [told.join];
  if (told.peers !== undefined)
    return told.peers.filter(({ id }) => id !== told.id).map(({ address }) => address);
  // No member can call a port that is yet to be chosen.
  if (told.port === 0) return [];
  // Without this wait, a first node that lost its disk and is started as usual would serve an empty store.
  const { caller } = await listenFor(2 * timingOf(told).probeIntervalMs, told, ports);
  return caller === undefined ? [] : [caller];
}

interface Answer {
  readonly address: string;
  readonly cluster: DescribeResponse;
}

/** Returns the answers that have the newest view, and why other members gave none. */
async function askAll(addresses: readonly string[], transport: NodeTransport, options: AskOptions) {
  const outcomes = await Promise.allSettled(
    addresses.map(async (address): Promise<Answer> => ({
      address,
      cluster: await askAt(address, transport, options),
    })),
  );
  const answers = outcomes.flatMap((outcome) => (outcome.status === 'fulfilled' ? outcome.value : []));
  const newest = answers.sort((a, b) => b.cluster.epoch - a.cluster.epoch)[0]?.cluster;
  return {
    answers: answers.filter(
      ({ cluster }) => cluster.clusterId === newest?.clusterId && cluster.epoch === newest.epoch,
    ),
    failures: outcomes.flatMap((outcome) => (outcome.status === 'rejected' ? (outcome.reason as Error) : [])),
  };
}

async function enter(told: Told, { address: asked, cluster }: Answer, ports: Ports): Promise<FoundCluster> {
  const { id, zone = '', weight = 0, replicationFactor = 0, memoryBytesMax = memoryBytesMaxDefault() } = told;
  const partitions = cluster.partitions.length;
  if ((told.partitions ?? partitions) !== partitions) {
    throw new StartFailure(
      'usage',
      `--partitions is ${told.partitions} here and ${partitions} in the cluster of ${asked}, where it cannot change: leave it out`,
    );
  }
  const peers = cluster.members.map((member) => ({ id: member.id, address: member.address }));
  const known = peers.find((peer) => peer.id === id)?.address;
  if (known !== undefined) await checkPlaceIsFree(told, known, ports);
  const shape = { peers, partitions, replicationFactor: cluster.replicationFactor };
  const isInPlace = known !== undefined && (told.advertise ?? known) === known;
  const founding = isInPlace && cluster.epoch === 1 ? foundingOf(shape, cluster.clusterId) : undefined;
  if (founding !== undefined) return { kind: 'founded', shape, founding };
  const address = known ?? (await ownAddress(told, ports));
  ports.transport.checkCertificateNames?.(told.advertise ?? address);
  const connection = ports.transport.connect(asked);
  try {
    await connection.connectAhead?.();
    const joined = await connection.join(
      { id, address, zone, weight, replicationFactor, memoryBytesMax, rules: rulesKnown },
      { timeoutMs: defaults.requestTimeoutMs },
    );
    return { kind: 'joined', ...joined, view: toView(joined.view) };
  } catch (cause) {
    const refusal = refusalIn(cause);
    if (refusal !== undefined) throw refusedBy(told, asked, refusal);
    // Any other failure is the member's own and may pass, so this node waits instead of blaming its settings.
    if (!hasCode(cause, 'invalid-argument') && !hasCode(cause, 'unimplemented')) throw cause;
    throw new StartFailure(
      'usage',
      `${flagOf(told)}: the cluster of ${asked} refuses ${id}: ${(cause as Error).message}`,
      { cause },
    );
  } finally {
    connection.close();
  }
}

/** A second process under one id would issue versions that are equal to the first one's. */
async function checkPlaceIsFree(told: Told, address: string, { transport }: Ports): Promise<void> {
  // The address may be one that a caller of `kv node add` named.
  if ((await occupantAt(address, transport)) === undefined) {
    // With another --advertise the member moves, so its address may differ.
    if (told.advertise === undefined) checkOwnAddress(told, { id: told.id, address });
    return;
  }
  const isSamePort = told.port === undefined || told.port === parseEndpoint(address)?.port;
  throw new StartFailure(
    isSamePort ? 'address' : 'usage',
    `--id: ${told.id} is in use by the node that answers at ${address}: choose another id`,
  );
}

async function ownAddress(told: Told, ports: Ports): Promise<string> {
  const listed = told.peers?.find(({ id }) => id === told.id)?.address;
  checkOwnAddress(told, { id: told.id, address: listed ?? '' });
  const { address } = await listenFor(
    0,
    { ...told, port: told.port ?? parseEndpoint(listed ?? told.advertise ?? '')?.port },
    ports,
  );
  return listed ?? address;
}

/** Returns the failure for a wrong secret or certificate, which waiting does not mend. */
function refusedBy(told: Told, address: string, refusal: string): StartFailure {
  return new StartFailure(
    'cluster',
    `${flagOf(told)}: ${told.id} and the member at ${address} do not accept each other: ${refusal}; give ${told.id} the members' --cluster-secret and --tls-ca, and a --tls-cert like theirs`,
  );
}

function flagOf({ join }: Told): string {
  return join === undefined ? '--peers' : '--join';
}
