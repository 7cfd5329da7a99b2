import type { CommandContext } from '../command.js';
import type { CliClient } from '../io.js';

/**
 * Returns whether the cluster has no users and demands no client certificate. Nodes do not report the latter, so a client
 * without credentials asks them. It asks only a cluster without users, because nodes log each call that they refuse.
 */
export async function isOpen(context: CommandContext): Promise<boolean> {
  if (!(await reportsNoUsers(context.client, context))) return false;
  const { io, tls, global } = context;
  const trust = typeof tls === 'object' ? { caFile: tls.caFile, serverName: tls.serverName } : tls;
  const client = io.connect(global.endpoints, {
    keyEncoding: 'binary',
    valueEncoding: 'binary',
    timeoutMs: global.timeoutMs,
    tls: trust,
  });
  return reportsNoUsers(client, context).finally(() => client.close());
}

function reportsNoUsers(client: CliClient, { global, signal }: CommandContext): Promise<boolean> {
  return Promise.any(global.endpoints.map((endpoint) => client.vitals(endpoint, { signal }))).then(
    ({ security }) => security?.usersDigest === '',
    () => false,
  );
}
