import { type ChildProcess, spawn } from 'node:child_process';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

import type { KvClientOptions } from '@kv/client';

import { nodeMain } from '../src/node-process.js';

export const cliMain = join(
  dirname(createRequire(import.meta.url).resolve('@kv/cli/package.json')),
  'dist/main.js',
);
const { setTimeout, clearTimeout, Promise } = globalThis;

export interface Outcome {
  readonly exitCode: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Started {
  readonly child: ChildProcess;
  readonly outcome: Promise<Outcome>;
  /** What it wrote so far. */
  output(): { readonly stdout: string; readonly stderr: string };
}

export interface StartOptions {
  readonly cwd?: string;
  /** Added to this process's environment, from which npm's own variables are taken out. */
  readonly env?: Readonly<Record<string, string>>;
  /** Default 110 seconds. */
  readonly killAfterMs?: number | undefined;
}

/** Starts a process and kills it after a while, so that no test waits for it for ever. */
export function startCommand(command: string, args: readonly string[], options: StartOptions = {}): Started {
  const inherited = Object.entries(process.env).filter(([name]) => !/^(npm_|INIT_CWD$)/i.test(name));
  const child = spawn(command, args, {
    cwd: options.cwd,
    env: { ...Object.fromEntries(inherited), ...options.env },
    stdio: 'pipe',
  });
  const output = { stdout: '', stderr: '' };
  child.stdout.setEncoding('utf8').on('data', (text: string) => (output.stdout += text));
  child.stderr.setEncoding('utf8').on('data', (text: string) => (output.stderr += text));
  child.stdin.on('error', () => undefined); // It may end before it read everything.
  const bound = setTimeout(() => child.kill('SIGKILL'), options.killAfterMs ?? 110_000);
  const outcome = new Promise<Outcome>((resolve, reject) => {
    child.on('error', reject);
    child.on('close', (exitCode, signal) => {
      clearTimeout(bound);
      resolve({ exitCode, signal, ...output });
    });
  });
  return { child, outcome, output: () => output };
}

export async function runCommand(
  command: string,
  args: readonly string[],
  { input = '', ...options }: StartOptions & { readonly input?: string } = {},
): Promise<Outcome> {
  const { child, outcome } = startCommand(command, args, options);
  child.stdin?.end(input);
  return outcome;
}

/** The kv command. */
export function startKv(args: readonly string[], options: StartOptions = {}): Started {
  return startCommand(process.execPath, [cliMain, ...args], options);
}

export function runKv(
  args: readonly string[],
  options: StartOptions & { readonly input?: string } = {},
): Promise<Outcome> {
  return runCommand(process.execPath, [cliMain, ...args], options);
}

/** Returns the variables with which the kv command connects like a client with these credentials. */
export function kvEnvironment(
  endpoints: readonly string[],
  { tls, token }: KvClientOptions,
): Record<string, string> {
  const { caFile, certFile, keyFile } = typeof tls === 'object' ? tls : {};
  const variables = { KV_TOKEN: token, KV_TLS_CA: caFile, KV_TLS_CERT: certFile, KV_TLS_KEY: keyFile };
  const env: Record<string, string> = { KV_ENDPOINTS: endpoints.join() };
  for (const [name, value] of Object.entries(variables)) if (typeof value === 'string') env[name] = value;
  return env;
}

/** The kv-node command, for starts that are refused. */
export function runNode(args: readonly string[], options: StartOptions = {}): Promise<Outcome> {
  return runCommand(process.execPath, [nodeMain, ...args], options);
}
