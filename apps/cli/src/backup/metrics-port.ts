import { once } from 'node:events';

import { createMetricsServer } from '@kv/cli-core/metrics-server';

import type { Follower } from './follower.js';

/** Serves the follower's metrics to Prometheus, and returns a function that stops that. It needs no token, because it shows no data. */
export async function serveMetrics(
  { host, port }: { readonly host: string; readonly port: number },
  follower: Pick<Follower, 'restorableMs' | 'wholeMs' | 'mayPause'>,
): Promise<() => void> {
  const server = createMetricsServer('kv backup', () => {
    const gauges = [
      gauge(
        'kv_backup_restorable_time_seconds',
        'The newest time that can be restored, or 0 if there is none.',
        follower.restorableMs / 1_000,
      ),
      gauge(
        'kv_backup_whole_time_seconds',
        'The time of the newest changes with whole transactions, or 0 if there are none.',
        follower.wholeMs / 1_000,
      ),
      gauge('kv_backup_may_pause', 'Is 0 with --no-pause, and otherwise 1.', Number(follower.mayPause)),
    ];
    return Promise.resolve(gauges.join(''));
  });
  await once(server.listen(port, host), 'listening');
  return () => server.close().closeAllConnections();
}

function gauge(name: string, help: string, value: number): string {
  return `# HELP ${name} ${help}\n# TYPE ${name} gauge\n${name} ${value}\n`;
}
