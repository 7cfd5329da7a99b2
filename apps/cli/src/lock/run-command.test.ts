import { existsSync, readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

import { runCommand } from './run-command.js';

const itOnLinux = process.platform === 'linux' ? it : it.skip;
const onUnix = process.platform === 'win32' ? describe.skip : describe;

onUnix('the command of kv lock (needs a Unix shell, and /proc to find descendants)', () => {
  let directory: string;
  let stop: AbortController;
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'kv-lock-'));
    stop = new AbortController();
  });
  afterEach(() => rm(directory, { recursive: true }));

  const run = (...words: string[]) =>
    runCommand(words, { env: { ...process.env, DIR: directory }, stop: stop.signal });
  const written = (name: string): string =>
    existsSync(join(directory, name)) ? readFileSync(join(directory, name), 'utf8') : '';
  const ready = async (): Promise<void> => {
    while (written('ready') === '') await delay(5);
  };
  const isAlive = (): boolean => {
    const status = `/proc/${written('ready').trim()}/status`;
    return existsSync(status) && !readFileSync(status, 'utf8').includes('zombie');
  };
  const idle = 'echo $$ > "$DIR/ready"; for i in $(seq 200); do sleep 0.05 & wait; done';

  it('gets its words as they are, and gives its exit code or the signal that ended it', async () => {
    expect(await run('test', '$DIR; *', '=', '$DIR; *')).toBe(0);
    expect(await run('sh', '-c', 'exit 42')).toBe(42);
    expect(await run('sh', '-c', 'kill -9 $$')).toBe(137);
  });

  it('fails as in a shell if it does not exist or is not executable', async () => {
    await expect(run(join(directory, 'missing'))).rejects.toMatchObject({ exitCode: 127 });
    await expect(run(directory)).rejects.toMatchObject({ exitCode: 126 });
  });

  it('gets the signals that kv gets', async () => {
    const running = run('sh', '-c', `trap "exit 7" USR2; ${idle}`);
    await ready();
    process.emit('SIGUSR2', 'SIGUSR2');
    expect(await running).toBe(7);
  });

  itOnLinux('has not ended by SIGTERM until the processes that it started have', async () => {
    const running = run(
      'sh',
      '-c',
      'sh -c "$0"; true',
      `trap 'sleep 0.1; echo yes > "$DIR/clean"; exit' TERM; ${idle}`,
    );
    await ready();
    process.emit('SIGTERM', 'SIGTERM');
    expect(await running).toBe(143);
    expect(written('clean')).toBe('yes\n');
  });

  itOnLinux('leaves no process at work when the lock is lost, also none that ignores SIGTERM', async () => {
    const running = run('sh', '-c', 'sh -c "$0"; true', `trap "" TERM; ${idle}; echo yes > "$DIR/finished"`);
    await ready();
    stop.abort();
    await running;
    expect([isAlive(), written('finished')]).toEqual([false, '']);
  });

  const orphan = (start: string): string =>
    `(${start} sleep 100 >/dev/null 2>&1 & echo $! > "$DIR/pid"); mv "$DIR/pid" "$DIR/ready"`;

  itOnLinux.each([
    ['in a session of its own', 'setsid', 'SIGTERM'],
    ['without its environment', 'env -i', 'SIGUSR2'],
    ['without its descriptors', '19>&-', 'lost'],
  ] as const)('ends a process whose parent has returned, %s', async (_, start, cause) => {
    const running = run('bash', '-c', `${orphan(start)}; sleep 100; true`);
    await ready();
    if (cause === 'lost') stop.abort();
    else process.emit(cause, cause);
    await running;
    expect(isAlive()).toBe(false);
  });

  itOnLinux('takes its step with it when somebody else kills it', async () => {
    expect(await run('sh', '-c', `${orphan('')}; kill -9 $$`)).toBe(137);
    expect(isAlive()).toBe(false);
  });

  itOnLinux('may leave a daemon behind when it ends by itself', async () => {
    expect(await run('sh', '-c', orphan(''))).toBe(0);
    expect(isAlive()).toBe(true);
    process.kill(Number(written('ready')));
  });
});
