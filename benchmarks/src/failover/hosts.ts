/** A host is a network namespace on a bridge. The application runs beside the bridge. */
import { execFile } from 'node:child_process';
import { networkInterfaces } from 'node:os';
import { promisify } from 'node:util';

import { startProgram } from '../peers/program.js';

/** A host's address is also the name of its namespace. */
export const serverHosts = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
export const sentinelHost = '10.0.0.4';
export const allHosts = [...serverHosts, sentinelHost];
/** This is the address of the bridge, which has no namespace of its own. */
export const applicationHost = '10.0.0.254';

const unusedMacAddress = '02:00:00:00:00:00';
const execute = promisify(execFile);

export async function createHosts(): Promise<void> {
  if (Object.keys(networkInterfaces()).length > 0)
    throw new Error('the hosts need a new network namespace, so run failover/main.js');
  await ip('link set lo up');
  await ip('link add name switch up type bridge');
  await ip(`address add ${applicationHost}/24 dev switch`);
  for (const host of allHosts) {
    await ip(`netns add ${host}`);
    await ip(`link add name to-${host} up master switch type veth peer name eth0 netns ${host}`);
    await ip(`-netns ${host} address add ${host}/24 dev eth0`);
    await ip(`-netns ${host} link set eth0 up`);
    await ip(`-netns ${host} link set lo up`);
  }
}

/** Starts a process on each of the hosts, and waits until they are ready. Returns a function that stops them. */
export function startOn(
  hosts: readonly string[],
  commandOf: (index: number, directory: string) => readonly string[],
  isReady: () => Promise<boolean>,
): Promise<() => Promise<void>> {
  return startProgram('ip', {
    count: hosts.length,
    argumentsOf: (index, directory) => ['netns', 'exec', hosts[index]!, ...commandOf(index, directory)],
    isReady,
  }).then(({ stop }) => stop);
}

/** Returns the id of the host's only process. */
export async function processOn(host: string): Promise<number> {
  const ids = await ip(`netns pids ${host}`);
  if (!/^\d+\n$/.test(ids)) throw new Error(`expected one process on ${host}, but found: ${ids}`);
  return Number(ids);
}

/** Packets between this host and the others go to a wrong MAC address, so they vanish without an error. Returns a function that mends that. */
export async function cutOff(host: string, others: readonly string[]): Promise<() => Promise<void>> {
  const pairs = others
    .filter((other) => other !== host)
    .flatMap((other) => [
      { from: host, to: other },
      { from: other, to: host },
    ]);
  await changeNeighbours(pairs, (entry) => `replace ${entry} lladdr ${unusedMacAddress}`);
  return () => changeNeighbours(pairs, (entry) => `delete ${entry}`);
}

/** One shell makes all changes, because starting a process blocks the application for some milliseconds. */
async function changeNeighbours(
  pairs: readonly Record<'from' | 'to', string>[],
  changeOf: (entry: string) => string,
): Promise<void> {
  const commands = pairs.map(({ from, to }) =>
    from === applicationHost
      ? `ip neighbour ${changeOf(`${to} dev switch`)}`
      : `ip -netns ${from} neighbour ${changeOf(`${to} dev eth0`)}`,
  );
  await execute('sh', ['-c', commands.join(' && ')]);
}

async function ip(command: string): Promise<string> {
  return (await execute('ip', command.split(' '))).stdout;
}
