import { describe, expect, it } from '@jest/globals';

import { createToken, digestOf, userOfToken } from './tokens.adapter.js';
import { parseUsers, withoutUser, withUser } from './users-file.js';

const file = (text: string) => ({ name: 'users.yaml', text });
const { token, hash } = createToken('a.b', (count) => Buffer.alloc(count, count));
const entry = { name: 'a.b', hash, read: ['007', 'cart:', 'é\n#'], write: [], admin: [] };

describe('the users file', () => {
  it('keeps prefixes as text and comments in place, and holds no token', () => {
    const text = withUser(file('# ask Ada\nusers: {}\n'), entry);
    expect(parseUsers(file(text)).get('a.b')).toMatchObject(entry);
    expect(text).toContain('# ask Ada');
    expect(text).not.toContain(token.slice(4));
    expect(parseUsers(file(withoutUser(file(text), 'a.b'))).size).toBe(0);
  });

  it('stays JSON if it was, with the digest of the same users in YAML', () => {
    const json = withUser(file('{"users": {}}'), entry);
    const digest = (text: string) => digestOf(parseUsers(file(text)));
    expect(JSON.parse(json)).toEqual({ users: { 'a.b': { hash, read: entry.read } } });
    expect(digest(json)).toBe(digest(withUser(file(''), entry)));
    expect(digest(json)).not.toBe(digest(withUser(file(''), { ...entry, admin: [''] })));
  });

  it('knows a user by the whole token only', () => {
    const users = parseUsers(file(withUser(file(''), entry)));
    expect(userOfToken(users, token)?.name).toBe('a.b');
    for (const wrong of ['', 'a.b', 'a.b.', token.slice(0, -1), `${token}x`, `a.b.${hash}`, `c${token}`]) {
      expect(userOfToken(users, wrong)).toBeUndefined();
    }
  });

  const user = `users:\n  a:\n    hash: ${hash}\n`;
  it.each([
    ['', 'expected "users:"'],
    [`${user}  a: {}`, 'unique at line 4'],
    [`${user}    reed: []`, 'got "reed"'],
    [`${user}    read:\n      - cart:`, 'prefixes in quotes'],
    [`${user}    read:\n      -`, 'prefixes in quotes'],
    [`${user}    read:\n      - !secret`, 'line 5'],
    [`${user}    read: [007]`, 'prefixes in quotes'],
    ['users:\n  a: { hash: hunter2 }', 'expected a hash'],
    ['users:\n  __proto__: {}', 'expected a name'],
  ])('refuses %j', (text, problem) => {
    expect(() => parseUsers(file(text))).toThrow(problem);
  });
});
