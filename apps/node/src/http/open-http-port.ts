import { formatEndpoint, parseEndpoint } from '@kv/streams';

import type { Teardown } from '../common/teardown.js';
import { StartFailure } from '../errors.js';
import type { Figures } from '../monitoring/metric-table.js';
import { formatMetrics } from '../monitoring/metrics.js';
import { Survey } from '../monitoring/survey.js';
import { connectionLimitsOf, defaults, type NodeOptions } from '../options.js';
import type { NodePorts } from '../ports.js';
import { exposureRefusal } from '../security/check-options.js';
import { connectionBudgetOf } from '../server/connection-budget.js';
import type { Served, ServiceSources } from '../server/parts.js';
import type { CallContext, Listener } from '../transport.js';
import { createRouter } from './router.js';
import { createRoutes } from './routes.js';
import { UserReads } from './user-reads.js';

interface HttpSources extends ServiceSources, Served {
  readonly listener: Listener;
  readonly teardown: Teardown;
}

/**
 * @returns the number of the port on which it listens
 * @throws StartFailure
 */
export async function openHttpPort(
  options: NodeOptions,
  ports: NodePorts,
  sources: HttpSources,
): Promise<number> {
  const { httpPort = 0, httpHost: host = defaults.httpHost } = options;
  const { http, clock, timers, logger } = ports;
  if (http === undefined) throw new StartFailure('usage', 'httpPort: the ports of this node have no HTTP');
  const { parts, security, members, cluster, meter, teardown } = sources;
  const survey = new Survey({ ...ports, self: parts.epochs.current.placement.self, members, cluster });
  teardown.defer(() => survey.close());
  // Jobs are due by the cluster's time, which may lead the wall clock.
  const clusterClock = {
    monotonicMs: () => clock.monotonicMs(),
    nowMs: () => clock.nowMs() + parts.clockFence.leadMs(),
  };
  const reads = new UserReads({ ...ports, clock: clusterClock, services: sources.services });
  teardown.defer(() => reads.close());
  const monitor = http.monitorProcess();
  teardown.defer(() => monitor.stop());
  const metrics = (context: CallContext): Promise<string> =>
    formatMetrics(
      async () => ({ ...(await figuresOf(sources, context)), process: monitor.figures() }),
      meter.all(),
      timers,
    );
  const routes = createRoutes({
    ...sources,
    survey,
    reads,
    clock,
    logger,
    metrics,
    files: await http.files(),
  });
  const ownNames = [host, parseEndpoint(sources.address())?.host ?? host].map((name) => name.toLowerCase());
  const exposure = exposureRefusal('--http-host', host, options);
  const consoleRefusal = exposure && `the console is off: ${exposure}`;
  if (consoleRefusal !== undefined) logger.warn({}, consoleRefusal);
  const needsCertificate = options.tlsClientAuth === true;
  const server = await http.listen(
    { host, port: httpPort },
    {
      // Members do not call here, and a browser that is asked for a certificate shows a dialog.
      tls: security.tls && { ...security.tls, asksForCertificate: needsCertificate },
      limits: {
        ...connectionLimitsOf(options),
        connectionsMax: connectionBudgetOf(options, ports.openFilesMax).http,
      },
      answer: createRouter(routes, {
        gate: security.gate,
        needsCertificate,
        ownNames,
        consoleRefusal,
        logger,
      }),
    },
  );
  teardown.defer(() => server.close());
  const url = `${security.tls === undefined ? 'http' : 'https'}://${formatEndpoint({ host, port: server.port })}/`;
  logger.info({ url }, 'console and metrics');
  return server.port;
}

async function figuresOf(
  { parts, cluster, members, shedder, listener, security, users }: HttpSources,
  context: CallContext,
): Promise<Omit<Figures, 'process'>> {
  return {
    status: await cluster.status({}, context),
    vitals: await cluster.vitals({}, context),
    engine: parts.engine.stats(),
    syncs: parts.syncs,
    coordinator: parts.coordinator.counters(),
    antiEntropy: parts.epochs.counters.antiEntropy,
    rebuild: parts.epochs.counters.rebuild,
    members: members(),
    peerStates: parts.peerStates,
    view: parts.views.view,
    inFlight: shedder.load(),
    connections: listener.connections,
    frameSockets: listener.frameSockets?.(),
    refusedCalls: security.gate.refusedCalls,
    users: users.all(),
    watches: parts.watches.size,
    pauses: parts.epochs.pause.totals,
    images: parts.images,
  };
}
