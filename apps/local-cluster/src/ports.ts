import { randomInt } from 'node:crypto';
import { createServer } from 'node:net';

import { KvError } from '@kv/errors';

/**
 * Free ports are picked below the ephemeral range, which begins at 32,768 on Linux. Within it, an outgoing
 * connection could take a node's port while the node restarts, or a connection attempt could reach itself.
 * They lie above 10,080, the highest port that browsers and `fetch` refuse.
 */
const lowest = 10_081;
const highest = 32_000;
const attemptsMax = 200;

/** Finds `count` consecutive free ports on 127.0.0.1 at random, and returns the first. */
export async function findFreePorts(count: number): Promise<number> {
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const first = randomInt(lowest, highest - count);
    if (await areFree(first, count)) return first;
  }
  throw new KvError('unavailable', `found no ${count} free ports in a row between ${lowest} and ${highest}`);
}

/**
 * Returns the first of the nodes' HTTP ports. Only a cluster on the default ports gets the default HTTP
 * ports. Any rule that derived them from the base port could take the ports of another cluster on this
 * machine.
 * @param wanted The port that was asked for, or 0 to pick free ones.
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

/** @throws KvError `unavailable`, naming the first port that cannot be listened on. */
export async function requireFreePorts(first: number, count: number, flag = '--base-port'): Promise<void> {
  for (const port of portsFrom(first, count)) {
    const reason = await reasonNotToListen(port);
    if (reason !== undefined) throw new KvError('unavailable', `port ${port} ${adviceFor({ reason, flag })}`);
  }
}

export function adviceFor(
  { reason, flag }: Record<'reason' | 'flag', string>,
  platform = process.platform,
): string {
  const choose = `choose others with ${flag}`;
  if (reason === 'EADDRINUSE') return `is in use by another process: stop what uses it, or ${choose}`;
  if (reason === 'EACCES' && platform === 'win32') {
    return `is reserved by Windows: ${choose} that "netsh interface ipv4 show excludedportrange protocol=tcp" does not list`;
  }
  return `cannot be listened on (${reason}): ${choose}`;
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
