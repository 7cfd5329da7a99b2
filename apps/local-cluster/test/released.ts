/** The releases, built from this repository's history, to be run beside today's code. */
import { execFile, execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';

import type * as client from '@kv/client';
import type * as node from '@kv/node';
import type * as storage from '@kv/storage';

import type * as cluster from '../src/index.js';
import { root } from './run-command.js';

export const firstRelease = '0ac66fff7b5db5713b5404956f0ab1ef4ffe2a07';
export const secondRelease = '046aa7eac8860cf13c155a2d3f1f9c05ebc36903';

export interface Released {
  readonly client: typeof client;
  readonly storage: typeof storage;
  readonly node: typeof node;
  /** Starts node processes of that release. */
  readonly cluster: typeof cluster;
  /** The path of its kv command. */
  readonly cliMain: string;
}

/** Naming the repository keeps git from searching upwards, where it may find another project's. */
const ownRepository = `--git-dir=${join(root, '.git')}`;

/** False in a source archive, in a shallow clone, and where git is not installed. */
export function isInHistory(commit: string): boolean {
  return spawnSync('git', [ownRepository, 'cat-file', '-e', `${commit}^{tree}`]).status === 0;
}

/** Built once, and kept: outside of node_modules, where the compiler would refuse types of packages within packages. */
export async function loadReleased(commit: string): Promise<Released> {
  const folder = join(root, '.data/released', commit);
  if (!existsSync(folder)) await build(commit, folder);
  const load = (path: string): Promise<unknown> =>
    import(pathToFileURL(join(folder, path, 'dist/index.js')).href);
  return {
    client: (await load('packages/client')) as Released['client'],
    storage: (await load('packages/storage')) as Released['storage'],
    node: (await load('apps/node')) as Released['node'],
    cluster: (await load('apps/local-cluster')) as Released['cluster'],
    cliMain: join(folder, 'apps/cli/dist/main.js'),
  };
}

/** With its own lock file and compiler. Its types were checked when it was released, and checking takes most of a build's time. */
async function build(commit: string, folder: string): Promise<void> {
  const unfinished = `${folder}.${process.pid}`;
  const run = (command: string, ...words: string[]) =>
    promisify(execFile)(command, words, { cwd: unfinished, env: withoutThisWorkspace(process.env) });
  mkdirSync(unfinished, { recursive: true });
  try {
    const input = execFileSync('git', [ownRepository, 'archive', commit], { cwd: root, maxBuffer: 2 ** 30 });
    execFileSync('tar', ['-x', '-C', unfinished], { input });
    await run(join(root, 'node_modules/.bin/pnpm'), 'install', '--frozen-lockfile');
    const projects = ['apps/local-cluster', 'apps/cli'].map((app) => `${app}/tsconfig.build.json`);
    await run(join(unfinished, 'node_modules/.bin/tsc'), '--build', '--noCheck', ...projects);
    // Another test file may have built the same release meanwhile.
    if (!existsSync(folder)) renameSync(unfinished, folder);
  } finally {
    rmSync(unfinished, { recursive: true, force: true });
  }
}

/** What npm and turbo tell their children about this workspace would mislead those of the other. */
function withoutThisWorkspace(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return Object.fromEntries(
    Object.entries(environment).filter(([name]) => !/^(npm_|NODE_|TURBO_|INIT_CWD|PNPM_)/i.test(name)),
  );
}
