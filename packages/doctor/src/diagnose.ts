/** The diagnosis of `kv doctor`, without its output. The simulator's operator follows the same advice. */
import { hasCode, isKvError } from '@kv/errors';
import type { ClusterDescription, UsageResponse } from '@kv/proto';

import { type Examined, type Finding, problem, type Silent } from './finding.js';
import { findingsOf } from './findings.js';
import { messageOf } from './format.js';
import { isShortOfMemory } from './memory-findings.js';
import type { DoctorClient } from './ports.js';
import { isOfCluster, mayBeAsked } from './statuses.js';
import { largestPrefixFindings } from './usage-findings.js';

/** These ports read keys, under the permissions of the user. */
export interface KeyPorts {
  /** Without this port, the largest prefixes are not named when memory is short. */
  readonly usage?: (() => Promise<UsageResponse | undefined> | undefined) | undefined;
  /** Returns the findings of the job queues. It is called only if most members answer. */
  readonly queues?: (() => Promise<readonly Finding[]>) | undefined;
}

export interface DiagnosisPorts extends KeyPorts {
  readonly client: DoctorClient;
  /** The endpoints that the client was given. */
  readonly endpoints: readonly string[];
  readonly nowMs: () => number;
  readonly signal?: AbortSignal | undefined;
}

/** Asks every member and every endpoint, and returns the problems before the warnings. */
export async function diagnose(ports: DiagnosisPorts): Promise<Finding[]> {
  const { client, endpoints, signal } = ports;
  let cluster: ClusterDescription;
  try {
    cluster = await client.describe(signal && { signal });
  } catch (error) {
    if (isKvError(error) && error.reason === 'release-too-old')
      return [problem(error.message, 'Until then, use the kv of the release that the nodes run.')];
    const advice = hasCode(error, 'unauthenticated')
      ? 'Give a token by KV_TOKEN or --token-file, and a certificate by --tls-cert and --tls-key.'
      : 'Check that the nodes run, that --endpoints names them, and --tls-ca if they use TLS.';
    return [problem(messageOf(error), advice)];
  }
  const known = cluster.members.filter(mayBeAsked);
  // The endpoints are asked too, since the members' own addresses may not be reachable from here.
  const addresses = new Set([...endpoints, ...known.map(({ address }) => address)]);
  const answers = await Promise.all([...addresses].map((address) => examine(address, ports)));
  const examined = answers.filter((answer) => 'status' in answer);
  const own = examined.filter(({ status }) => isOfCluster(status, cluster));
  const nodes: Examined[] = [];
  const silent: Silent[] = [];
  for (const { id, address } of cluster.members) {
    const node = own.find(({ status }) => status.id === id);
    const failure = answers
      .filter((answer) => 'reason' in answer)
      .find((answer) => answer.address === address);
    const otherwise = addresses.has(address) ? `another node answers at ${address}` : 'no node reaches it';
    if (node === undefined) silent.push({ id, reason: failure?.reason ?? otherwise });
    else nodes.push(node);
  }
  const isMember = (node: Examined): boolean =>
    own.includes(node) && cluster.members.some(({ id }) => id === node.status.id);
  return [
    ...examined.filter((node) => !isMember(node)).map((node) => strangerFinding(cluster, node)),
    ...findingsOf(cluster, nodes, silent),
    ...(await keyFindings(nodes, silent, ports)),
  ].sort((a, b) => a.severity.localeCompare(b.severity));
}

/** Returns the warnings that depend on which keys the user may read. */
export async function keyFindings(
  nodes: readonly Examined[],
  silent: readonly Silent[],
  ports: KeyPorts,
): Promise<Finding[]> {
  const isShort = ports.usage !== undefined && nodes.some(({ status }) => isShortOfMemory(status));
  // The other findings hold without it, and the user may have no right to read.
  const usage = isShort ? await ports.usage()?.catch(() => undefined) : undefined;
  const queues = nodes.length > silent.length ? await ports.queues?.() : undefined;
  return [...(usage === undefined ? [] : largestPrefixFindings(usage)), ...(queues ?? [])];
}

async function examine(
  address: string,
  { client, nowMs, signal }: DiagnosisPorts,
): Promise<Examined | { address: string; reason: string }> {
  const options = signal && { signal };
  try {
    // The vitals are fetched first, so that the time to connect does not blur the reading of the clock.
    const vitals = await client.vitals(address, options);
    const askedAtMs = nowMs();
    return {
      address,
      vitals,
      askedAtMs,
      status: await client.status(address, options),
      answeredAtMs: nowMs(),
    };
  } catch (error) {
    return { address, reason: messageOf(error) };
  }
}

/** Reports a node that is no member. */
function strangerFinding({ clusterId, members }: ClusterDescription, { address, status }: Examined): Finding {
  const here = `cluster ${clusterId} (${members.map(({ id }) => id).join(', ')})`;
  return problem(
    status.clusterId !== clusterId
      ? `the endpoints belong to different clusters: ${status.id} at ${address} to cluster ${status.clusterId}, others to ${here}`
      : `${status.id} at ${address} is no member of ${here}`,
    'Give clients the endpoints of one cluster only. A node that was removed stops by itself once a majority of the nodes answers. A node that was started empty without --join has created a cluster of its own: stop it, and save the writes that it accepted with `kv recover --from DIR`.',
  );
}
