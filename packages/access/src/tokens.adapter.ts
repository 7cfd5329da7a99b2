/**
 * A token is `NAME.SECRET`, and its secret is 256 random bits that nobody chooses. So a fast salted hash is
 * enough: there is nothing to guess, and a slow one such as scrypt would let unauthenticated clients use up a
 * node's CPU time.
 */
import { createHash, createHmac, timingSafeEqual } from 'node:crypto';

import type { Identity } from './decide.js';
import { Grants } from './grants.js';
import type { UserEntry, Users } from './users-file.js';

export interface User extends UserEntry {
  readonly kind: 'user';
  readonly grants: Grants;
}

/** @param randomBytes a cryptographically secure source */
export function createToken(
  name: string,
  randomBytes: (count: number) => Buffer,
): { readonly token: string; readonly hash: string } {
  const token = `${name}.${randomBytes(32).toString('base64url')}`;
  return { token, hash: hashOf(token, randomBytes(16).toString('base64url')) };
}

/** Finds the token's user. It does the same work for an unknown name, so timing reveals no names. */
export function userOfToken(users: Users, token: string): User | undefined {
  const entry = users.get(token.slice(0, token.lastIndexOf('.')));
  const hash = entry?.hash ?? hashOfNobody;
  const [, salt = ''] = hash.split(':');
  return isSameSecret(hashOf(token, salt), hash) && entry !== undefined ? userOf(entry) : undefined;
}

/**
 * Returns true if the caller is a user whose token and rights are the same in `users`. That costs less than
 * to hash its token again.
 */
export function isUnchangedUser(who: Identity | User, users: Users): boolean {
  if (!('hash' in who)) return false;
  const entry = users.get(who.name);
  if (entry === undefined) return false;
  if (!usersByEntry.has(entry) && lineOf(entry) === lineOf(who)) usersByEntry.set(entry, who);
  return usersByEntry.get(entry) === who;
}

/** Compares in constant time. Hashing first gives both strings the same length. */
export function isSameSecret(one: string, other: string): boolean {
  return timingSafeEqual(sha256(one), sha256(other));
}

/** The digest is the same for files with the same users, tokens and rights, whatever their layout. */
export function digestOf(users: Users): string {
  const lines = [...users.values()].map(lineOf);
  return sha256(lines.sort().join('\n')).toString('hex', 0, 6);
}

function lineOf({ name, hash, read, write, admin }: UserEntry): string {
  return JSON.stringify([name, hash, read.toSorted(), write.toSorted(), admin.toSorted()]);
}

const usersByEntry = new WeakMap<UserEntry, User>();

/**
 * Prepares a user's grants at its first call, because doing that for thousands of users at once would hold up
 * requests.
 */
function userOf(entry: UserEntry): User {
  const user = usersByEntry.get(entry) ?? { kind: 'user', ...entry, grants: new Grants(entry) };
  usersByEntry.set(entry, user);
  return user;
}

const hashOfNobody = `hmac-sha256:${'-'.repeat(22)}:${'-'.repeat(43)}`;

function hashOf(token: string, salt: string): string {
  return `hmac-sha256:${salt}:${createHmac('sha256', salt).update(token).digest('base64url')}`;
}

function sha256(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}
