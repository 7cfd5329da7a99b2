/** What `kv lock`, `kv export` and `kv import` do with signals, terminals and redirections, which only a real process has. */
import { spawnSync } from 'node:child_process';
import { readFile, stat, writeFile } from 'node:fs/promises';
import { constants } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';

import { beforeAll, describe, expect, it } from '@jest/globals';
import type { KvClient } from '@kv/client';

import { eventually } from './eventually.js';
import { cliMain, type Started, startCommand } from './run-command.js';
import { createStage } from './stage.js';

const stage = createStage({ isOnDisk: true });
const hasTools =
  process.platform === 'linux' &&
  ['script', 'perl'].every((tool) => spawnSync(tool, ['--version']).status === 0);
const describeOnLinux = hasTools ? describe : describe.skip;

let client: KvClient;
let cwd: string;
let env: Record<string, string>;
beforeAll(async () => {
  const { endpoints } = await stage.cluster({ nodes: 1 });
  client = stage.client(endpoints);
  cwd = await stage.directory();
  const KV = `${process.execPath} ${cliMain} --timeout-ms 30000`;
  env = { KV, KV_ENDPOINTS: endpoints.join(), SHELL: '/bin/bash' };
});

const inShell = (script: string): Started => startCommand('bash', ['-c', script], { cwd, env });
const onTerminal = (script: string): Started =>
  startCommand('script', ['--quiet', '--return', '--command', script, '/dev/null'], { cwd, env });

/** Waits for a line such as `ready 123`, and gives its number. */
async function announced(word: string, started: Started): Promise<number> {
  const find = () => new RegExp(`${word} (\\d+)\\s`).exec(started.output().stdout);
  await eventually(`the script says ${word}`, () => find() !== null);
  return Number(find()![1]);
}

describeOnLinux('kv lock', () => {
  it('lets its command read the terminal, and stops the script after Ctrl-C, with the lock released', async () => {
    const job = 'read n </dev/tty; trap "exit 1" INT; echo ready $n; while sleep 0.05; do :; done';
    const script = onTerminal(`$KV lock typed -- sh -c '${job}'; echo went on`);
    script.child.stdin!.write('7\n');
    expect(await announced('ready', script)).toBe(7);
    script.child.stdin!.write('\u0003');
    expect((await script.outcome).stdout).not.toContain('went on');
    expect(await client.has('typed')).toBe(false);
  });

  it('passes on the hangup of its terminal, and then dies of it', async () => {
    const job = 'echo ready $PPID; exec sleep 100';
    const script = onTerminal(`trap : HUP; $KV lock hangup -- sh -c '${job}'; echo $? > code`);
    const kvPid = await announced('ready', script);
    script.child.kill('SIGKILL');
    await script.outcome;
    process.kill(kvPid, 'SIGHUP');
    const code = () => readFile(join(cwd, 'code'), 'utf8').catch(() => '');
    await eventually('kv has ended', async () => (await code()) !== '');
    expect([await code(), await client.has('hangup')]).toEqual(['129\n', false]);
  });

  it('takes its job with it when it is killed, also a process that ignores SIGTERM', async () => {
    const job = '(trap "" TERM; echo ready $PPID; sleep 20; echo ran on) & wait';
    const script = inShell(`$KV lock killed -- sh -c '${job}' | cat`);
    process.kill(await announced('ready', script), 'SIGKILL');
    // The pipe ends when the last process of the job has.
    expect((await script.outcome).stdout).not.toContain('ran on');
  });

  it('survives a hangup under nohup together with its command, and keeps the lock for --min-hold-ms', async () => {
    const job = 'kill -HUP 0; sleep 0.2; echo done';
    const line = `setsid --wait nohup $KV lock nightly --no-wait --min-hold-ms 600000 -- sh -c '${job}'`;
    expect(await inShell(line).outcome).toMatchObject({ exitCode: 0, stdout: 'done\n' });
    expect(await inShell(line).outcome).toMatchObject({ exitCode: 4, stdout: '' });
  });

  it.each([
    ['./missing', false],
    ['./without-interpreter', false],
    ['sh -c "exit 127"', true],
  ])('applies --min-hold-ms only if its command has started: %s', async (command, isKept) => {
    await writeFile(join(cwd, 'without-interpreter'), '#!/no/such/shell\n', { mode: 0o755 });
    const script = inShell(`$KV lock '${command}' --min-hold-ms 600000 -- ${command}`);
    expect(await script.outcome).toMatchObject({ exitCode: 127 });
    expect(await client.has(command)).toBe(isKept);
  });

  it.each(['SIGINT', 'SIGTERM', 'SIGUSR1'] as const)('dies of %s while it waits', async (signal) => {
    const held = await client.lock('busy');
    // Perl's system() gives the signal that ended a process, which a shell cannot tell from an exit code.
    const report = `perl -e 'system @ARGV; print "signal ", $? & 127, "\\n"'`;
    const script = onTerminal(`${report} sh -c 'echo pid $$; exec $KV lock busy -- true'`);
    await eventually('kv waits', () => script.output().stdout.includes('waiting for the lock'));
    process.kill(await announced('pid', script), signal);
    expect(await announced('signal', script)).toBe(constants.signals[signal]);
    await held.release();
  });
});

describeOnLinux('kv export', () => {
  it.each([
    '$export /dev/stdout | cat >> out',
    'ln -s /dev/stdout link; $export link >> out',
    '$export /dev/stderr 2>> out',
    '$export /dev/fd/3 3>> out',
    '$export >> out 2>&1',
  ])('appends nothing but the backup in %s', async (line) => {
    await client.put('data', 'v');
    const script = `set -e; export="$KV export --no-consistent --prefix data"; echo before > out; ${line}`;
    expect(await inShell(script).outcome).toMatchObject({ exitCode: 0 });
    expect(await readFile(join(cwd, 'out'), 'utf8')).toBe(
      'before\n{"key":"data","value":"v","exportStart":true,"exportEnd":1}\n',
    );
  });

  it('creates a file that only its owner can read', async () => {
    await inShell('umask 022; $KV export private').outcome;
    expect((await stat(join(cwd, 'private'))).mode & 0o777).toBe(0o600);
  });
});

describeOnLinux('kv import of plain text from a redirected file', () => {
  it('stores nothing if the export is cut between two lines', async () => {
    await writeFile(join(cwd, 'in'), '{"key":"first","value":"v","exportStart":true}\n');
    expect((await inShell('$KV import < in').outcome).stderr).toMatch(
      /cut or filtered.*nothing was imported/,
    );
    expect(await client.get('first')).toBeUndefined();
  });
});

describeOnLinux('kv import of gzip from standard input, when TMPDIR cannot be written', () => {
  const inShellWithoutTmp = (script: string) => inShell(`export TMPDIR=$PWD/missing; ${script}`).outcome;
  const backupOf = (key: string): Buffer => gzipSync(JSON.stringify({ key, value: 'v' }));

  it('reads a redirected file in place, from its current position', async () => {
    await writeFile(join(cwd, 'in'), Buffer.concat([Buffer.from('header\n'), backupOf('redirected')]));
    expect(await inShellWithoutTmp('{ read -r header; $KV import; } < in')).toMatchObject({ exitCode: 0 });
    expect(await client.get('redirected')).toBe('v');
  });

  it('stores nothing from a redirected file that is cut short', async () => {
    await writeFile(join(cwd, 'in'), backupOf('cut').subarray(0, -1));
    expect((await inShellWithoutTmp('$KV import < in')).stderr).toMatch(/cut short.*nothing was imported/);
    expect(await client.get('cut')).toBeUndefined();
  });

  it('fails for a pipe, and names the remedy', async () => {
    await writeFile(join(cwd, 'in'), backupOf('piped'));
    expect(await inShellWithoutTmp('cat in | $KV import')).toMatchObject({
      exitCode: 3,
      stderr: expect.stringMatching(/missing \(ENOENT\); set TMPDIR to a writable directory/),
    });
  });
});
