import { createServer, type Server } from 'node:http';

const scrapersMax = 64;
/** A scraper that sends no request within this time loses its connection. */
const requestTimeoutMs = 10_000;

/**
 * Creates a server that answers `/metrics` for Prometheus, without asking for a token. The caller makes it listen.
 *
 * @param name what the answer to any other path calls the process
 * @param metrics returns the metrics in Prometheus's text format. If it rejects, the answer has status 500.
 */
export function createMetricsServer(name: string, metrics: () => Promise<string>): Server {
  const timeouts = { requestTimeout: requestTimeoutMs, headersTimeout: requestTimeoutMs };
  const server = createServer(timeouts, ({ url }, response) => {
    if (url?.split('?')[0] !== '/metrics') {
      response.writeHead(404).end(`${name} serves only /metrics\n`);
      return;
    }
    metrics().then(
      (text) => response.setHeader('content-type', 'text/plain; version=0.0.4; charset=utf-8').end(text),
      () => response.writeHead(500).end(),
    );
  });
  server.maxConnections = scrapersMax;
  return server;
}
