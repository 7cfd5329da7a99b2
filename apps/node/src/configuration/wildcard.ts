import { isWildcard } from '@kv/access';
import { parseEndpoint } from '@kv/streams';

import { StartFailure } from '../errors.js';

/** @throws StartFailure `usage` for a wildcard address, at which other machines would reach themselves */
export function refuseWildcard(flag: string, address: string): void {
  const endpoint = parseEndpoint(address);
  if (endpoint === undefined || !isWildcard(endpoint.host)) return;
  throw new StartFailure(
    'usage',
    `${flag}: expected an address at which other machines reach this node, got ${address}, which stands for all addresses of a machine; only --host accepts such a wildcard`,
  );
}
