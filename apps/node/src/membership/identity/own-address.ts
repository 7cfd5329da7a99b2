import { parseEndpoint } from '@kv/streams';

import type { Peer } from '../../configuration/peer-list.js';
import { refuseWildcard } from '../../configuration/wildcard.js';
import { StartFailure } from '../../errors.js';
import type { NodeOptions } from '../../options.js';

/**
 * Checks that this node is where the list of peers says. A node elsewhere is either a second one with the same id, or out of
 * reach. The host to listen on is not checked, because it may be a wildcard or an address behind NAT.
 */
export function checkOwnAddress({ advertise, port }: NodeOptions, { id, address: listed }: Peer): void {
  if (listed === advertise) return;
  if (advertise !== undefined) refuseWildcard('--advertise', advertise);
  if (listed === '') return;
  const expected = `the address that the list of peers has for ${id}, ${listed}`;
  if (advertise !== undefined) {
    throw new StartFailure('usage', `--advertise: expected ${expected}, got ${advertise}`);
  }
  if (port === undefined || port === parseEndpoint(listed)?.port) return;
  throw new StartFailure(
    'usage',
    `--port: expected the port of ${expected}, got ${port} (with --advertise ${listed} this node may listen elsewhere, and with another --advertise it moves)`,
  );
}
