import type { CommandContext } from '../command.js';

/**
 * Returns whether the cluster has no users and demands no client certificate. Nodes do not report the latter, so a client
 * without credentials asks them.
 */
export async function isOpen({ io, tls, global, signal }: CommandContext): Promise<boolean> {
  const trust = typeof tls === 'object' ? { caFile: tls.caFile, serverName: tls.serverName } : tls;
  const { endpoints, timeoutMs } = global;
  const client = io.connect(endpoints, {
    keyEncoding: 'binary',
    valueEncoding: 'binary',
    timeoutMs,
    tls: trust,
  });
  try {
    const { security } = await Promise.any(endpoints.map((endpoint) => client.vitals(endpoint, { signal })));
    return security?.usersDigest === '';
  } catch {
    return false;
  } finally {
    await client.close();
  }
}
