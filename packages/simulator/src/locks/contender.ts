import { isKvError, type KvClient, type Lock, type LockOptions } from '@kv/client';

import { connectClient, type ConnectPorts } from '../machines/connect-client.js';
import { createSimulatedProcess, type SimulatedProcess } from '../world/simulated-process.js';
import { labels } from '../world/world.js';
import { type LockMonitor, lockName } from './lock-monitor.js';

export interface ContenderPorts extends ConnectPorts {
  readonly monitor: LockMonitor;
}

export interface ContenderOptions {
  readonly seed: number;
  /** No two contenders of a run have the same number, because the values of their locks follow from it. */
  readonly number: number;
  /** The contender shares the network faults of this host. */
  readonly host: string;
}

/** A guarded transaction outlasts the longest freeze, so that only the check of the lock can stop its commit. */
const transactionTimeoutMs = 15_000;

/** A process that uses the contended lock. The calls of a dead one never end. */
export class Contender {
  readonly client: KvClient;
  readonly #number: number;
  readonly #process: SimulatedProcess;
  readonly #ports: ContenderPorts;
  #requests = 0;
  #waitingCalls = 0;

  constructor({ seed, number, host }: ContenderOptions, ports: ContenderPorts) {
    this.#number = number;
    this.#ports = ports;
    this.#process = createSimulatedProcess(host);
    this.client = connectClient({ seed, number, process: this.#process }, ports);
  }

  get isWaiting(): boolean {
    return this.#waitingCalls > 0;
  }

  /** Returns a label that no other request has. */
  newLabel(): string {
    this.#requests += 1;
    return `contender ${this.#number}/${this.#requests}`;
  }

  /** Returns undefined if the call fails, or if `tryLock` finds the lock held. */
  async acquire(method: 'lock' | 'tryLock', options: LockOptions): Promise<Lock | undefined> {
    const { permits = 1, label } = options;
    const ended = this.#ports.monitor.request({ client: this.#number, permits, label });
    this.#waitingCalls += 1;
    const lock = await this.client[method](lockName, options).catch((error: unknown) => {
      if (error !== options.signal?.reason) this.#failed(error);
      return undefined;
    });
    this.#waitingCalls -= 1;
    ended(lock);
    if (lock === undefined) return undefined;
    this.#trace(`gets permit ${lock.permit} of ${permits} with token ${lock.token}`);
    this.#ports.monitor.relyOn(lock);
    return lock;
  }

  async release(lock: Lock): Promise<void> {
    this.#trace(`releases token ${lock.token}`);
    await lock.release().catch((error: unknown) => this.#failed(error));
  }

  /**
   * Stores the lock's token under `requireIn`, and returns whether that has committed. The transaction reads nothing else, because a
   * conflict on another key would hide a missing check of the lock.
   *
   * @param beforeCommit Runs once, between `requireIn` and the commit.
   */
  async write(lock: Lock, beforeCommit?: () => Promise<void>): Promise<boolean> {
    let delay = beforeCommit;
    try {
      const applied = await this.client.transaction(
        async (tx) => {
          tx.put(guardedKeyOf(lock), String(lock.token));
          await lock.requireIn(tx);
          await delay?.();
          delay = undefined;
          return this.#ports.monitor.committing(lock);
        },
        { timeoutMs: transactionTimeoutMs },
      );
      applied();
      return true;
    } catch (error) {
      this.#failed(error);
      return false;
    }
  }

  /** Reads what `write` has stored. No earlier holder may have overwritten it. */
  async readBack(lock: Lock): Promise<void> {
    try {
      const stored = await this.client.get(guardedKeyOf(lock), { consistency: 'linearizable' });
      this.#ports.monitor.readBack(lock, Number(stored));
    } catch (error) {
      this.#failed(error);
    }
  }

  /** Resolves after a delay, but not while the process is frozen. */
  sleep(delayMs: number): Promise<void> {
    const event = { process: this.#process, label: labels.client };
    return new Promise((resolve) => this.#ports.world.after(delayMs, event, resolve));
  }

  freeze(forMs: number): void {
    this.#trace(`freezes for ${Math.round(forMs)} ms`);
    this.#process.pausedUntilMs = Math.max(this.#process.pausedUntilMs, this.#ports.world.nowMs + forMs);
  }

  /** The process ends as if its machine had lost power, so the nodes hear nothing of it. */
  kill(): void {
    this.#trace('dies');
    this.#process.isAlive = false;
  }

  /** Faults make calls fail. No fault explains an invalid argument, or an error of another class. */
  #failed(error: unknown): void {
    if (!isKvError(error) || error.code === 'invalid-argument') throw error;
    this.#trace(`fails: ${error.message}`);
  }

  #trace(text: string): void {
    const { trace, nowMs } = this.#ports.world;
    trace.line(nowMs, `contender ${this.#number}`, () => text);
  }
}

function guardedKeyOf({ permit }: Lock): string {
  return `lock:guarded:${permit}`;
}
