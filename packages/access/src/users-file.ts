/**
 * The users file, YAML or JSON:
 *
 *     users:
 *       shop:
 *         hash: "hmac-sha256:SALT:HASH"
 *         read: ["cart:", "price:"]
 *         write: ["cart:"]
 */
import { KvError } from '@kv/errors';
import type { Document, Node, Pair, Scalar, YAMLMap } from 'yaml';

import { type Right, rights } from './grants.js';
import { usersFileBytesMax } from './limits.js';
import { moveAnchorsOutOf, parseYaml } from './yaml.adapter.js';

export interface UserEntry extends Readonly<Record<Right, readonly string[]>> {
  readonly name: string;
  readonly hash: string;
}

/** Maps each user's name to its entry. This is plain data, so that one thread can send it to another. */
export type Users = ReadonlyMap<string, UserEntry>;

export interface UsersFile {
  /** The file's name, for error messages. */
  readonly name: string;
  readonly text: string;
}

/**
 * @throws KvError `invalid-argument`, also for an empty file, which is more likely half written than meant to
 * lock everybody out
 */
export function parseUsers(file: UsersFile): Users {
  try {
    return usersOf(documentOf(file).toJS({ mapAsMap: true }));
  } catch (cause) {
    throw new KvError('invalid-argument', `${file.name}: ${(cause as Error).message}`, { cause });
  }
}

/** Checks the content of a users file, in which every object is a Map. */
export function usersOf(content: unknown): Users {
  const users: unknown = content instanceof Map && content.size === 1 ? content.get('users') : undefined;
  if (!(users instanceof Map))
    throw new Error('expected "users:" and the users under it, as `kv users add` writes it');
  return new Map([...(users as Map<string, unknown>)].map(([name, fields]) => [name, userOf(name, fields)]));
}

/**
 * Returns the file's text with this user added or replaced. Comments are kept.
 *
 * @throws KvError `invalid-argument`
 */
export function withUser(file: UsersFile, user: UserEntry): string {
  const document = documentOf(file);
  const granted = rights.filter((right) => user[right].length > 0);
  const lists = granted.map((right) => [right, document.createNode(user[right], { flow: true })] as const);
  document.setIn(
    ['users', user.name],
    document.createNode({ hash: user.hash, ...Object.fromEntries(lists) }),
  );
  (document.get('users') as YAMLMap).flow = false;
  return checkedText(document, file);
}

/** Returns the file's text without this user, who must be in it. */
export function withoutUser(file: UsersFile, name: string): string {
  const document = documentOf(file);
  const users = document.get('users') as YAMLMap<Scalar, Node>;
  const entry = users.items.find(({ key }) => key.value === name)!;
  const hasMovedAnchors = moveAnchorsOutOf(entry.value!, document);
  users.delete(name);
  const text = checkedText(document, file);
  if (Buffer.byteLength(text) <= usersFileBytesMax || hasMovedAnchors || users.items.length === 0)
    return text;
  // The usual layout can be longer than the file's own. Nodes would then refuse the file, and the user would
  // keep its access.
  const shorter = cutOut(entry, file.text);
  parseUsers({ name: file.name, text: shorter });
  return shorter;
}

/** Removes an entry and its comma from the text, and leaves the rest as it is. */
function cutOut({ key, value }: Pair<Scalar, Node>, text: string): string {
  const before = text.slice(0, key.range![0]);
  const after = text.slice(value!.range![2]).replace(/^\s*,?\s*/, '');
  const isLast = after === '' || after.startsWith('}');
  return (isLast ? before.replace(/,\s*$| +$/, '') : before) + after;
}

function documentOf({ text }: UsersFile): Document {
  return parseYaml(text, { stringKeys: true });
}

function checkedText(document: Document, { name, text: before }: UsersFile): string {
  // Quote the prefixes, so that a truncated file is an error instead of granting a shorter prefix.
  const text = before.trimStart().startsWith('{')
    ? `${JSON.stringify(document, undefined, 2)}\n`
    : document.toString({ defaultStringType: 'QUOTE_DOUBLE', defaultKeyType: 'PLAIN', lineWidth: 0 });
  parseUsers({ name, text });
  return text;
}

function userOf(name: string, given: unknown): UserEntry {
  const wrong = (problem: string): Error => new Error(`user ${JSON.stringify(name)}: expected ${problem}`);
  if (!/^[A-Za-z0-9][\w.@-]{0,63}$/.test(name)) throw wrong('a name of 1 to 64 letters, digits and . _ @ -');
  const fields = given instanceof Map ? (given as Map<string, unknown>) : new Map<string, unknown>();
  const other = [...fields.keys()].find((field) => !['hash', ...rights].includes(field));
  if (other !== undefined) throw wrong(`hash, read, write or admin, got ${JSON.stringify(other)}`);
  const hash = fields.get('hash');
  if (typeof hash !== 'string' || !/^hmac-sha256:[\w-]{22}:[\w-]{43}$/.test(hash)) {
    throw wrong('a hash as `kv users add` writes it');
  }
  const prefixes = (right: Right): readonly string[] => {
    const list = fields.get(right) ?? [];
    if (Array.isArray(list) && list.every((prefix) => typeof prefix === 'string')) return list;
    throw wrong(`a list of prefixes in quotes, such as ${right}: ["cart:"]`);
  };
  return { name, hash, read: prefixes('read'), write: prefixes('write'), admin: prefixes('admin') };
}
