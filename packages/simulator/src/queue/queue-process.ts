import type { KvClient, Namespace } from '@kv/client';
import { Queue } from '@kv/queue';
import { createSeededRandom } from '@kv/testing';

import { connectClient, type ConnectPorts } from '../machines/connect-client.js';
import { ledgerPrefix } from '../plan/plan.js';
import { SimulatedClock } from '../world/simulated-clock.js';
import { createSimulatedProcess, type SimulatedProcess } from '../world/simulated-process.js';
import { createSimulatedTimers, type SimulatedTimers } from '../world/simulated-timers.js';
import type { World } from '../world/world.js';

export interface QueueProcessOptions {
  readonly seed: number;
  /** No two processes of a run have the same number, because the keys of their jobs follow from it. */
  readonly number: number;
  /** The process shares the network faults of this host. */
  readonly host: string;
  readonly queueName: string;
}

/** A process that uses a queue, whose jobs have their numbers as data. The calls of a dead process never end. */
export class QueueProcess {
  readonly client: KvClient;
  /** The history leaves out the keys of this namespace, which holds the queues and the effects of their jobs. */
  readonly store: Namespace;
  readonly queue: Queue<number>;
  readonly clock: SimulatedClock;
  readonly #process: SimulatedProcess;
  readonly #timers: SimulatedTimers;
  readonly #world: World;

  constructor({ seed, number, host, queueName }: QueueProcessOptions, ports: ConnectPorts) {
    const process = createSimulatedProcess(host);
    const clock = new SimulatedClock(ports.world, { skewMs: 0, rate: 1 });
    const timers = createSimulatedTimers(ports.world, { process, clock });
    const random = createSeededRandom(seed * 1_000 + 700 + number);
    this.#process = process;
    this.#timers = timers;
    this.#world = ports.world;
    this.clock = clock;
    this.client = connectClient({ seed, number, process }, ports);
    this.store = this.client.namespace(ledgerPrefix.slice(0, -1));
    this.queue = new Queue(this.store, queueName, { clock, timers, random });
  }

  /** Returns whether the process was dead or frozen at some moment since this time. */
  hasStoppedSince(ms: number): boolean {
    return !this.#process.isAlive || this.#process.pausedUntilMs > ms;
  }

  /** Resolves after a delay, but not while the process is frozen. It also resolves when the signal aborts. */
  sleep(delayMs: number, signal?: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      this.#timers.after(delayMs, resolve);
      signal?.addEventListener('abort', () => resolve());
    });
  }

  /** Returns the effects of the jobs, and their orders. */
  async readShop(): Promise<Map<string, string>> {
    return new Map(await Array.fromAsync(this.store.entries({ prefix: 'shop:' })));
  }

  freeze(forMs: number): void {
    this.#process.pausedUntilMs = Math.max(this.#process.pausedUntilMs, this.#world.nowMs + forMs);
  }

  kill(): void {
    this.#process.isAlive = false;
  }
}
