/**
 * A cluster member, put together from its parts. Everything that makes it behave differently from run to run comes in
 * through its ports, so that the same code serves in production, in tests and in simulation.
 *
 *     KV service ──▶ coordinator ──▶ local replica ──▶ engine
 *                         └────────▶ remote replicas ──▶ transport
 *     Replica service (for coordinators elsewhere) ──▶ local replica
 */
import type { AntiEntropyCounters, Coordinator, RebuildCounters } from '@kv/replication';
import { formatEndpoint, parseEndpoint } from '@kv/streams';

import type { Member } from './cluster/members.js';
import type { NodeComposition } from './composition.js';
import { StartFailure } from './errors.js';
import { drainMs } from './limits.js';
import { type NodeParts, openNodeParts } from './node-parts.js';
import { connectionLimitsOf, defaults, type NodeOptions, timingOf } from './options.js';
import type { NodePorts } from './ports.js';
import { warnIfOpen } from './security/check-options.js';
import { openSecurity, requireProofOfMembership, type Security } from './security/security.js';
import { createServices } from './services.js';
import { Serving } from './serving.js';
import { Teardown } from './teardown.js';
import type { NodeTransport } from './transport.js';

export interface Node {
  readonly id: string;
  readonly clusterId: string;
  /** host:port under which others reach it. */
  readonly address: string;
  /** On which it listens. */
  readonly port: number;
  /** Of metrics, health and the console, if there is one. */
  readonly httpPort: number | undefined;
  /** Requests from within the process, without a transport, and so with every right. */
  readonly coordinator: Coordinator;
  /** As this node sees them now. */
  members(): readonly Member[];
  isServing(): boolean;
  /** Partitions of which records may have been lost here: they are being rebuilt from other members, and do not count. */
  suspectPartitions(): ReadonlySet<number>;
  /** Running totals of what it does beside its clients' work. */
  background(): { readonly rebuild: RebuildCounters; readonly antiEntropy: AntiEntropyCounters };
  /** Resolves once it serves; rejects with KvError `closed` if it is stopped first. */
  serving(): Promise<void>;
  /**
   * Takes no more requests, lets running ones finish for at most so long (default 5,000 ms; 0 = not at all), makes
   * everything durable and lets go of all it holds. A second call joins the first.
   */
  stop(options?: { readonly drainMs?: number }): Promise<void>;
}

/** @throws StartFailure, or what a part thinks of an option out of its range; nothing is left open or listening then */
export async function createNode(
  options: NodeOptions,
  ports: NodePorts,
  composition: NodeComposition = {},
): Promise<Node> {
  const teardown = new Teardown();
  try {
    const security = await openSecurity(options, ports, teardown);
    const guarded = { ...ports, transport: guardedTransport(options, ports, security) };
    if (options.join !== undefined) requireProofOfMembership(security);
    const parts = await openNodeParts(options, guarded, { composition, teardown });
    if (parts.identity.peers.length > 1) requireProofOfMembership(security);
    return await bringOnline(options, guarded, { parts, security, teardown });
  } catch (error) {
    await teardown.run().catch((cause: unknown) => {
      ports.logger.error({ err: cause }, 'a start that failed could not be undone');
    });
    throw error;
  }
}

function guardedTransport(
  options: NodeOptions,
  { transport, logger }: NodePorts,
  security: Security,
): NodeTransport {
  if (transport.guarded === undefined) {
    if (security.isOn)
      throw new StartFailure('usage', 'the transport of this node can check neither TLS nor users');
    return transport;
  }
  warnIfOpen(options, logger);
  return transport.guarded({ security, limits: connectionLimitsOf(options) });
}

async function bringOnline(
  options: NodeOptions,
  ports: NodePorts,
  { parts, security, teardown }: { parts: NodeParts; security: Security; teardown: Teardown },
): Promise<Node> {
  const { identity, placement, peers, hlc, fence, coordinator } = parts;
  const listed = identity.peers.find(({ id }) => id === identity.id)?.address ?? '';
  const { host, port } = listenEndpoint(options, listed);
  const timing = timingOf(options);
  const serving = new Serving(
    { placement, ...identity, ...timing },
    { ...ports, hlc, fence, membership: parts.membership, peers: peers.probed },
  );
  let address = options.advertise ?? (listed === '' ? formatEndpoint({ host, port }) : listed);
  const members = (): readonly Member[] => membersOf(options, { parts, serving, address });

  const sources = {
    parts,
    security,
    members,
    isServing: () => serving.isServing() && fence.verdict() === 'ok',
  };
  const served = createServices(options, ports, sources);
  const listener = await ports.transport.listen({ host, port }, served.services);
  let stopDrainMs = 0;
  teardown.defer(() => listener.close({ drainMs: stopDrainMs }));
  if (listed === '' && options.advertise === undefined)
    address = formatEndpoint({ host: listener.host ?? host, port: listener.port });
  ports.logger.info(
    { id: identity.id, address, port: listener.port, clusterId: identity.clusterId, member: placement.self },
    'listening',
  );
  // Loaded only if it is wanted: prom-client would delay the start of every node.
  const http = options.httpPort === undefined ? undefined : await import('./http/open-http-port.js');
  const httpPort = await http?.openHttpPort(options, ports, {
    ...sources,
    ...served,
    listener,
    address,
    teardown,
  });
  startOwnWork(parts, serving);
  serving.start((isServing) => listener.setServing(isServing));
  teardown.defer(() => serving.stop());
  return {
    id: identity.id,
    clusterId: identity.clusterId,
    address,
    port: listener.port,
    httpPort,
    coordinator,
    members,
    isServing: () => serving.isServing(),
    suspectPartitions: () => parts.engine.suspectPartitions,
    background: () => ({
      rebuild: parts.background.rebuilder.counters(),
      antiEntropy: parts.background.antiEntropy.counters(),
    }),
    serving: () => serving.reached(),
    stop: (stop = {}) => {
      stopDrainMs = stop.drainMs ?? drainMs;
      return teardown.run();
    },
  };
}

function startOwnWork(parts: NodeParts, serving: Serving): void {
  parts.membership.start({
    onAdmitted: () => {
      parts.background.rebuilder.wake();
      parts.background.antiEntropy.wake();
      serving.admitted();
    },
    onLoss: () => parts.background.rebuilder.restart(),
    onShown: (member) => serving.reachedBy(member),
  });
  parts.background.start();
}

/** A node listens where its peers look for it, unless it was told otherwise. */
function listenEndpoint(options: NodeOptions, listed: string) {
  return {
    host: options.host ?? defaults.host,
    port: options.port ?? parseEndpoint(listed)?.port ?? defaults.port,
  };
}

function membersOf(
  options: NodeOptions,
  { parts, serving, address }: { parts: NodeParts; serving: Serving; address: string },
): readonly Member[] {
  const { identity, placement } = parts;
  return identity.peers.map((peer, index): Member => {
    const number = index + 1;
    return number === placement.self
      ? { id: peer.id, number, address, zone: options.zone ?? defaults.zone, state: 'up' }
      : { id: peer.id, number, address: peer.address, zone: '', state: serving.stateOf(number) };
  });
}
