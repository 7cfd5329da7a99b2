import { describe, expect, it } from '@jest/globals';

import { FakeStore, runCli, terminal } from './fake-io.js';

const hostile = 'a\u001b[2J\u009b\r\u202eb';
const raw = /[^\P{Cc}\n\t]|\p{Bidi_Control}/u;

async function filled(): Promise<FakeStore> {
  const store = new FakeStore();
  await runCli(store, ['put', hostile, hostile]);
  return store;
}

describe('text from keys, files and arguments', () => {
  it.each([
    [['scan']],
    [['scan', '--json']],
    [['get', '--json', hostile]],
    [['export']],
    [['put', '--previous', hostile, 'v']],
    [['import', hostile]],
    [['import']],
    [['scan', '--limit', hostile]],
    [[hostile]],
  ])('is escaped by kv %j', async (argv) => {
    const stdin = `{"key":"k","value":"v"}\n${JSON.stringify({ key: 'k', valueBase64: hostile })}\n${hostile}\n`;
    const { stdout, stderr } = await runCli(await filled(), argv, { stdin });
    expect(stdout + stderr).not.toBe('');
    expect(stdout + stderr).not.toMatch(raw);
  });

  it('cannot forge a second message', async () => {
    const { stderr } = await runCli(new FakeStore(), ['import', 'a\nkv: done']);
    expect(stderr.trimEnd().split('\n')).toHaveLength(1);
  });

  it('reaches programs unchanged, and a terminal escaped', async () => {
    const store = await filled();
    expect((await runCli(store, ['get', hostile])).stdout).toBe(`${hostile}\n`);
    expect(JSON.parse((await runCli(store, ['export'])).stdout)).toMatchObject({
      key: hostile,
      value: hostile,
    });
    const { stream, text } = terminal();
    await runCli(store, ['get', hostile], { io: { stdout: stream } });
    expect(text()).toBe('a\\u001b[2J\\u009b\\r\\u202eb\n');
  });
});
