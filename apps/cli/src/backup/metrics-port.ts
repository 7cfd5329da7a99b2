import { once } from 'node:events';
import { createServer } from 'node:http';

const metric = 'kv_backup_restorable_time_seconds';
const scrapersMax = 64;

/** Serves the follower's one metric to Prometheus, and returns a function that stops that. It needs no token, because it shows only a time. */
export async function serveMetrics(
  { host, port }: { readonly host: string; readonly port: number },
  follower: { readonly restorableMs: number },
): Promise<() => void> {
  const server = createServer({ requestTimeout: 10_000, headersTimeout: 10_000 }, ({ url }, response) => {
    const lines = [
      `# HELP ${metric} The newest time that can be restored, or 0 if there is none.`,
      `# TYPE ${metric} gauge`,
      `${metric} ${follower.restorableMs / 1_000}`,
    ];
    if (url?.split('?')[0] !== '/metrics') response.writeHead(404).end('kv backup serves only /metrics\n');
    else response.setHeader('content-type', 'text/plain; version=0.0.4').end(`${lines.join('\n')}\n`);
  });
  server.maxConnections = scrapersMax;
  await once(server.listen(port, host), 'listening');
  return () => server.close().closeAllConnections();
}
