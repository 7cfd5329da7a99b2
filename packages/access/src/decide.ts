/** The one place that decides whether somebody may do something, by gRPC or by HTTP. */
import { type OperationFacts, type OperationName, operationNames, operations } from '@kv/proto';

import type { Grants, Right } from './grants.js';

export type Identity =
  /** The node does not require authentication, or it is in transition to requiring it. */
  | { readonly kind: 'trusted' }
  | { readonly kind: 'member' }
  | { readonly kind: 'user'; readonly name: string; readonly grants: Grants }
  | { readonly kind: 'stranger'; readonly reason: string };

/** The organizational unit (OU) in the subject of a member's certificate. */
export const memberUnit = 'kv-member';

const operationRights = Object.fromEntries(
  operationNames.map((name) => [name, operations[name].right]),
) as Record<OperationName, OperationFacts['right']>;
const listings: readonly string[] = [
  ...operationNames.filter((name) => operations[name].kind === 'listing'),
  'usage',
  'top',
];

/** What each action needs: nothing, any proven identity, that of a member, a right on the key, or both `read` and `write`. */
export const actions = {
  health: 'nothing',
  describe: 'identity',
  status: 'identity',
  check: 'identity',
  vitals: 'identity',
  reflection: 'identity',
  metrics: 'identity',
  console: 'identity',
  session: 'identity',
  link: 'membership',
  usage: 'read',
  top: 'read',
  explain: 'admin',
  change: 'admin',
  ...operationRights,
} as const satisfies Record<string, Right | OperationFacts['right'] | 'nothing' | 'identity' | 'membership'>;

export type Action = keyof typeof actions;

export interface Refusal {
  readonly code: 'unauthenticated' | 'permission-denied';
  /** The message never names a key, because keys may be secret and messages reach logs. */
  readonly message: string;
}

/**
 * Returns why the action is refused, or undefined if it is allowed.
 *
 * @param key undefined if the request has not been read yet; then the right on any key is enough
 */
export function refusalOf(who: Identity, action: Action, key?: Uint8Array): Refusal | undefined {
  // A member holds the data anyway.
  if (who.kind === 'trusted' || who.kind === 'member') return undefined;
  const need = actions[action];
  if (need === 'nothing') return undefined;
  if (who.kind === 'stranger') return { code: 'unauthenticated', message: who.reason };
  if (need === 'identity' || need === 'by-key') return undefined;
  if (need === 'membership') {
    const message = `only members make this call: it needs the cluster secret, or a certificate with OU=${memberUnit}`;
    return { code: 'permission-denied', message };
  }
  if (need === 'read-write') return refusalOf(who, 'put', key) ?? refusalOf(who, 'get', key);
  if (key === undefined ? who.grants.prefixes(need).length > 0 : who.grants.covers(need, key))
    return undefined;
  if (action === 'export')
    return { code: 'permission-denied', message: `user ${who.name} may not read all keys` };
  const keys = key === undefined ? 'any key' : listings.includes(action) ? 'these keys' : 'this key';
  return { code: 'permission-denied', message: `user ${who.name} has no ${need} permission on ${keys}` };
}
