import { type Action, type Identity, refusalOf } from '@kv/access';
import { KvError } from '@kv/errors';

import { trusted } from './identify.js';

/** On whose behalf a call runs. */
export interface Principal {
  /** As of now: a user who is removed loses the sessions that are open, too. */
  identity(): Identity;
  /** Shared by all calls of one connection. Undefined: there is none. */
  readonly client?: ClientLoad;
}

/** The requests in flight of one connection, as the load shedder counts them. */
export interface ClientLoad {
  requestsUnderWay: number;
  bytesUnderWay: number;
}

/** Of a transport within the process. A node that is to be secured does not start on one. */
export const localPrincipal: Principal = { identity: () => trusted };

/** @throws KvError `unauthenticated` or `permission-denied`, not applied */
export function authorize(who: Identity, action: Action, key?: Uint8Array): void {
  const refusal = refusalOf(who, action, key);
  if (refusal !== undefined) throw new KvError(refusal.code, refusal.message, { outcome: 'not-applied' });
}
