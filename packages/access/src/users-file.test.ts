import { describe, expect, it } from '@jest/globals';

import { usersFileBytesMax } from './limits.js';
import { createToken, digestOf, isUnchangedUser, userOfToken } from './tokens.adapter.js';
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

  it('holds a user for each of 4,000 tenants, with the rights that the guide advises', () => {
    const users = Array.from({ length: 4_000 }, (_, id) => {
      const prefixes = `['tenant:${id}:', 'cache:tenant:${id}:']`;
      return `  tenant-${id}:\n    hash: ${hash}\n    read: ${prefixes}\n    write: ${prefixes}\n`;
    });
    const text = `users:\n${users.join('')}`;
    expect(text.length).toBeLessThan(usersFileBytesMax);
    expect(parseUsers(file(text)).size).toBe(4_000);
  });

  it('stays JSON after a change, and has the same digest as YAML with the same users', () => {
    const json = withUser(file('{"users": {}}'), entry);
    const digest = (text: string) => digestOf(parseUsers(file(text)));
    expect(JSON.parse(json)).toEqual({ users: { 'a.b': { hash, read: entry.read } } });
    expect(digest(json)).toBe(digest(withUser(file(''), entry)));
    expect(digest(json)).not.toBe(digest(withUser(file(''), { ...entry, admin: [''] })));
  });

  it('keeps a user only while its token and its rights are the same', () => {
    const usersWith = (change: object) => parseUsers(file(withUser(file(''), { ...entry, ...change })));
    const user = userOfToken(usersWith({}), token)!;
    const otherHash = createToken('a.b', (count) => Buffer.alloc(count)).hash;
    expect(isUnchangedUser(user, usersWith({}))).toBe(true);
    for (const change of [
      { name: 'c' },
      { hash: otherHash },
      { read: [] },
      { write: ['x'] },
      { admin: ['x'] },
    ])
      expect(isUnchangedUser(user, usersWith(change))).toBe(false);
  });

  it('accepts only the exact token of a user', () => {
    const users = parseUsers(file(withUser(file(''), entry)));
    expect(userOfToken(users, token)?.name).toBe('a.b');
    for (const wrong of ['', 'a.b', 'a.b.', token.slice(0, -1), `${token}x`, `a.b.${hash}`, `c${token}`]) {
      expect(userOfToken(users, wrong)).toBeUndefined();
    }
  });

  const user = `users:\n  a:\n    hash: ${hash}\n`;
  it.each([
    ['', 'expected "users:"'],
    [`${user}  a: {}`, 'Map keys must be unique at line 4, column 3'],
    [`${user}  "a": {}`, 'unique at line 4'],
    [`${user}    read: []\n    read: [""]`, 'unique at line 5, column 5'],
    [`${user}users: {}`, 'unique at line 4, column 1'],
    ['{"users": {"a": {}, "a": {}}}', 'unique at line 1, column 21'],
    [`${user}    read: *later\n    write: &later []`, 'Unresolved alias at line 4'],
    [`${user}    reed: []`, 'got "reed"'],
    [`${user}    read:\n      - cart:`, 'prefixes in quotes'],
    [`${user}    read:\n      -`, 'prefixes in quotes'],
    [`${user}    read:\n      - !secret`, 'line 5'],
    [`${user}    read: [007]`, 'prefixes in quotes'],
    ['users:\n  a: { hash: hunter2 }', 'expected a hash'],
    ['users:\n  __proto__: {}', 'expected a name'],
  ])('is refused if its text is %j', (text, problem) => {
    expect(() => parseUsers(file(text))).toThrow(problem);
  });
});

describe('removing a user', () => {
  const namesIn = (text: string) => [...parseUsers(file(text)).keys()];

  it('keeps the prefixes that other users share with it by an anchor', () => {
    const user = (name: string, read: string) => `  ${name}:\n    hash: ${hash}\n    read: ${read}\n`;
    const text = `users:\n${user('a', '&shared ["x:"]')}${user('b', '*shared')}${user('c', '*shared')}`;
    const users = [...parseUsers(file(withoutUser(file(text), 'a'))).values()];
    expect(users).toMatchObject([
      { name: 'b', read: ['x:'] },
      { name: 'c', read: ['x:'] },
    ]);
  });

  it('can be the only user of a file that its comments keep above the limit', () => {
    const text = `# ${'x'.repeat(usersFileBytesMax)}\nusers:\n  a:\n    hash: ${hash}\n`;
    expect(parseUsers(file(withoutUser(file(text), 'a'))).size).toBe(0);
  });

  // The usual layout puts a space after each comma, so it is longer than these.
  const read = Array.from({ length: 300 }, (_, index) => `${index}`);
  const fields = (name: string, padding: string) => ({
    hash,
    read: name === 'big' ? [...read, padding] : [],
  });
  const names = ['first', 'big', 'last'];
  const layouts = {
    JSON: (padding: string) =>
      JSON.stringify({ users: Object.fromEntries(names.map((name) => [name, fields(name, padding)])) }),
    YAML: (padding: string) => {
      const user = (name: string) =>
        `  # ${name}\n  ${name}:\n    hash: ${hash}\n    read: ${JSON.stringify(fields(name, padding).read)}\n`;
      return `users:\n${names.map(user).join('')}`;
    },
  };

  describe.each(['JSON', 'YAML'] as const)('from a full file of compact %s', (format) => {
    const layout = layouts[format];
    const full = layout('x'.repeat(usersFileBytesMax - layout('').length));

    it.each(['first', 'last'])('keeps the file within the limit if the user is the %s one', (name) => {
      const text = withoutUser(file(full), name);
      expect(text.length).toBeLessThan(usersFileBytesMax);
      expect(namesIn(text)).toEqual(names.filter((other) => other !== name));
      if (format === 'JSON') expect(JSON.parse(text)).toHaveProperty('users.big');
    });
  });
});
