/** `main.ts` starts this program in new namespaces, with a plan as its argument. */
import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

import { orderOfRound, progress } from '../harness/index.js';
import { type FaultName, faults } from './faults.js';
import { createHosts, processOn } from './hosts.js';
import { type Audit, audit, runLoad, type Sample, storeKeysToRead } from './load.js';
import { type SystemName, systems } from './systems/index.js';
import type { System } from './systems/system.js';

export interface Plan {
  readonly systems: readonly SystemName[];
  readonly faults: readonly FaultName[];
  readonly runs: number;
  readonly seconds: number;
  readonly resultsFile: string;
}

interface Outcome extends Audit {
  readonly samples: readonly Sample[];
}

export interface Run extends Outcome {
  readonly system: SystemName;
  readonly fault: FaultName;
}

const warmUpMs = 8_000;
/** The runs spread their faults over this time, so that they do not all begin just before or after a heartbeat. */
const heartbeatMs = 1_000;
const recoveryMs = 1_000;

const plan = JSON.parse(process.argv[2]!) as Plan;
const runs: Run[] = [];
await createHosts();
for (let round = 0; round < plan.runs; round += 1) {
  for (const fault of plan.faults) {
    for (const index of orderOfRound(plan.systems.length, round)) {
      const name = plan.systems[index]!;
      progress(`run ${round + 1} of ${plan.runs}: ${name}, ${fault}`);
      const system = await systems[name].start();
      const outcome = await measure(system, fault, warmUpMs + (heartbeatMs * round) / plan.runs);
      await system.stop();
      runs.push({ system: name, fault, ...outcome });
      writeFileSync(plan.resultsFile, JSON.stringify(runs));
    }
  }
}

async function measure(system: System, fault: FaultName, faultAfterMs: number): Promise<Outcome> {
  const host = await system.findLeader();
  const client = system.connect(host);
  await storeKeysToRead(client);
  const faultMs = plan.seconds * 1_000;
  const faultAtMs = performance.now() + faultAfterMs;

  async function causeFault(): Promise<void> {
    await sleep(faultAfterMs - 2 * heartbeatMs);
    if ((await system.findLeader()) !== host)
      throw new Error('the leader changed before the fault, so use a quieter machine');
    const pid = await processOn(host);
    await sleep(Math.max(0, faultAtMs - performance.now()));
    await faults[fault]({ host, pid }, faultMs);
  }
  const [samples] = await Promise.all([
    runLoad(client, { faultAtMs, endAtMs: faultAtMs + faultMs }),
    causeFault(),
  ]);
  await client.close();
  await sleep(recoveryMs);

  const reader = system.connect(host);
  const found = await audit(reader, samples);
  await reader.close();
  return { samples, ...found };
}
