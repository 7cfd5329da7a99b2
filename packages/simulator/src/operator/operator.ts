/**
 * Simulates a person who knows only `kv doctor` and what became of the machines. The checker `way-out`
 * demands that following doctor's advice again and again leads back to full service.
 */
import { KvClient } from '@kv/client';
import { diagnose, type Finding } from '@kv/doctor';
import type { SeededRandom } from '@kv/testing';

import type { DeliberateBug } from '../bugs/deliberate-bug.js';
import { inUse } from '../machines/machine.js';
import { createClientTransport } from '../network/client-transport.js';
import type { Network } from '../network/network.js';
import { waitUntil } from '../runner/start-and-stop.js';
import { SimulatedClock } from '../world/simulated-clock.js';
import { createSimulatedProcess } from '../world/simulated-process.js';
import { createSimulatedTimers } from '../world/simulated-timers.js';
import { lackOfService, type ServicePorts } from './full-service.js';
import { deedFor, type Means, type Site } from './remedies.js';

export interface OperatorPorts extends ServicePorts, Pick<Site, 'world'> {
  readonly network: Network;
  readonly random: SeededRandom;
  readonly bug: DeliberateBug | undefined;
}

const roundEveryMs = 1_000;

/** This allows for one recovery and several replacements after it. */
const wayOutMsMax = 45_000;

export class Operator {
  /** Is true from `call` until full service is back. */
  isAtWork = false;
  readonly #ports: OperatorPorts;
  /** What the latest round saw and did. */
  #notes: string[] = [];
  #hasGivenUp = false;

  constructor(ports: OperatorPorts) {
    this.#ports = ports;
  }

  /** Alerts the operator, who then works concurrently with everything else. */
  call(means: Means = {}): void {
    if (this.isAtWork) return;
    this.isAtWork = true;
    void this.#work(means);
  }

  /** Call this once all faults have ended. It reports a violation unless full service returns in time. */
  async finish(): Promise<void> {
    const { world, evidence } = this.#ports;
    if (await waitUntil(() => !this.isAtWork || this.#hasGivenUp, { withinMs: wayOutMsMax, world })) return;
    this.#hasGivenUp = true;
    const message = `the advice of kv doctor has not led to full service in ${wayOutMsMax} ms: ${this.#notes.join('; ')}`;
    evidence.object('way-out', undefined, message);
  }

  /** Runs `kv doctor` once, and does nothing about its findings. */
  examine(endpoints: readonly string[]): Promise<readonly Finding[]> {
    return this.#withClient(endpoints, (client) => this.#diagnose(client, endpoints));
  }

  async #work(means: Means): Promise<void> {
    const { world, machines } = this.#ports;
    while (!this.#hasGivenUp) {
      const endpoints = inUse(machines).map(({ host }) => host);
      this.#notes = await this.#withClient(endpoints, (client) => this.#round(client, endpoints, means));
      world.trace.line(world.nowMs, 'operator', () => this.#notes.join('; ') || 'full service is back');
      if (this.#notes.length === 0) {
        for (const machine of machines) if (machine.isGone) machine.renew();
        this.isAtWork = false;
        return;
      }
      await world.sleep(roundEveryMs);
    }
  }

  /** Resolves with what is still wrong, and what was done about it. */
  async #round(client: KvClient, endpoints: readonly string[], means: Means): Promise<string[]> {
    const findings = await this.#diagnose(client, endpoints);
    const problems = findings.filter(({ severity }) => severity === 'problem');
    const lack = await lackOfService(this.#ports, { isProbed: problems.length === 0 });
    if (problems.length === 0 && lack === undefined) return [];
    const urgent = new Set([...problems, ...findings.filter(({ remedies = [] }) => remedies.length > 0)]);
    const said = [...urgent].map(({ what }) => what).join(' / ') || 'nothing to do';
    const notes = [...(lack === undefined ? [] : [lack]), `doctor finds: ${said}`];
    const site = { ...this.#ports, ...means, client };
    for (const { remedies = [] } of urgent) {
      const remedy = remedies.find((each) => deedFor(each, site) !== undefined);
      if (remedy === undefined || remedy.action === 'wait') continue;
      try {
        await deedFor(remedy, site)!();
        // Doctor's other findings may be out of date now.
        return [...notes, `did ${JSON.stringify(remedy)}`];
      } catch (error) {
        notes.push(`${JSON.stringify(remedy)} failed: ${(error as Error).message}`);
      }
    }
    return notes;
  }

  async #diagnose(client: KvClient, endpoints: readonly string[]): Promise<readonly Finding[]> {
    const { world, bug } = this.#ports;
    const clock = new SimulatedClock(world, { skewMs: 0, rate: 1 });
    const findings = await diagnose({ client, endpoints, nowMs: () => clock.nowMs() });
    return findings.map((finding) => bug?.finding?.(finding) ?? finding);
  }

  /** Gives each command a fresh client, because each real command is a separate process. */
  async #withClient<Result>(
    endpoints: readonly string[],
    command: (client: KvClient) => Promise<Result>,
  ): Promise<Result> {
    const { world, network, random } = this.#ports;
    const process = createSimulatedProcess('operator');
    const clock = new SimulatedClock(world, { skewMs: 0, rate: 1 });
    const transport = createClientTransport(process.name, { network, process });
    const timers = createSimulatedTimers(world, { process, clock });
    const client = new KvClient(endpoints, {}, { transport, timers, clock, random });
    try {
      return await command(client);
    } finally {
      await client.close();
    }
  }
}
