import { setTimeout as sleep } from 'node:timers/promises';

import { cutOff, plugIn, reconnect, unplug } from './hosts.js';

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
  async 'cut-off'({ host }, forMs) {
    await cutOff(host);
    await sleep(forMs);
    await reconnect(host);
  },
  async 'machine-gone'({ host }, forMs) {
    await unplug(host);
    await sleep(forMs);
    await plugIn(host);
  },
} satisfies Record<string, Fault>;

export type FaultName = keyof typeof faults;

async function freeze(pid: number, forMs: number): Promise<void> {
  process.kill(pid, 'SIGSTOP');
  await sleep(forMs);
  process.kill(pid, 'SIGCONT');
}
