/**
 * Measures a cluster while it is idle, then just saturated, then under a burst, and one second after that. `judgeOverload` compares
 * the figures.
 */
import type { KvClient } from '@kv/client';

import { holdLockAndWatch, observeHealth } from '../history/false-alarms.js';
import { connectClient, type ConnectPorts } from '../machines/connect-client.js';
import { costsMs } from '../network/cpu-costs.js';
import type { OverloadPlan } from '../plan/plan.js';
import { SimulatedCpu } from '../world/simulated-cpu.js';
import type { OverloadFigures } from './judge-overload.js';
import { Load } from './load.js';

/** Within this time the nodes admit each other, or notice that one of them is down. */
const settleMs = 4_000;
const calmMsMin = 1_500;
/** A closed loop that is large enough outlasts the time-out, so that callers who have failed come again. */
const closedLoopMs = { min: 3_000, max: 6_000 };
/** A shorter burst would end while the windows of its new clients are still opening. */
const burstLatenciesMin = 3;
const recoveryMs = 1_000;
const bystanderPauseMs = 50;
const probeOperations = 8;

export async function runOverload(
  seed: number,
  plan: OverloadPlan,
  ports: ConnectPorts,
): Promise<OverloadFigures> {
  const { world, machines } = ports;
  const { kind, calmInFlight } = plan;
  await world.sleep(settleMs);
  for (const machine of machines.slice(0, plan.nodesDown)) await machine.kill();
  await world.sleep(settleMs);

  // The burst comes from new clients, as after a restart of an application, which have learnt nothing from the calm phase.
  const cpus = connectClients({ seed, count: 1 + 2 * plan.clients, zone: plan.zone }, ports);
  const clients = [...cpus.keys()];
  await Promise.all(clients.map((client) => client.ready()));
  const bystander = clients[0]!;
  const bursting = clients.slice(1, 1 + plan.clients);
  const observers = { 'the bystander': bystander, 'a bursting client': bursting[0]! };
  const loadPorts = { world, onBegin: (client: KvClient) => cpus.get(client)!.spend(costsMs.clientStep) };
  const load = new Load('load:', plan, loadPorts);
  const sideLoad = new Load('side:', { ...plan, valueBytes: 1 }, loadPorts);
  const probe = () =>
    sideLoad.run(Object.values(observers), {
      kind: 'mix',
      inFlight: 2,
      goesOn: (begun) => begun < probeOperations,
    });
  const until = (endMs: number) => () => world.nowMs < endMs;

  const incidents = new Set<string>();
  const end = new AbortController();
  const observing = { report: (incident: string) => void incidents.add(incident), signal: end.signal };
  try {
    await load.fill(bystander);
    // The watches follow only puts, because their reads could conflict with the transactions of a slow network.
    for (const [name, client] of Object.entries(observers))
      await holdLockAndWatch(client, { name, prefix: `${sideLoad.prefix}put:` }, observing);
    void observeHealth(ports, observing);
    const before = await probe();
    const calmMs = calmMsMin + 2 * before.latencyMsMax;
    const calm = await load.run(clients.slice(-plan.clients), {
      kind,
      inFlight: calmInFlight,
      goesOn: until(world.nowMs + calmMs),
    });
    await world.sleep(recoveryMs);

    let isBursting = true;
    const inFlight = calmInFlight * plan.factor;
    const isLong = plan.factor > 10 || burstLatenciesMin * calm.latencyMsMax > closedLoopMs.min;
    const loopMs = isLong ? closedLoopMs.max : closedLoopMs.min;
    const goesOn = plan.isClosedLoop ? until(world.nowMs + loopMs) : (begun: number) => begun < inFlight;
    const beside = sideLoad.run([bystander], {
      kind: 'mix',
      inFlight: 1,
      goesOn: () => isBursting,
      pauseMs: bystanderPauseMs,
    });
    const burst = await load.run(bursting, { kind, inFlight, goesOn });
    isBursting = false;
    await world.sleep(recoveryMs);
    const after = await probe();

    // A write that was reported as not applied gets time to take effect late.
    await world.sleep(settleMs);
    const wrongKeys = await load
      .wrongKeys(bystander)
      .catch((error: unknown) => [`no key can be read: ${String(error)}`]);
    const phases = { before, calm, burst, bystander: await beside, after };
    const reruns = load.reruns + sideLoad.reruns;
    return { ...phases, ...shapeOf(plan), wrongKeys, reruns, incidents: [...incidents] };
  } finally {
    end.abort();
    await Promise.all(clients.map((client) => client.close()));
  }
}

/** Returns the facts of a burst on which its promised rate depends. */
function shapeOf({ kind, clients, valueBytes, isClosedLoop }: OverloadPlan) {
  const isWaveOfUpdates = !isClosedLoop && (kind === 'update' || kind === 'conditional-put');
  return {
    clients,
    updatedBytes: kind === 'update' ? valueBytes : 0,
    waveBytes: isWaveOfUpdates ? valueBytes : 0,
  };
}

/** Connects clients that each have a CPU of their own. */
function connectClients(
  { seed, count, zone }: { readonly seed: number; readonly count: number; readonly zone: string | undefined },
  ports: ConnectPorts,
): Map<KvClient, SimulatedCpu> {
  const cpus = new Map<KvClient, SimulatedCpu>();
  for (let number = 0; number < count; number += 1) {
    const cpu = new SimulatedCpu(ports.world);
    cpus.set(connectClient({ seed, number, cpu, zone }, ports, zone === undefined ? {} : { zone }), cpu);
  }
  return cpus;
}
