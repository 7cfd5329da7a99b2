import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

import { runCommand } from './run-command.js';
import { isWindows } from './windows.js';

(isWindows ? describe : describe.skip)('a batch file under kv lock (needs Windows)', () => {
  let directory: string;
  let stop: AbortController;
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'kv-lock-'));
    stop = new AbortController();
    await writeFile(join(directory, 'job.cmd'), `@"${process.execPath}" "%~dp0script.cjs" %*\r\n`);
  });
  afterEach(() => rm(directory, { recursive: true, maxRetries: 5 }));

  const writeScript = (source: string) => writeFile(join(directory, 'script.cjs'), source);
  const run = (...words: string[]) =>
    runCommand(words, { env: { ...process.env, PATH: directory }, stop: stop.signal });

  it('is found without its extension, gets its words as text, and gives its exit code', async () => {
    await writeScript(
      `require('fs').writeFileSync(__dirname + '/words', JSON.stringify(process.argv.slice(2))); process.exit(42);`,
    );
    const words = ['two words', 'a&b', 'a|b', '*', "it's", '', '{"a":1}', 'a"&b', '"', 'c&d'];
    expect(await run('job', ...words)).toBe(42);
    expect(JSON.parse(await readFile(join(directory, 'words'), 'utf8'))).toEqual(words);
  });

  it('fails as in a shell if it does not exist', async () => {
    await expect(run('missing')).rejects.toMatchObject({ exitCode: 127 });
  });

  it('refuses a line break, which a program takes', async () => {
    await expect(run('job', 'a\nb')).rejects.toMatchObject({ exitCode: 126 });
    expect(await run(process.execPath, '-e', '0', 'a\nb')).toBe(0);
  });

  it('ends with its descendants when the lock is lost', async () => {
    const server = createServer().listen(0, '127.0.0.1').unref();
    await once(server, 'listening');
    await writeScript(`require('net').connect(${(server.address() as AddressInfo).port}, '127.0.0.1');`);
    const running = run('job');
    const [socket] = (await once(server, 'connection')) as [Socket];
    socket.on('error', () => undefined).resume();
    stop.abort();
    expect(await running).not.toBe(0);
    // The server closes only when the script's connection has ended.
    await once(server.close(), 'close');
  });
});
