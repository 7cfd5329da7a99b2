import { type AnyEncoding, KvClient, type KvClientOptions } from '@kv/client';
import { createSeededRandom } from '@kv/testing';

import type { DeliberateBug } from '../bugs/deliberate-bug.js';
import { createClientTransport } from '../network/client-transport.js';
import { createProxyTransport, proxyAddress } from '../network/grpc-proxy.js';
import { SimulatedClock } from '../world/simulated-clock.js';
import type { SimulatedCpu } from '../world/simulated-cpu.js';
import { createSimulatedProcess, type SimulatedProcess } from '../world/simulated-process.js';
import { createSimulatedTimers } from '../world/simulated-timers.js';
import type { World } from '../world/world.js';
import type { SimulatedCluster } from './simulated-cluster.js';

export interface ConnectPorts extends Pick<SimulatedCluster, 'network' | 'machines'> {
  readonly world: World;
  readonly bug?: DeliberateBug | undefined;
  /** The class of the client, which may be that of another checkout. */
  readonly Client?: typeof KvClient | undefined;
}

export interface ClientMachine {
  readonly seed: number;
  readonly number: number;
  readonly cpu?: SimulatedCpu;
  /** The zone in which the machine stands. The client is not told. */
  readonly zone?: string | undefined;
  /** A caller that wants to pause the client brings its process. */
  readonly process?: SimulatedProcess;
  /** Whether the client reaches the nodes only through a proxy that speaks gRPC. */
  readonly isProxied?: boolean;
}

/** Creates a client on a machine of its own. No history records its operations. */
export function connectClient<K extends AnyEncoding = 'utf8', V extends AnyEncoding = 'utf8'>(
  { seed, number, cpu, zone, isProxied = false, process = createClientProcess(number, cpu) }: ClientMachine,
  { world, network, machines, bug, Client = KvClient }: ConnectPorts,
  options: KvClientOptions<K, V> = {},
): KvClient<K, V> {
  const host = process.name;
  network.place(host, zone);
  const clock = new SimulatedClock(world, { skewMs: 0, rate: 1 }, cpu);
  const endpoints = machines.map((machine) => machine.host);
  const sound = isProxied
    ? createProxyTransport(host, endpoints, { network, process })
    : createClientTransport(host, { network, process });
  return new Client<K, V>(isProxied ? proxyAddress : endpoints, options, {
    transport: bug?.clientTransport?.(sound) ?? sound,
    timers: createSimulatedTimers(world, { process, clock }),
    random: createSeededRandom(seed * 1_000 + 500 + number),
    clock,
  });
}

/** The name of a client's process is also its host. */
export function createClientProcess(number: number, cpu?: SimulatedCpu): SimulatedProcess {
  return createSimulatedProcess(`client${number + 1}`, cpu);
}
