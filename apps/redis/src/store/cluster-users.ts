/** Finds out whether the cluster has users. That it accepts a client does not tell, because a cluster in transition accepts all. */
import { KvError } from '@kv/client';

import type { Client } from '../ports.js';

/** Refuses a gateway's clients, or its start, because anybody could use it. */
export class OpenCluster extends KvError {
  constructor() {
    super(
      'permission-denied',
      'the gateway listens beyond loopback and its cluster has no users, so everybody who reaches the port could read and delete all keys. ' +
        'Give the nodes --users FILE or the gateway --listen-tls-ca FILE, or allow that with --open-access (KV_OPEN_ACCESS=true)',
    );
  }
}

/**
 * Takes the word of the first endpoint that answers, or else of the first member.
 *
 * @throws KvError
 */
export async function hasUsers(
  client: Client,
  endpoints: readonly string[],
  timeoutMs: number,
): Promise<boolean> {
  const askAny = (addresses: readonly string[]) =>
    Promise.any(addresses.map((address) => client.vitals(address, { timeoutMs }))).catch(() => undefined);
  const askMembers = async () => {
    const { members } = await client.describe({ timeoutMs });
    return askAny(members.map(({ address }) => address));
  };
  const vitals = (await askAny(endpoints)) ?? (await askMembers());
  if (vitals === undefined)
    throw new KvError('unavailable', 'no node has reported whether the cluster has users', {
      outcome: 'not-applied',
    });
  return Boolean(vitals.security?.usersDigest);
}
