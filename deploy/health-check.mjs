/** The image's health check: exits with 0 if the node in this container is ready. The base image has no curl. */
import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';

const port = process.env.KV_HTTP_PORT;

try {
  // TLS can be turned on by a flag or a file, which this process does not see. So it tries both protocols.
  const status = await readiness(http).catch(() => readiness(https));
  console.log(`/readyz answered ${status}`);
  process.exit(status === 200 ? 0 : 1);
} catch (error) {
  console.log(`no answer on KV_HTTP_PORT ${port}: ${error.message}`);
  process.exit(1);
}

async function readiness(protocol) {
  // The certificate need not name 127.0.0.1. The request stays in the container, and carries no secret.
  const request = protocol.get({ host: '127.0.0.1', port, path: '/readyz', rejectUnauthorized: false });
  const [response] = await once(request, 'response');
  return response.statusCode;
}
