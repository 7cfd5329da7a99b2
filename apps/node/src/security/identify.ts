/** Who calls, from what the call and its connection show. What they may do is decided by `refusalOf` of @kv/access. */
import { Grants, type Identity, isSameSecret, memberUnit, userOfToken, type Users } from '@kv/access';
import type { RemoteEnd } from '@kv/streams';

export const clusterSecretHeader = 'kv-cluster-secret';

export interface Proof {
  readonly remote: RemoteEnd;
  /** The header of that name. */
  readonly authorization: string | undefined;
  readonly clusterSecret?: string | undefined;
}

export interface Policy {
  readonly needsTls: boolean;
  readonly needsCertificate: boolean;
  readonly users: { readonly current: { readonly byName: Users } } | undefined;
  readonly clusterSecrets: { readonly current: readonly string[] } | undefined;
}

export const trusted: Identity = { kind: 'trusted' };
const member: Identity = { kind: 'member' };
/** Where there are no users, a client may do everything but a member's calls. */
const anonymous: Identity = { kind: 'user', name: 'anonymous', grants: new Grants({ admin: [''] }) };

export function identify(proof: Proof, policy: Policy): Identity {
  const { isEncrypted, certificate, certificateProblem } = proof.remote;
  if (policy.needsTls && !isEncrypted) return stranger('this node needs TLS');
  if (!asksForProof(policy)) return trusted;
  const distrust =
    certificateProblem === undefined
      ? ''
      : `; the caller's certificate is not trusted: ${certificateProblem}`;
  if (policy.needsCertificate && certificate === undefined)
    return stranger(`this node needs a client certificate${distrust}`);
  const claimed = bySecret(proof, policy);
  if (claimed !== undefined) return claimed;
  // An authority that issues clients' certificates may let its applicants choose their OU.
  if (certificate?.isForServers === true && certificate.units.includes(memberUnit)) return member;
  if (policy.users === undefined) return anonymous;
  const unused = proof.clusterSecret === undefined ? '' : ', and has no cluster secret';
  return stranger(`this node needs a token${unused}${distrust}`);
}

/** A secret that is shown counts already, so that a wrong one is noticed before the transition ends. */
export function identifyInTransition(proof: Proof, policy: Policy): Identity {
  return bySecret(proof, policy) ?? trusted;
}

/** Undefined: the caller is none of the users of `--users`. */
export function userNameOf(who: Identity): string | undefined {
  return who.kind === 'user' && who !== anonymous ? who.name : undefined;
}

export function asksForProof({ needsCertificate, users, clusterSecrets }: Policy): boolean {
  return needsCertificate || users !== undefined || clusterSecrets !== undefined;
}

/** Undefined: the caller shows none that this node asks for. */
function bySecret(
  { authorization, clusterSecret }: Proof,
  { users, clusterSecrets }: Policy,
): Identity | undefined {
  if (clusterSecret !== undefined && clusterSecrets !== undefined) {
    const isKnown = clusterSecrets.current.some((secret) => isSameSecret(secret, clusterSecret));
    return isKnown ? member : stranger('the cluster secret is wrong');
  }
  if (authorization === undefined || users === undefined) return undefined;
  return (
    userOfToken(users.current.byName, tokenIn(authorization)) ??
    stranger('the token is wrong, or its user was removed')
  );
}

/** A browser sends the token as a password. The name before it adds nothing, since a token names its user. */
function tokenIn(authorization: string): string {
  const [, scheme = '', value = ''] = /^(bearer|basic) +(\S+)$/i.exec(authorization) ?? [];
  if (scheme.toLowerCase() !== 'basic') return value;
  const pair = Buffer.from(value, 'base64').toString();
  return pair.slice(pair.indexOf(':') + 1).trim();
}

function stranger(reason: string): Identity {
  return { kind: 'stranger', reason };
}
