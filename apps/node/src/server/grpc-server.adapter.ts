import type { AddressInfo } from 'node:net';

import { isLoopback } from '@kv/access';
import { type Endpoint, ServerConnections } from '@kv/streams';
import { HealthState } from 'nice-grpc-server-health';

import {
  clientKeepAliveMs,
  clientKeepAliveTimeoutMs,
  concurrentStreamsMax,
  operationsPerTurnMax,
  linkWindowBytes,
  resetsPerConnectionMax,
} from '../limits.js';
import type { Logger, Timers } from '../ports.js';
import type { Guards, Listener, NodeServices } from '../transport.js';
import { listenOnEveryAddress, reachableHost } from './listen.adapter.js';
import { serviceNames } from './reflection.js';
import { servedMethods } from './served-methods.js';
import { failureOf } from './told-error.js';

const callLimits = {
  callsMax: concurrentStreamsMax,
  resetsMax: resetsPerConnectionMax,
  costPerTurnMax: operationsPerTurnMax,
  windowBytes: linkWindowBytes,
  keepAliveMs: clientKeepAliveMs,
  keepAliveTimeoutMs: clientKeepAliveTimeoutMs,
};

export async function listenGrpc(
  endpoint: Endpoint,
  {
    security,
    limits,
  }: { readonly security: Guards['security'] | undefined; readonly limits: Guards['limits'] },
  ports: { readonly services: NodeServices; readonly logger: Logger; readonly timers: Timers },
): Promise<Listener> {
  const { services, logger } = ports;
  const healthState = HealthState();
  const setServing = (serving: boolean): void => {
    for (const name of ['', ...serviceNames]) healthState.setStatus(serving ? 'healthy' : 'unhealthy', name);
  };
  setServing(false);
  const methods = servedMethods(services, { healthState, logger, gate: security?.gate });
  const connections = new ServerConnections(
    {
      methods,
      tls: security?.tls,
      limits: { ...callLimits, ...limits },
      failureOf: (error, path) => failureOf(error, { path, logger }),
    },
    ports,
  );
  const { servers, port } = await listenOnEveryAddress(() => connections.createServer(), endpoint, ports);
  const close: Listener['close'] = async ({ drainMs }) => {
    for (const server of servers) server.close();
    await connections.close(drainMs);
  };
  return {
    port,
    host: reachableHost(endpoint.host),
    isOnLoopbackOnly: servers.every((server) => isLoopback((server.address() as AddressInfo).address)),
    connections: connections.table,
    frameSockets: () => connections.frameSockets,
    setServing,
    close,
  };
}
