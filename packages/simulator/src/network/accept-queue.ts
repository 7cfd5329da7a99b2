import type { Cpu } from '../world/simulated-process.js';
import type { SimulatedTimers } from '../world/simulated-timers.js';
import { costsMs } from './cpu-costs.js';

export interface QueuedConnection {
  isAccepted: boolean;
  readonly onAccepted: (() => unknown)[];
}

/** Holds the connections that the operating system has made for a node. Node accepts one in each turn of its event loop. */
export class AcceptQueue {
  readonly #cpu: Cpu;
  readonly #timers: SimulatedTimers;
  readonly #waiting: QueuedConnection[] = [];

  constructor(cpu: Cpu, timers: SimulatedTimers) {
    this.#cpu = cpu;
    this.#timers = timers;
  }

  add(): QueuedConnection {
    const connection: QueuedConnection = { isAccepted: false, onAccepted: [] };
    if (this.#waiting.push(connection) === 1) this.#timers.nextTurn(this.#accept);
    return connection;
  }

  readonly #accept = (): void => {
    const connection = this.#waiting.shift()!;
    this.#cpu.spend(costsMs.connection);
    connection.isAccepted = true;
    for (const listener of connection.onAccepted.splice(0)) listener();
    if (this.#waiting.length > 0) this.#timers.nextTurn(this.#accept);
  };
}
