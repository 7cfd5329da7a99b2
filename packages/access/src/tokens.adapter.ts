/**
 * A token is `NAME.SECRET`, and its secret is 256 random bits that nobody chooses. So a fast salted hash is enough: there is nothing to
 * guess, and a slow one such as scrypt would let strangers spend a node's processor.
 */
import { createHash, createHmac, timingSafeEqual } from 'node:crypto';

import type { User, Users } from './users-file.js';

/** @param randomBytes a source that is fit for secrets */
export function createToken(
  name: string,
  randomBytes: (count: number) => Buffer,
): { readonly token: string; readonly hash: string } {
  const token = `${name}.${randomBytes(32).toString('base64url')}`;
  return { token, hash: hashOf(token, randomBytes(16).toString('base64url')) };
}

/** Does the same work whether the name is known or not. */
export function userOfToken(users: Users, token: string): User | undefined {
  const user = users.get(token.slice(0, token.lastIndexOf('.')));
  const hash = user?.hash ?? hashOfNobody;
  const [, salt = ''] = hash.split(':');
  return isSameSecret(hashOf(token, salt), hash) ? user : undefined;
}

/** In constant time; hashing first gives both the same length. */
export function isSameSecret(one: string, other: string): boolean {
  return timingSafeEqual(sha256(one), sha256(other));
}

/** Equal for files that name the same users, tokens and rights, whatever their layout. */
export function digestOf(users: Users): string {
  const lines = [...users.values()].map(({ name, hash, read, write, admin }) =>
    JSON.stringify([name, hash, read.toSorted(), write.toSorted(), admin.toSorted()]),
  );
  return sha256(lines.sort().join('\n')).toString('hex', 0, 6);
}

const hashOfNobody = `hmac-sha256:${'-'.repeat(22)}:${'-'.repeat(43)}`;

function hashOf(token: string, salt: string): string {
  return `hmac-sha256:${salt}:${createHmac('sha256', salt).update(token).digest('base64url')}`;
}

function sha256(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}
