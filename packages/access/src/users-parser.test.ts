import { expect, it } from '@jest/globals';

import { parseUsers, type Users } from './users-file.js';
import { BlockingUsersParser } from './users-parser.js';

const hash = `hmac-sha256:${'s'.repeat(22)}:${'h'.repeat(43)}`;
const file = (text: string) => ({ name: 'users.yaml', text });
const user = (name: string, read = '["x:"]') => `  ${name}:\n    hash: ${hash}\n    read: ${read}\n`;
const jsonUser = (name: string, more = '') => `"${name}": {"hash": "${hash}"${more}}`;

function outcomeOf(parse: () => Users): unknown {
  try {
    return Object.fromEntries(parse());
  } catch (error) {
    return (error as Error).message;
  }
}

it.each([
  ['comments', `# ours\n---\nusers:\n\n   # first\n${user('a')}# second\n  # too\n${user('"b"')}`],
  ['a deeper indentation', `users:\n${user('a')}${user('007')}`.replaceAll('  ', '    ')],
  ['an uneven indentation', `users:\n${user('a')} b: {}\n`],
  ['an alias', `users:\n${user('a', '&shared ["y:"]')}${user('b', '*shared')}`],
  ['a prefix over several lines', `users:\n${user('a', '["x\n  b: y"]')}`],
  ['a Unicode line separator in a comment', `users:\n${user('a')}# \u2028  b: { hash: ${hash} }\n`],
  ['a duplicate entry', `users:\n${user('a')}${user('b')}${user('a')}`],
  ['a duplicate name', `users:\n${user('a')}${user("'a'", '[""]')}`],
  ['an error in a later entry', `users:\n${user('a')}${user('b', '[')}`],
  ['an entry after the end of the document', `users:\n${user('a')}...\n${user('b')}`],
  ['no users', 'users: {}\n'],
  ['nothing under "users:"', 'users:\n  '],
  ['JSON', `{"users": {${jsonUser('a', ', "read": ["\\"\\u00e9"]')}, ${jsonUser('7')}}}`],
  ['a duplicate name in JSON', `{"users": {${jsonUser('a')}, ${jsonUser('\\u0061')}}}`],
  ['a duplicate field in JSON', `{"users": {${jsonUser('a', ', "read": [], "read": [""]')}}}`],
  ['a wrong field in JSON', `{"users": {${jsonUser('a', ', "__proto__": []')}}}`],
  ['YAML in braces', `{ users: { a: { hash: "${hash}" } } }`],
])('a node reads a file with %s as the kv command does', (_, text) => {
  const parser = new BlockingUsersParser();
  parser.parse(file(`users:\n${user('a')}${user('b')}`));
  expect(outcomeOf(() => parser.parse(file(text)).byName)).toEqual(outcomeOf(() => parseUsers(file(text))));
});

it.each(['users:', 'users: ', 'users: # ours'])(
  'under "%s", a node parses only the changed entries',
  (head) => {
    const parser = new BlockingUsersParser();
    const before = parser.parse(file(`${head}\n${user('a')}${user('b')}${user('c')}`)).byName;
    const after = parser.parse(file(`${head}\n${user('a')}${user('c', '["y:"]')}`)).byName;
    expect([...after.keys()]).toEqual(['a', 'c']);
    expect(after.get('a')).toBe(before.get('a'));
    expect(after.get('c')?.read).toEqual(['y:']);
  },
);
