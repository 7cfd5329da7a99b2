/** The image's health check, for whichever command the container runs. It exits with 0 if that command is well. The base image has no curl. */
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { connect } from 'node:net';
import { basename } from 'node:path';
import { parseArgs } from 'node:util';

try {
  console.log(await check());
  process.exit(0);
} catch (error) {
  console.log(error.message);
  process.exit(1);
}

/** Process 1 may be a shell or the supervisor of `docker run --init`, so this looks at all processes of the container. */
async function check() {
  const commands = readdirSync('/proc').filter(Number).map(commandOf);
  const running = (name) => commands.find((command) => command.name === name);
  if (running('kv-node')) return checkNode();
  const gateway = running('kv-redis');
  if (gateway && gateway.args[0] !== 'import') return checkGateway(gateway.args);
  return (gateway ?? running('kv') ?? running('kv-backup'))
    ? 'the command is running, and has no port'
    : checkNode();
}

function commandOf(pid) {
  try {
    // The first word is the interpreter.
    const [, script = '', ...args] = readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0');
    return { name: basename(script), args };
  } catch {
    return {}; // The process has just ended.
  }
}

async function checkNode() {
  const port = process.env.KV_HTTP_PORT;
  const ask = async (protocol) => {
    // The certificate need not name 127.0.0.1. The request stays in the container, and carries no secret.
    const request = protocol.get({ host: '127.0.0.1', port, path: '/readyz', rejectUnauthorized: false });
    return (await once(request, 'response'))[0].statusCode;
  };
  // TLS can be turned on by a file, which this process does not read. So it tries both protocols.
  const status = await ask(http)
    .catch(() => ask(https))
    .catch((error) => Promise.reject(new Error(`no answer on KV_HTTP_PORT ${port}: ${error.message}`)));
  if (status !== 200) throw new Error(`/readyz answered ${status}`);
  return '/readyz answered 200';
}

/** The gateway may demand a certificate or a token, so this only connects. A restart would not help it while the cluster is down. */
async function checkGateway(args) {
  if (args.includes('--close-in-outage')) return 'the gateway is running, and may close its port';
  const options = {
    host: { type: 'string', default: process.env.KV_REDIS_HOST || '127.0.0.1' },
    port: { type: 'string', default: '6379' },
  };
  const { host, port } = parseArgs({ args, options, strict: false }).values;
  await once(connect({ host, port }), 'connect');
  return `the gateway listens on port ${port}`;
}
