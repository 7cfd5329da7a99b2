import { beforeEach, describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';

import { collector, FakeStore, momentText, runCli } from './fake-io.js';

const backup = ['a', 'b', 'c'].map((key) => `{"key":"${key}","value":"v"}\n`).join('');
const marked = backup.replace('"}', '","exportStart":true}').replace(/}\n$/, ',"exportEnd":3}\n');
const ended = new KvError('unavailable', 'the image has ended');
const warning = 'this export is not a snapshot: the image has ended';
const tooSoon = { after: 0, error: new KvError('overloaded', 'too soon', { retryAfterMs: 3_000 }) };
let store: FakeStore;
let files: Map<string, Buffer>;
const run = (...flags: string[]) => runCli(store, ['export', 'f', ...flags], { files });

beforeEach(async () => {
  [store, files] = [new FakeStore(), new Map<string, Buffer>()];
  await runCli(store, ['import'], { stdin: backup });
});

describe.each([0, 1, 3])('an export that loses its moment after %d keys', (after) => {
  beforeEach(() => void store.exportFailures.push({ after, error: ended }));

  it('holds each key once, and says why it has no moment', async () => {
    const { code, stdout, stderr } = await run('--json', '--no-consistent');
    expect([code, JSON.parse(stdout), stderr]).toEqual([
      0,
      { exported: 3, warning },
      `warning: ${warning}\n`,
    ]);
    expect(String(files.get('f'))).toBe(marked);
  });

  it.each([[[]], [['--consistent']]])(
    'fails with the flags %j, names the way out, and leaves no file',
    async (flags) => {
      const stderr = expect.stringContaining('cannot take a snapshot: the image has ended; --no-consistent');
      expect(await run(...flags)).toMatchObject({ code: 3, stdout: '', stderr });
      expect(files.size).toBe(0);
    },
  );
});

it('waits for the pause of another export unless --no-consistent is given, but not for ever', async () => {
  const { nowMs } = store;
  store.exportFailures.push(tooSoon, tooSoon, tooSoon);
  expect((await run('--no-consistent')).stderr).toContain('not a snapshot: too soon');
  expect(await run()).toMatchObject({ code: 0, stderr: `moment ${momentText}\n` });
  expect(store.nowMs - nowMs).toBe(6_000);
  store.exportFailures.push(...Array.from({ length: 13 }, () => tooSoon));
  expect(await run()).toMatchObject({ code: 3 });
});

it('--no-consistent scans for a user who may read only some keys, but fails if rights are taken away midway', async () => {
  const error = new KvError('permission-denied', 'no right');
  store.exportFailures.push({ after: 0, error }, { after: 1, error });
  expect([(await run('--no-consistent')).code, (await run('--no-consistent')).code]).toEqual([0, 3]);
});

it('does not advise --no-consistent for a wrong token, which a scan would need too', async () => {
  store.exportFailures.push({ after: 0, error: new KvError('unauthenticated', 'the token is wrong') });
  expect(await run()).toMatchObject({ code: 3, stderr: 'kv: unauthenticated: the token is wrong\n' });
});

it('keeps the moment and the warning out of standard error if that is the target', async () => {
  for (const stdout of ['exported 3\n', `warning: ${warning}\nexported 3\n`]) {
    const { stream: stderr, bytes } = collector();
    const io = {
      stderr,
      isSameFile: (target: unknown, stream: unknown) => target === 'f' && stream === stderr,
    };
    expect(await runCli(store, ['export', 'f', '--no-consistent'], { io })).toMatchObject({
      code: 0,
      stdout,
    });
    expect(String(bytes())).toBe(marked);
    store.exportFailures.push({ after: 0, error: ended });
  }
});
