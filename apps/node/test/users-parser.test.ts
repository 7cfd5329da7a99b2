import { execFileSync } from 'node:child_process';

import { afterAll, describe, expect, it } from '@jest/globals';
import { BlockingUsersParser, createToken, ThreadedUsersParser, withUser } from '@kv/access';
import {
  createManualClock,
  createManualTimers,
  createMemoryFileSystem,
  createRecordingLogger,
} from '@kv/testing';

import { Teardown } from '../src/common/teardown.js';
import { systemRandom } from '../src/index.js';
import { openSecurity } from '../src/security/security.js';
import { as, writeUsers } from './secured-node.js';

describe('the parser in a worker thread', () => {
  const parser = new ThreadedUsersParser();
  afterAll(() => parser.close());
  const { hash } = createToken('a', (count) => Buffer.alloc(count));
  const entry = { name: 'a', hash, read: ['é:'], write: [], admin: [] };
  const file = { name: 'users.yaml', text: withUser({ name: '', text: '' }, entry) };

  it('returns the same users and digest as the blocking parser', async () => {
    const { byName, digest } = await parser.parse(file);
    expect([...byName]).toEqual([['a', entry]]);
    expect(digest).toBe(new BlockingUsersParser().parse(file).digest);
  });

  it('refuses a duplicate name, does not parse that file again, and accepts the corrected file', async () => {
    const wrong = { ...file, text: `${file.text}  a: {}` };
    const error: unknown = await parser.parse(wrong).catch((cause: unknown) => cause);
    expect(error).toMatchObject({
      code: 'invalid-argument',
      message: 'users.yaml: Map keys must be unique at line 5, column 3',
    });
    await expect(parser.parse(wrong)).rejects.toBe(error);
    expect((await parser.parse(file)).byName.size).toBe(1);
  });

  const preload = "import { isMainThread } from 'node:worker_threads'; if (!isMainThread) process.exit(1);";
  it.each([
    ['a preload that ends other threads', `--import=data:text/javascript,${encodeURIComponent(preload)}`],
    ['a permission model without threads', '--permission --allow-fs-read=*'],
  ])('works if NODE_OPTIONS has %s', (_, options) => {
    const program = `
      import { ThreadedUsersParser } from '@kv/access';
      const parser = new ThreadedUsersParser();
      console.log(...(await parser.parse(${JSON.stringify(file)})).byName.keys());
      await parser.close();`;
    const output = execFileSync(process.execPath, ['--input-type=module', '--no-warnings', '-e', program], {
      cwd: new URL('..', import.meta.url),
      env: { NODE_OPTIONS: options },
    });
    expect(String(output)).toBe('a\n');
  });
});

it("a node admits calls while it parses changed users, and then ends a removed user's calls and keeps the others' identity", async () => {
  const fileSystem = createMemoryFileSystem();
  await fileSystem.makeDirectory('/etc');
  writeUsers(fileSystem, { stays: { admin: [''] }, goes: { admin: [''] } });
  const clock = createManualClock({ nowMs: 0 });
  const timers = createManualTimers(clock);
  let beforeParsing = (): Promise<void> => Promise.resolve();
  const createUsersParser = () => ({
    parse: (file: { name: string; text: string }) =>
      beforeParsing().then(() => new BlockingUsersParser().parse(file)),
  });
  const ports = {
    fileSystem,
    clock,
    timers,
    random: systemRandom(),
    logger: createRecordingLogger(),
    createUsersParser,
  };
  const teardown = new Teardown();
  const { gate } = await openSecurity({ dataDirectory: '', usersFile: '/etc/users' }, ports, teardown);
  const enter = (name: string, end?: (error: Error) => void) =>
    gate.enter(
      { remote: { address: '', isEncrypted: false }, authorization: as(name)['authorization'] },
      'get',
      end,
    );
  const ended = new Promise((resolve) => enter('goes', resolve));

  const parsing = new Promise<() => void>((begun) => (beforeParsing = () => new Promise(begun)));
  writeUsers(fileSystem, { stays: { admin: [''] } });
  timers.advance(1_000);
  const finishParsing = await parsing;
  const { principal } = enter('stays');
  const identity = principal.identity();
  expect(identity).toMatchObject({ name: 'stays' });
  finishParsing();
  expect(await ended).toMatchObject({ code: 'unauthenticated' });
  expect(principal.identity()).toBe(identity);
  await teardown.run();
});
