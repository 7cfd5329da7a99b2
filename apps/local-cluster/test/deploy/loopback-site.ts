/** Runs the nodes of a deployment as processes. Only their addresses, ports and directories change: to loopback and temporary ones. */
import { copyFile, mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';

import { findFreePorts } from '../../src/index.js';
import { nodeMain } from '../../src/node-process.js';
import { eventually } from '../eventually.js';
import { type Outcome, root, runCommand, startCommand } from '../run-command.js';
import type { Stage } from '../stage.js';
import { type DeployedNode, type Environment, instructions } from './deployments.js';

export interface LoopbackSite {
  /** The loopback address that stands for this one. @throws if no node has the host */
  addressOf(address: string): string;
  /** Resolves once its HTTP port is open. Without a directory for its volume, it gets an empty one. */
  start(node: DeployedNode, volume?: string): Promise<RunningNode>;
}

export interface RunningNode {
  /** The directory that stands for its volume. */
  readonly volume: string;
  /** Runs a command beside the node, as `docker exec` does. */
  exec(command: readonly string[]): Promise<Outcome>;
  /** Runs the probe that its files name. */
  isReady(): Promise<boolean>;
  /** Resolves once that probe succeeds. */
  ready(): Promise<void>;
  stop(): Promise<Outcome>;
}

/** The Dockerfile and the steps for systemd both install the package here. */
const prefix = '/opt/kv';
const portsMax = 8;

export async function createLoopbackSite(stage: Stage, hosts: readonly string[]): Promise<LoopbackSite> {
  const installed = await install(await stage.directory());
  const relocate = (text: string): string => text.replace(prefix, installed);
  const firstPort = await findFreePorts(portsMax);
  const addresses: string[] = [];

  function portOf(host: string, port: number | string): number {
    if (!hosts.includes(host)) throw new Error(`no node is reached as ${host}, only as ${hosts.join(', ')}`);
    const address = `${host}:${port}`;
    if (!addresses.includes(address)) addresses.push(address);
    if (addresses.length > portsMax) throw new Error(`too many ports: ${addresses.join(', ')}`);
    return firstPort + addresses.indexOf(address);
  }

  const addressOf = (address: string) => `127.0.0.1:${portOf(...(address.split(':') as [string, string]))}`;

  function environmentOf({ host, environment, volume }: DeployedNode, directory: string): Environment {
    const { KV_HOST = '', KV_PEERS, KV_DATA_DIR = '', KV_HTTP_PORT = '', PATH = '$PATH' } = environment;
    if (![host, '0.0.0.0'].includes(KV_HOST)) throw new Error(`${host} listens on "${KV_HOST}"`);
    if (!`${KV_DATA_DIR}/`.startsWith(`${volume}/`)) throw new Error(`"${KV_DATA_DIR}" is not in ${volume}`);
    return {
      ...environment,
      ...(KV_PEERS === undefined
        ? { KV_PORT: String(portOf(host, 50_051)) }
        : { KV_PEERS: KV_PEERS.replace(/(?<=@)[^,]+/g, addressOf) }),
      KV_HOST: '127.0.0.1',
      KV_HTTP_HOST: '127.0.0.1',
      KV_HTTP_PORT: String(portOf(host, KV_HTTP_PORT)),
      KV_DATA_DIR: KV_DATA_DIR.replace(volume, directory),
      PATH: relocate(PATH).replace('$PATH', dirname(process.execPath)),
    };
  }

  async function start(node: DeployedNode, usedVolume?: string): Promise<RunningNode> {
    const { host, probe } = node;
    const volume = usedVolume ?? (await stage.directory());
    const options = { cwd: installed, env: environmentOf(node, volume) };
    const [program, ...words] = node.command.map(relocate);
    const started = startCommand(program!, words, options);
    const { child, outcome } = started;
    stage.atEnd(() => (child.kill('SIGKILL'), outcome));
    const exec: RunningNode['exec'] = ([name, ...rest]) => runCommand(name!, rest.map(relocate), options);

    // Probing earlier would only take CPU time from the start.
    await eventually(`${host} listens`, async () => {
      if (child.exitCode !== null) throw new Error(`${host} has ended: ${(await outcome).stderr}`);
      return started.output().stdout.includes('console and metrics');
    });

    async function isReady(): Promise<boolean> {
      if ('command' in probe) return (await exec(probe.command)).exitCode === 0;
      const url = `http://${addressOf(`${host}:${probe.httpPort}`)}${probe.path}`;
      return (await fetch(url, { headers: { connection: 'close' } })).ok;
    }

    return {
      volume,
      exec,
      isReady,
      ready: () => eventually(`the probe of ${host} succeeds`, isReady),
      stop: () => (child.kill(node.stopSignal), outcome),
    };
  }

  return { addressOf, start };
}

/** The command of this workspace stands for the installed one. The files that the Dockerfile copies are the real ones. */
async function install(directory: string): Promise<string> {
  const bin = join(directory, 'node_modules/.bin');
  await mkdir(bin, { recursive: true });
  const script = `#!/bin/sh\nexec "${process.execPath}" "${nodeMain}" "$@"\n`;
  await writeFile(join(bin, 'kv-node'), script, { mode: 0o755 });
  for (const copy of instructions('COPY').filter((each) => !each.startsWith('--from'))) {
    const [from, to] = copy.split(' ');
    await copyFile(join(root, from!), to!.replace(prefix, directory));
  }
  return directory;
}
