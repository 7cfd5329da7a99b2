import { beforeEach, describe, expect, it } from '@jest/globals';

import { FakeStore, runCli } from './fake-io.js';

const earlier = '{"key":"user:1","value":"Ada"}\n';
let store: FakeStore;
let files: Map<string, Buffer>;
const run = (line: string) => runCli(store, line.split(' '), { files });

beforeEach(async () => {
  store = new FakeStore();
  files = new Map([['f', Buffer.from(earlier)]]);
  await run('import f');
});

describe('a --prefix that ends in *', () => {
  const finiteCommands = ['export f', 'export', 'import f', 'import f --dry-run', 'scan', 'delete'];

  it.each([...finiteCommands, 'watch', 'usage', 'top'])(
    'makes kv %s fail with a hint if no key has it, and changes nothing',
    async (command) => {
      const stderr = expect.stringContaining('no key begins with "user:*": --prefix takes no wildcard');
      expect(await run(`${command} --prefix user:*`)).toMatchObject({ code: 2, stderr });
      expect([String(files.get('f')), [...store.entries.keys()]]).toEqual([earlier, ['user:1']]);
    },
  );

  it.each(finiteCommands)('is an ordinary prefix for kv %s if a key has it', async (command) => {
    await run('put user:*1 star');
    await run('export f');
    expect((await run(`${command} --prefix user:*`)).code).toBe(0);
  });

  it('may match nothing if it is given as base64', async () => {
    expect(await run(`scan --base64 --prefix ${btoa('user:*')}`)).toMatchObject({ code: 0, stdout: '' });
  });
});

describe('an argument that was not UTF-8', () => {
  it.each([
    'put caf\ufffd v',
    'put k caf\ufffd',
    'get caf\ufffd',
    'export caf\ufffd',
    'lock k -- rm caf\ufffd',
  ])('is refused in kv %s', async (line) => {
    expect(await run(line)).toMatchObject({ code: 2, stderr: expect.stringMatching(/not UTF-8.*--base64/) });
    expect([store.entries.size, files.size]).toEqual([1, 1]);
  });
});
