import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, fstatSync, openSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

import { checkNames, checkNoOptions, detachable, type NoOptions, rejectOptions } from '@kv/arguments';
import { KvError } from '@kv/errors';

import { stopTimeoutMs } from './limits.js';
import { exitOf, type NodeExit } from './node-exit.js';
import { waitUntilServing } from './wait-until-serving.js';

export interface LocalNodeOptions {
  readonly id: string;
  /** The port on 127.0.0.1 that the node listens on. */
  readonly port: number;
  /** The node's own directory, which must exist. Its output goes to `node.log` in there. */
  readonly dataDirectory: string;
  /** Extra command-line arguments for kv-node. */
  readonly arguments: readonly string[];
  /** Command-line arguments for Node itself, which go before the script. */
  readonly execArguments?: readonly string[];
}

/** One kv-node process that can be ended and started again, on the same port and data. */
export interface LocalNode {
  readonly id: string;
  /** The node's address, as `host:port`. */
  readonly address: string;
  readonly port: number;
  readonly dataDirectory: string;
  readonly logPath: string;
  /** The process id, or undefined if the node is not running. */
  readonly pid: number | undefined;
  /** Resolves when the current process ends. It is undefined if the node is not running. */
  readonly exit: Promise<NodeExit> | undefined;
  /**
   * Starts the process, without waiting until it serves.
   * @throws KvError `internal` if it is already running or its log cannot be opened.
   */
  start(): void;
  /**
   * Waits until the node's health check reports SERVING.
   * @throws KvError `unavailable`, with the last lines of the log, if the process ends first, or `timeout`.
   * @throws The reason of `signal`, if that is aborted.
   */
  waitUntilServing(options?: { readonly timeoutMs?: number; readonly signal?: AbortSignal }): Promise<void>;
  /** Sends SIGTERM, and SIGKILL after 10 seconds. Resolves when the process is gone. */
  stop(): Promise<void>;
  /** Sends a signal, by default SIGKILL. Resolves when the process is gone. */
  kill(signal?: NodeJS.Signals): Promise<void>;
}

/** The path of the built kv-node script. */
export const nodeMain = join(
  dirname(createRequire(import.meta.url).resolve('@kv/node/package.json')),
  'dist/main.js',
);

/**
 * Nodes do not inherit these variables. Each gets its own flags, and one value would be wrong for all but
 * one.
 */
const perNodeVariables = new Set([
  'KV_ID',
  'KV_HOST',
  'KV_PORT',
  'KV_ADVERTISE',
  'KV_DATA_DIR',
  'KV_PEERS',
  'KV_JOIN',
  'KV_HTTP_HOST',
  'KV_HTTP_PORT',
  'KV_CONFIG',
]);

const waitNames = new Set(['timeoutMs', 'signal']);

interface Running {
  readonly child: ChildProcess;
  readonly exit: Promise<NodeExit>;
}

export function createLocalNode(options: LocalNodeOptions): LocalNode {
  const { id, port, dataDirectory } = options;
  const address = `127.0.0.1:${port}`;
  const logPath = join(dataDirectory, 'node.log');
  let running: Running | undefined;

  const end = async (signal: NodeJS.Signals, boundMs?: number): Promise<void> => {
    if (running === undefined) return;
    const { child, exit } = running;
    // On Windows every signal kills at once. A node also stops cleanly when its IPC channel closes.
    if (signal !== 'SIGTERM' || process.platform !== 'win32') child.kill(signal);
    else if (child.connected) child.disconnect();
    const killer = boundMs === undefined ? undefined : setTimeout(() => child.kill('SIGKILL'), boundMs);
    await exit;
    clearTimeout(killer);
  };

  return {
    id,
    address,
    port,
    dataDirectory,
    logPath,
    get pid() {
      return running?.child.pid;
    },
    get exit() {
      return running?.exit;
    },
    start: detachable((rest) => {
      checkNoOptions(rest);
      if (running !== undefined) throw new KvError('internal', `${id} is already running`);
      running = spawnNode(options, logPath);
      void running.exit.then(() => (running = undefined));
    }),
    async waitUntilServing(wait = {}) {
      checkNames(wait, waitNames);
      if (running === undefined) throw new KvError('unavailable', `${id} is not running`);
      await waitUntilServing({ id, address, exit: running.exit, ...wait });
    },
    stop: detachable((rest) => rejectOptions(rest) ?? end('SIGTERM', stopTimeoutMs)),
    kill: (signal = 'SIGKILL', ...rest: NoOptions) => rejectOptions(rest) ?? end(signal),
  };
}

/**
 * The node holds one end of an IPC channel and ends when the other end closes, however this process dies. It gets a
 * process group of its own: Ctrl-C in a terminal reaches the launcher alone, which then stops the nodes in order.
 */
function spawnNode(options: LocalNodeOptions, logPath: string): Running {
  const { id, port, dataDirectory } = options;
  const log = openLog(id, logPath);
  try {
    const start = fstatSync(log).size;
    const flags = ['--id', id, '--host', '127.0.0.1', '--port', String(port), '--data-dir', dataDirectory];
    const words = [...(options.execArguments ?? []), nodeMain, ...flags, ...options.arguments];
    const child = spawn(process.execPath, words, {
      detached: true,
      windowsHide: true,
      env: nodeEnvironment(),
      stdio: ['ignore', log, log, 'ipc'],
    });
    return { child, exit: exitOf(child, { path: logPath, start }) };
  } finally {
    closeSync(log);
  }
}

function openLog(id: string, path: string): number {
  try {
    return openSync(path, 'a');
  } catch (cause) {
    throw new KvError('internal', `${id} cannot write its log ${path}`, { cause });
  }
}

function nodeEnvironment(): NodeJS.ProcessEnv {
  // KV_TLS_CA and the like are meant for the kv command and another cluster. This cluster uses plaintext.
  const kept = Object.entries(process.env).filter(
    ([name]) => !perNodeVariables.has(name) && !name.startsWith('KV_TLS_'),
  );
  return { ...Object.fromEntries(kept), KV_EXIT_WITH_PARENT: '1' };
}
