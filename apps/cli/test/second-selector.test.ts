import { expect, it } from '@jest/globals';

import { FakeStore, runCli } from './fake-io.js';

it.each([
  'delete --prefix a --prefix b --yes',
  'delete --prefix=a --yes --prefix=b',
  'delete --prefix a --prefix b --prefix a --yes',
  'scan --prefix= --prefix b',
  'watch --prefix a --prefix b',
  'watch --key a --key b',
  'export --prefix a --prefix b',
  'import file --prefix a --prefix b',
  'usage --prefix a --prefix b',
  'top --prefix a --prefix b',
  'storage dump directory --prefix a --prefix b',
])('"kv %s" is refused before it connects', async (line) => {
  const store = new FakeStore();
  expect(await runCli(store, line.split(' '))).toMatchObject({
    code: 2,
    stdout: '',
    stderr: expect.stringMatching(/--(prefix|key) was given twice with different values/),
  });
  expect(store.connected).toEqual([]);
});

it('the same prefix may be given twice, and of two other options the last one counts', async () => {
  const store = new FakeStore();
  for (const key of ['a1', 'a2', 'b1']) await runCli(store, ['put', key, 'value']);
  const line = 'scan --keys --prefix a --prefix=a --limit 1 --limit 5';
  expect(await runCli(store, line.split(' '))).toMatchObject({ code: 0, stdout: 'a1\na2\n' });
});
