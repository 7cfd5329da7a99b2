/** Serves `/metrics` for Prometheus. It needs no token, because it has only counts of this gateway, and names no key, channel or user. */
import { createMetricsServer } from '@kv/cli-core/metrics-server';
import { Counter, Gauge, Registry } from 'prom-client';

import type { ResolvedOptions } from '../options.js';
import type { Listener } from '../ports.js';
import type { Shared } from '../session/session.js';
import { listenOn } from './listener.js';

/** @throws KvError `unavailable` if it cannot listen on the address */
export async function openMetricsPort(
  { httpHost: host, httpPort: port = 0 }: ResolvedOptions,
  shared: Shared,
  listener: Listener,
): Promise<Pick<Listener, 'port' | 'close'>> {
  const server = createMetricsServer('the gateway', () =>
    metricsOf(shared, listener).catch((error: unknown) => {
      shared.ports.report(error);
      throw error;
    }),
  );
  return { port: await listenOn(server, { host, port }), close: () => server.close().closeAllConnections() };
}

async function metricsOf(
  { connectionsMax, figures, kept, quorum, statistics, stores }: Shared,
  listener: Listener,
): Promise<string> {
  const { store } = stores.own;
  if (store.needsCheck) await store.check();
  const registry = new Registry();
  const named = (name: string, help: string) => ({ name: `kv_redis_${name}`, help, registers: [registry] });
  const gauge = (name: string, help: string, value: number | undefined): void => {
    if (value !== undefined) new Gauge(named(name, help)).set(value);
  };
  const expiresAtMs = listener.certificateExpiresAtMs?.();
  const isUp = store.outage === undefined && quorum.loss === undefined;
  gauge('link_up', 'Is 1 while a node answers, and no outage has closed the port.', Number(isUp));
  gauge('connections', 'The open connections of Redis clients.', figures().connections);
  gauge('connections_limit', 'The value of --max-connections.', connectionsMax);
  gauge('waiting_commands', 'The commands that wait for the cluster.', statistics.waitingCommands);
  gauge(
    'certificate_expiry_time_seconds',
    'When the certificate expires.',
    expiresAtMs && expiresAtMs / 1_000,
  );
  gauge('collection_cache_bytes', 'The estimated memory of the decoded collections.', kept.bytes);
  gauge('collection_cache_limit_bytes', 'The value of --collection-cache-size.', kept.bytesMax);
  const misses = named('collection_cache_misses_total', 'The collections fetched again for lack of memory.');
  new Counter(misses).inc(kept.misses);
  new Counter(named('commands_total', 'The commands that the gateway has begun.')).inc(statistics.commands);
  const errors = new Counter({
    ...named('errors_total', 'The error replies, by their first word.'),
    labelNames: ['error'],
  });
  for (const [error, count] of statistics.errors) errors.inc({ error }, count);
  return registry.metrics();
}
