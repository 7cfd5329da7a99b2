/** An empty folder outside the workspace, into which a user installs the project from a clone. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdir, mkdtemp, realpath, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { projectFiles, workspace } from './project-files.js';

const execute = promisify(execFile);

export interface Installation {
  /** The application's folder. */
  readonly folder: string;
  /** Runs a command there; resolves with what it printed, rejects where it fails. */
  run(command: string, words: readonly string[], environment?: Record<string, string>): Promise<string>;
  /** Installs more packages from the registry, or from wherever they are. */
  add(packages: readonly string[]): Promise<void>;
  remove(): Promise<void>;
}

export async function installFromClone(): Promise<Installation> {
  const parent = await realpath(await mkdtemp(join(tmpdir(), 'kv-installed-')));
  const clone = join(parent, 'clone');
  const folder = join(parent, 'application');
  await copyAsRepository(clone);
  await mkdir(folder);
  const run: Installation['run'] = async (command, words, environment = {}) => {
    const env = { ...environmentOfAUser(), ...environment };
    const { stdout } = await execute(command, words, { cwd: folder, env });
    return stdout;
  };
  const add: Installation['add'] = async (packages) => {
    await run('npm', ['install', '--no-audit', '--no-fund', '--prefer-offline', ...packages]);
  };
  await run('npm', ['init', '-y']);
  await add([`git+file://${clone}#main`]);
  return { folder, run, add, remove: () => rm(parent, { recursive: true, force: true }) };
}

/** The files as they are now, also those that are not committed yet. */
async function copyAsRepository(clone: string): Promise<void> {
  const git = async (...words: string[]): Promise<string> => (await execute('git', words)).stdout;
  for (const file of projectFiles()) await cp(join(workspace, file), join(clone, file));
  await git('init', '--quiet', '--initial-branch=main', clone);
  await git('-C', clone, 'add', '--all');
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@localhost'];
  await git('-C', clone, ...author, 'commit', '--quiet', '--message=as it is');
}

export interface RunningCluster {
  readonly endpoints: string;
  readonly consoleUrl: string;
  /** What it says can be typed next. */
  readonly commands: readonly string[];
  /** Ctrl-C; resolves with the exit code. */
  stop(): Promise<number | null>;
}

export async function startInstalledCluster(
  { folder }: Installation,
  basePort: number,
): Promise<RunningCluster> {
  const child = spawn(
    'node_modules/.bin/kv-cluster',
    ['--base-port', String(basePort), '--http-port', String(basePort + 3)],
    {
      cwd: folder,
      env: environmentOfAUser(),
      stdio: ['ignore', 'pipe', 'inherit'],
    },
  );
  const exited = once(child, 'exit') as Promise<[number | null]>;
  const first = once(child.stdout.setEncoding('utf8'), 'data') as Promise<[string]>;
  const ended = exited.then(() => Promise.reject(new Error('kv-cluster ended instead of serving')));
  const [output] = await Promise.race([first, ended]);
  const [ready = '', ...commands] = output.trimEnd().split('\n');
  return {
    endpoints: ready.replace('cluster ready: ', ''),
    consoleUrl: `http://127.0.0.1:${basePort + 3}/`,
    commands: commands.map((line) => line.trim()),
    stop: async () => {
      child.kill('SIGINT');
      return (await exited)[0];
    },
  };
}

/** Without what a package manager adds for its own scripts. */
function environmentOfAUser(): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^npm_|^NODE_/i.test(name)));
}
