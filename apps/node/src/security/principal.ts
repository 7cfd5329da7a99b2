import { type Action, type Identity, refusalOf } from '@kv/access';
import { KvError } from '@kv/errors';

import { trusted } from './identify.js';

/** The caller on whose behalf a call runs. */
export interface Principal {
  /** Returns the current identity, so that a user who is removed also loses the sessions that are open. */
  identity(): Identity;
  /** The load that all calls of one connection share. It is undefined for a call without a connection. */
  readonly client?: ClientLoad;
  /** The caller's IP address. It is undefined for a call without a connection. */
  readonly address?: string;
  /** If this is true, the metrics and `kv top` count only the calls that fail before their caller gives them up. */
  readonly isUnmetered?: boolean;
}

/** The requests in flight of one connection, as the load shedder counts them. */
export interface ClientLoad {
  requestsUnderWay: number;
  bytesUnderWay: number;
  /** The mean size of the last values that it has read, and whose size this node could not tell from a copy of its own. */
  unforeseenBytes?: number;
}

/** The principal of a transport within the process. A node with security options does not start on such a transport. */
export const localPrincipal: Principal = { identity: () => trusted };

/** @throws KvError `unauthenticated` or `permission-denied`, not applied */
export function authorize(who: Identity, action: Action, key?: Uint8Array): void {
  const refusal = refusalOf(who, action, key);
  if (refusal !== undefined) throw new KvError(refusal.code, refusal.message, { outcome: 'not-applied' });
}
