/**
 * A cluster member, put together from its parts. Everything that makes it behave differently from run to run comes in
 * through its ports, so that the same code serves in production, in tests and in simulation.
 *
 *     KV service ──▶ coordinator ──▶ local replica ──▶ engine
 *                         └────────▶ remote replicas ──▶ transport
 *     Replica service (for coordinators elsewhere) ──▶ local replica
 */
import { memberNumbered } from '@kv/membership';
import type { ChangeRequest, ChangeResponse } from '@kv/proto';
import type { AntiEntropyCounters, Coordinator, RebuildCounters } from '@kv/replication';
import { formatEndpoint, parseEndpoint } from '@kv/streams';

import { type Member, membersOf } from './cluster/members.js';
import type { NodeComposition } from './composition.js';
import { StartFailure } from './errors.js';
import { drainMs } from './limits.js';
import { type NodeParts, openNodeParts } from './node-parts.js';
import { connectionLimitsOf, defaults, type NodeOptions, timingOf } from './options.js';
import type { NodePorts } from './ports.js';
import { warnIfOpen } from './security/check-options.js';
import { openSecurity, type Security } from './security/security.js';
import { createServices } from './services.js';
import { Serving } from './serving.js';
import { Teardown } from './teardown.js';
import type { NodeTransport } from './transport.js';
import type { Dismissal } from './views/view-file.js';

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
  /** As `Change` of the Cluster service. */
  change(request: ChangeRequest): Promise<ChangeResponse>;
  /** Resolves if it has stopped by itself: above all when it was removed. */
  dismissed(): Promise<Dismissal>;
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
    if (
      options.join !== undefined ||
      options.peers?.some(({ id }) => id !== (options.id ?? defaults.id)) === true
    )
      security.checkFitsCluster();
    const parts = await openNodeParts(options, guarded, { composition, teardown });
    security.keepFitting(() => {
      const { view, self } = parts.views;
      return view.members.length > 1 ? (options.advertise ?? memberNumbered(view, self)?.address) : undefined;
    });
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
  const { identity, views, epochs, changer, fence, coordinator } = parts;
  const listed = memberNumbered(views.view, views.self)?.address ?? '';
  const { host, port } = listenEndpoint(options, listed);
  const serving = new Serving(timingOf(options), { ...ports, ...parts });
  let address = options.advertise ?? (listed === '' ? formatEndpoint({ host, port }) : listed);
  const members = (): readonly Member[] =>
    membersOf(views.view, {
      self: views.self,
      address,
      heartbeats: changer.heartbeats(),
      stateOf: (member) => serving.stateOf(member),
    });

  const sources = {
    parts,
    security,
    members,
    address: () => address,
    isServing: () => serving.isServing() && fence.verdict() === 'ok',
  };
  const served = createServices(options, ports, sources);
  const listener = await ports.transport.listen({ host, port }, served.services);
  let stopDrainMs = 0;
  teardown.defer(() => listener.close({ drainMs: stopDrainMs }));
  if (listed === '' && options.advertise === undefined)
    address = formatEndpoint({ host: listener.host ?? host, port: listener.port });
  ports.logger.info(
    { id: identity.id, address, port: listener.port, clusterId: identity.clusterId, member: views.self },
    'listening',
  );
  // Loaded only if it is wanted: prom-client would delay the start of every node.
  const http = options.httpPort === undefined ? undefined : await import('./http/open-http-port.js');
  const httpPort = await http?.openHttpPort(options, ports, { ...sources, ...served, listener, teardown });
  startWork(parts, serving);
  serving.start((isServing) => listener.setServing(isServing));
  // Before the listener drains, because these calls would never end by themselves.
  teardown.defer(parts.endWatches);
  teardown.defer(() => serving.stop());
  const stop: Node['stop'] = (told = {}) => {
    stopDrainMs = told.drainMs ?? drainMs;
    return teardown.run();
  };
  const dismissed = changer.dismissed.then(async (dismissal) => {
    ports.logger.warn({ reason: dismissal.reason }, dismissal.message);
    await stop().catch((error: unknown) => ports.logger.error({ err: error }, 'stopping failed'));
    return dismissal;
  });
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
      rebuild: { ...epochs.counters.rebuild },
      antiEntropy: { ...epochs.counters.antiEntropy },
    }),
    change: (request) => served.changes.change(request),
    dismissed: () => dismissed,
    serving: () => serving.reached(),
    stop,
  };
}

function startWork({ membership, epochs, peers, changer }: NodeParts, serving: Serving): void {
  epochs.start();
  membership.start({
    onAdmitted: () => {
      epochs.current.background.onAdmitted();
      serving.admitted();
    },
    onLoss: () => {
      peers.heartbeats.clear();
      epochs.current.background.onLoss();
    },
    onShown: (member) => serving.reachedBy(member),
  });
  changer.start();
}

/** A node listens where its peers look for it, unless it was told otherwise. */
function listenEndpoint(options: NodeOptions, listed: string) {
  return {
    host: options.host ?? defaults.host,
    port:
      (options.port === 0 ? undefined : options.port) ??
      parseEndpoint(listed)?.port ??
      options.port ??
      defaults.port,
  };
}
