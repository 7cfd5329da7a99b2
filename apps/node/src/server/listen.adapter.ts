import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { type AddressInfo, isIP, type Server } from 'node:net';
import { networkInterfaces } from 'node:os';

import { isWildcard } from '@kv/access';
import { type Endpoint, formatEndpoint } from '@kv/streams';

import { StartFailure } from '../errors.js';
import { acceptBacklog } from '../limits.js';
import type { Logger } from '../ports.js';

/**
 * Listens on every address of the host. A name may stand for several, as localhost does for 127.0.0.1 and ::1. Clients that
 * use an address on which this node does not listen would reach whichever process does. So an address that is in use ends
 * the start, while one that this machine does not have is only logged.
 *
 * @param create makes a server for each address
 * @throws StartFailure `address`
 */
export async function listenOnEveryAddress<S extends Server>(
  create: () => S,
  { host, port: wanted }: Endpoint,
  {
    logger,
    flagPrefix = '--',
    resolve = lookupAll,
  }: { readonly logger: Logger; readonly flagPrefix?: string; readonly resolve?: typeof lookupAll },
): Promise<{ readonly servers: readonly S[]; readonly port: number }> {
  const servers: S[] = [];
  let port = wanted;
  let failure: unknown;
  try {
    for (const address of isIP(host) === 0 ? new Set(await resolve(host)) : [host]) {
      const server = create();
      try {
        await once(server.listen({ host: address, port, backlog: acceptBacklog }), 'listening');
        // This happens when the process has no file descriptor left for a connection. The open connections go on.
        server.on('error', (error) => logger.warn({ err: error }, 'a connection could not be accepted'));
        servers.push(server);
        port = (server.address() as AddressInfo).port;
      } catch (error) {
        failure = error;
        if ((error as NodeJS.ErrnoException).code === 'EADDRINUSE') throw error;
        logger.warn(
          { host, address, err: error },
          'the host has an address on which this node cannot listen',
        );
      }
    }
    if (servers.length > 0) return { servers, port };
  } catch (error) {
    failure = error;
  }
  for (const server of servers) server.close();
  const reason = reasonOf(failure as NodeJS.ErrnoException, {
    host: `${flagPrefix}host`,
    port: `${flagPrefix}port`,
  });
  const message = `cannot listen on ${formatEndpoint({ host, port: wanted })}: ${reason}`;
  throw new StartFailure('address', message, { cause: failure });
}

function reasonOf({ code, message }: NodeJS.ErrnoException, flags: Record<'host' | 'port', string>): string {
  if (code === 'EADDRINUSE') return `the port is in use by another process, choose another ${flags.port}`;
  if (code === 'EACCES' && process.platform === 'win32') {
    return `Windows has reserved the port, choose a ${flags.port} that "netsh interface ipv4 show excludedportrange protocol=tcp" does not list`;
  }
  if (code === 'EACCES') return `this user may not use the port, choose a ${flags.port} above 1023`;
  if (code === 'EADDRNOTAVAIL')
    return `the ${flags.host} is no address of this machine; behind NAT or a proxy, use ${flags.host} 0.0.0.0, or :: for IPv6`;
  return `${message}; check ${flags.host} and ${flags.port}`;
}

async function lookupAll(host: string): Promise<readonly string[]> {
  const found = await lookup(host, { all: true });
  return found.map(({ address }) => address);
}

/** Returns the host at which others can reach a server that listens on `host`. For a wildcard it picks an address of this machine. */
export function reachableHost(host: string, interfaces = networkInterfaces()): string {
  if (!isWildcard(host)) return host;
  const all = Object.values(interfaces).flatMap((addresses = []) => addresses);
  const outside = all.filter(({ internal, address }) => !internal && !address.startsWith('fe80:'));
  const best = outside.find(({ family }) => family === 'IPv4') ?? outside[0];
  return best?.address ?? '127.0.0.1';
}
