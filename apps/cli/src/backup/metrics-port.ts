import { once } from 'node:events';

import { createMetricsServer } from '@kv/cli-core/metrics-server';

const metric = 'kv_backup_restorable_time_seconds';

/** Serves the follower's one metric to Prometheus, and returns a function that stops that. It needs no token, because it shows only a time. */
export async function serveMetrics(
  { host, port }: { readonly host: string; readonly port: number },
  follower: { readonly restorableMs: number },
): Promise<() => void> {
  const server = createMetricsServer('kv backup', () => {
    const lines = [
      `# HELP ${metric} The newest time that can be restored, or 0 if there is none.`,
      `# TYPE ${metric} gauge`,
      `${metric} ${follower.restorableMs / 1_000}`,
    ];
    return Promise.resolve(`${lines.join('\n')}\n`);
  });
  await once(server.listen(port, host), 'listening');
  return () => server.close().closeAllConnections();
}
