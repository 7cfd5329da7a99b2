import { randomInt } from 'node:crypto';
import { createServer } from 'node:net';

import { KvError } from '@kv/errors';

/**
 * Below the range from which systems take the ports of outgoing connections (32,768 on Linux): there, another
 * connection could sit on a node's port just while the node restarts, or a connection attempt meet itself.
 */
const lowest = 10_000;
const highest = 32_000;
const attemptsMax = 200;

/** So many consecutive ports of 127.0.0.1 that nobody listens on, picked at random; the first of them. */
export async function findFreePorts(count: number): Promise<number> {
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const first = randomInt(lowest, highest - count);
    if (await areFree(first, count)) return first;
  }
  throw new KvError('unavailable', `found no ${count} free ports in a row between ${lowest} and ${highest}`);
}

/**
 * The first of the nodes' HTTP ports. Only the cluster on the usual ports gets the usual ones: any rule that derived them from its
 * other ports would take those of some cluster that is started beside it.
 *
 * @param wanted 0 = whatever ports are free
 */
export async function chooseHttpPort(
  wanted: number,
  { basePort, nodes }: { readonly basePort: number; readonly nodes: number },
): Promise<number> {
  const overlaps = (first: number): boolean => Math.abs(first - basePort) < nodes;
  if (wanted !== 0) {
    if (overlaps(wanted))
      throw new KvError('invalid-argument', `--http-port must be at least ${nodes} away from --base-port`);
    await requireFreePorts(wanted, nodes, '--http-port');
    return wanted;
  }
  if (basePort === usual.basePort && (await areFree(usual.httpPort, nodes))) return usual.httpPort;
  for (;;) {
    const first = await findFreePorts(nodes);
    if (!overlaps(first)) return first;
  }
}

const usual = { basePort: 50_051, httpPort: 8_051 };

async function areFree(first: number, count: number): Promise<boolean> {
  const taken = await Promise.all(portsFrom(first, count).map(reasonNotToListen));
  return taken.every((reason) => reason === undefined);
}

/** @throws KvError unavailable naming the first port that cannot be listened on */
export async function requireFreePorts(first: number, count: number, flag = '--base-port'): Promise<void> {
  for (const port of portsFrom(first, count)) {
    const reason = await reasonNotToListen(port);
    if (reason === undefined) continue;
    const why =
      reason === 'EADDRINUSE' ? 'is in use by another process' : `cannot be listened on (${reason})`;
    throw new KvError('unavailable', `port ${port} ${why}: stop what uses it, or choose others with ${flag}`);
  }
}

export function portsFrom(first: number, count: number): readonly number[] {
  return Array.from({ length: count }, (_, index) => first + index);
}

function reasonNotToListen(port: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message));
    server.listen({ host: '127.0.0.1', port }, () => server.close(() => resolve(undefined)));
  });
}
