/** An empty folder outside the workspace, into which a user installs the project. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, statSync } from 'node:fs';
import { cp, mkdtemp, readFile, realpath, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { assembledFolder, copyBuiltPackages } from '../../../scripts/packages/assemble.mjs';
import { projectFiles, workspace } from './project-files.js';

const execute = promisify(execFile);

export interface Installation {
  readonly folder: string;
  /** The paths of the `@kv` packages that a package manager has asked a registry for. */
  readonly askedOfRegistry: readonly string[];
  /** Runs a command in the application's folder. Resolves with its standard output, and rejects if it fails. */
  run(command: string, words: readonly string[], environment?: Record<string, string>): Promise<string>;
  /** Installs more packages with npm. Each may be given in any form that `npm install` takes. */
  add(packages: readonly string[], environment?: Record<string, string>): Promise<void>;
  remove(): Promise<void>;
}

export const temporaryFolder = async (): Promise<string> =>
  realpath(await mkdtemp(join(tmpdir(), 'kv-installed-')));

/** Returns the sorted paths of all files below a folder, relative to it. */
export const filesBelow = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => statSync(join(folder, path)).isFile())
    .sort();

/**
 * Creates an application without dependencies. Its registry for `@kv` is an empty server on loopback, so that no test can fetch somebody
 * else's package of the same name.
 */
export async function emptyApplication(): Promise<Installation> {
  const folder = await temporaryFolder();
  const askedOfRegistry: string[] = [];
  const registry = createServer((request, response) => {
    askedOfRegistry.push(decodeURIComponent(request.url ?? ''));
    response.writeHead(404, { connection: 'close' }).end('{}');
  });
  await once(registry.listen(0, '127.0.0.1').unref(), 'listening');
  const { port } = registry.address() as AddressInfo;
  await writeFile(join(folder, '.npmrc'), `@kv:registry=http://127.0.0.1:${port}/\n`);
  await writeFile(join(folder, 'package.json'), JSON.stringify({ name: 'application', version: '1.0.0' }));
  const run: Installation['run'] = (command, words, environment) =>
    runIn(folder, command, words, environment);
  return {
    folder,
    askedOfRegistry,
    run,
    add: async (packages, environment) => {
      await run('npm', ['install', '--no-audit', '--no-fund', '--prefer-offline', ...packages], environment);
    },
    remove: async () => {
      registry.close();
      await rm(folder, { recursive: true, force: true });
    },
  };
}

/** Runs a command in a folder. Resolves with its standard output, and rejects if it fails. */
export async function runIn(
  folder: string,
  command: string,
  words: readonly string[],
  environment: Record<string, string> = {},
): Promise<string> {
  const env = { ...environmentOfAUser(), ...environment };
  return (await execute(command, words, { cwd: folder, env, maxBuffer: 2 ** 24 })).stdout;
}

/** Copies the project's current files, including uncommitted ones, into a new git repository. */
export async function copyAsRepository(clone: string): Promise<void> {
  for (const file of projectFiles()) await cp(join(workspace, file), join(clone, file));
  await commitAll(clone);
}

/** Makes a git repository of a folder, with one commit. */
export async function commitAll(folder: string): Promise<void> {
  const git = (...words: string[]) => execute('git', ['-C', folder, ...words]);
  await git('init', '--quiet', '--initial-branch=main');
  await git('add', '--all');
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@localhost'];
  await git(...author, 'commit', '--quiet', '--message=as it is');
}

/** Makes the tarball of `npm pack` from the workspace's build. The scripts are left out, because `prepare` would build again. */
export async function packExistingBuild(destination: string): Promise<string> {
  const copy = join(destination, 'kv');
  await copyBuiltPackages(join(copy, assembledFolder));
  const manifest = JSON.parse(await readFile(join(workspace, 'package.json'), 'utf8')) as object;
  await writeFile(join(copy, 'package.json'), JSON.stringify({ ...manifest, scripts: {} }));
  return join(copy, (await runIn(copy, 'npm', ['pack', '--silent'])).trim());
}

export interface RunningCluster {
  readonly endpoints: string;
  readonly consoleUrl: string;
  /** The commands that `kv-cluster` suggests after it has started. */
  readonly commands: readonly string[];
  /** Sends SIGINT, as Ctrl-C does, and resolves with the exit code. */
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

/** Returns the environment without the variables that a package manager adds for its own scripts, and without credentials for AWS. */
function environmentOfAUser(): NodeJS.ProcessEnv {
  return Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^npm_|^AWS_|^NODE_(?!EXTRA_CA_CERTS)/i.test(name)),
  );
}
