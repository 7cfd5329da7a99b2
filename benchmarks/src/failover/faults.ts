import { setTimeout as sleep } from 'node:timers/promises';

import { allHosts, applicationHost, cutOff } from './hosts.js';

type Fault = (server: { readonly host: string; readonly pid: number }, forMs: number) => Promise<void>;

const stalledMs = 200;
const runningMs = 100;

/** Each fault resolves when its time is over. Only a killed server stays away after that. */
export const faults = {
  async killed({ pid }, forMs) {
    process.kill(pid, 'SIGKILL');
    await sleep(forMs);
  },
  frozen: ({ pid }, forMs) => freeze(pid, forMs),
  async stalling({ pid }, forMs) {
    for (let passedMs = 0; passedMs < forMs; passedMs += stalledMs + runningMs) {
      await freeze(pid, stalledMs);
      await sleep(runningMs);
    }
  },
  'cut-off': ({ host }, forMs) => isolate(host, allHosts, forMs),
  'machine-gone': ({ host }, forMs) => isolate(host, [applicationHost, ...allHosts], forMs),
} satisfies Record<string, Fault>;

export type FaultName = keyof typeof faults;

async function freeze(pid: number, forMs: number): Promise<void> {
  process.kill(pid, 'SIGSTOP');
  await sleep(forMs);
  process.kill(pid, 'SIGCONT');
}

async function isolate(host: string, others: readonly string[], forMs: number): Promise<void> {
  const reconnect = await cutOff(host, others);
  await sleep(forMs);
  await reconnect();
}
