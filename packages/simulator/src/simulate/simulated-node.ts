import { withoutOptions } from '@kv/arguments';

import type { Machine } from '../machines/machine.js';

/** Lets a scenario control one simulated machine and the node that runs on it. */
export interface SimulatedNode {
  readonly id: string;
  readonly endpoint: string;
  readonly isServing: boolean;
  start(): void;
  /**
   * Kills the process, as `kill -9` does. Its files survive, and the node stays down until `start`.
   *
   * @example
   * await nodes[0].kill();
   * await sleep(2_000);
   * nodes[0].start();
   */
  kill(): Promise<void>;
  /** Cuts the power until `start`. Unsynced data is lost, and peers get no connection reset. */
  powerLoss(): Promise<void>;
  stop(): Promise<void>;
  /** Freezes the process for this many milliseconds, as SIGSTOP does. */
  pause(ms: number): void;
  /** Stalls all new disk operations for this many milliseconds. The process keeps running. */
  hangDisk(ms: number): void;
  /** Makes every sync of the disk take this many milliseconds longer, until it is called with 0. */
  slowDisk(syncMs: number): void;
  /** Sets the wall clock forward by this many milliseconds, or back if the number is negative. */
  jumpClock(ms: number): void;
}

export function createSimulatedNodes(machines: readonly Machine[]): SimulatedNode[] {
  return machines.map((machine) => ({
    id: machine.id,
    endpoint: machine.host,
    get isServing() {
      return machine.isServing;
    },
    start: withoutOptions(() => machine.start()),
    kill: withoutOptions(() => {
      machine.holdDown();
      return machine.kill();
    }),
    powerLoss: withoutOptions(() => {
      machine.holdDown();
      return machine.powerLoss({ keptShare: 0 });
    }),
    stop: withoutOptions(() => {
      machine.holdDown();
      return machine.stop();
    }),
    pause: withoutOptions((ms) => machine.pause(ms)),
    hangDisk: withoutOptions((ms) => machine.disk.hang(ms)),
    slowDisk: withoutOptions((syncMs) => {
      machine.disk.trouble.syncDelayMs = syncMs;
    }),
    jumpClock: withoutOptions((ms) => machine.clock.jump(ms)),
  }));
}
