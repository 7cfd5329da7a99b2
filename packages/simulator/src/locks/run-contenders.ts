/** Lets processes take turns at one lock amid faults, kills and freezes some of them, and demands a turn for each in the end. */
import type { Lock } from '@kv/client';
import { hasCode } from '@kv/errors';
import { createSeededRandom, type SeededRandom } from '@kv/testing';

import type { ConnectPorts } from '../machines/connect-client.js';
import type { SimulatedCluster } from '../machines/simulated-cluster.js';
import type { Plan, PlannedContenders } from '../plan/plan.js';
import { waitUntil } from '../runner/start-and-stop.js';
import { judgeCalmLock } from './calm-lock.js';
import { Contender } from './contender.js';
import { LockMonitor, lockName } from './lock-monitor.js';

type ContendersRun = ConnectPorts & Pick<SimulatedCluster, 'clients' | 'evidence' | 'recorder'>;

interface Caller {
  readonly contender: Contender;
  readonly permits: number;
  /** Whether the caller has got the lock and committed under it since the faults stopped. */
  isServed: boolean;
  hasEnded: boolean;
}

/** After the last fault, each caller must get a turn within this time, although the others keep asking. */
const turnMsMax = 30_000;

/** The longest time between two kills or freezes. */
const harmEveryMsMax = 2_500;

/** A holder looks at its lock's signal this often. */
const relyEveryMs = 100;

export class Contenders {
  readonly #seed: number;
  readonly #plan: PlannedContenders;
  readonly #run: ContendersRun;
  readonly #monitor: LockMonitor;
  readonly #random: SeededRandom;
  readonly #living = new Set<Contender>();
  readonly #observer: Contender;
  #callers: Caller[] = [];
  #started = 0;
  #phase: 'faults' | 'quiet' | 'over' = 'faults';

  /** Starts the contenders. Call `finish` after the faults have stopped, and `judge` after the liveness phase. */
  constructor({ seed }: Plan, plan: PlannedContenders, run: ContendersRun) {
    this.#seed = seed;
    this.#plan = plan;
    this.#run = run;
    this.#monitor = new LockMonitor(run);
    this.#random = createSeededRandom(seed * 1_000 + 5);
    this.#observer = this.#start();
    void this.#observe();
    for (const permits of plan.permits) this.#startCallers(permits);
    void this.#harm();
  }

  async finish(): Promise<void> {
    const { world, evidence } = this.#run;
    const demandOfAll = async (isSo: (caller: Caller) => boolean, failure: string): Promise<void> => {
      if (await waitUntil(() => this.#callers.every(isSo), { withinMs: turnMsMax, world })) return;
      const count = this.#callers.filter((caller) => !isSo(caller)).length;
      evidence.object('lock-turns', lockName, `${count} callers ${failure} within ${turnMsMax} ms`);
    };
    this.#phase = 'quiet';
    await demandOfAll(({ isServed }) => isServed, 'got no turn after the last fault');
    this.#phase = 'over';
    await demandOfAll(({ hasEnded }) => hasEnded, 'did not end their last turn');
  }

  async judge(): Promise<void> {
    const terms = { permits: Math.max(...this.#plan.permits.flat()), ttlMs: this.#plan.ttlMs };
    await judgeCalmLock(terms, { ...this.#run, monitor: this.#monitor, start: () => this.#start() });
    this.#monitor.judgeLabels();
    await Promise.all([...this.#living].map(({ client }) => client.close()));
  }

  #start(): Contender {
    const { clients } = this.#run;
    const number = (this.#started += 1);
    const host = clients[number % clients.length]!.process.name;
    const ports = { ...this.#run, monitor: this.#monitor };
    const contender = new Contender({ seed: this.#seed, number, host }, ports);
    this.#living.add(contender);
    return contender;
  }

  #startCallers(permitsOfCallers: readonly number[]): void {
    const contender = this.#start();
    for (const permits of permitsOfCallers) {
      const caller = { contender, permits, isServed: false, hasEnded: false };
      this.#callers.push(caller);
      void this.#loop(caller);
    }
  }

  async #observe(): Promise<void> {
    try {
      for await (const state of this.#observer.client.watchLock(lockName)) this.#monitor.show(state);
    } catch (error) {
      if (!hasCode(error, 'closed')) throw error;
    }
  }

  /** Kills or freezes one process after another, mostly while it waits. A new process replaces each dead one. */
  async #harm(): Promise<void> {
    const random = this.#random;
    for (;;) {
      await this.#run.world.sleep(harmEveryMsMax * random.float());
      if (this.#phase !== 'faults') return;
      const waiting = this.#callers.filter(({ contender }) => contender.isWaiting);
      const { contender } = random.pick(waiting.length > 0 && random.float() < 0.8 ? waiting : this.#callers);
      if (random.float() < 0.5) contender.freeze(2 * this.#plan.ttlMs * random.float());
      else this.#replace(contender);
    }
  }

  #replace(contender: Contender): void {
    contender.kill();
    this.#living.delete(contender);
    const dead = this.#callers.filter((caller) => caller.contender === contender);
    this.#callers = this.#callers.filter((caller) => caller.contender !== contender);
    this.#startCallers(dead.map(({ permits }) => permits));
  }

  async #loop(caller: Caller): Promise<void> {
    const { contender } = caller;
    while (this.#phase !== 'over') {
      const lock = await this.#acquire(caller);
      if (lock !== undefined) await this.#takeTurn(caller, lock);
      // A call that fails at once must not spin.
      const restMsMin = lock === undefined ? 100 : 0;
      await contender.sleep(restMsMin + this.#plan.restMsMax * this.#random.float());
    }
    caller.hasEnded = true;
  }

  /** Most calls wait for as long as it takes. Amid faults some only try, time out or are aborted. */
  #acquire({ contender, permits }: Caller): Promise<Lock | undefined> {
    const random = this.#random;
    const label = random.float() < 0.7 ? contender.newLabel() : undefined;
    const options = { permits, label, ttlMs: this.#plan.ttlMs };
    const draw = this.#phase === 'faults' ? random.float() : 1;
    const patienceMs = 1 + random.below(1_000);
    if (draw < 0.1) return contender.acquire('tryLock', options);
    if (draw < 0.2) return contender.acquire('lock', { ...options, timeoutMs: patienceMs });
    const controller = new AbortController();
    if (draw < 0.3) void contender.sleep(patienceMs).then(() => controller.abort());
    return contender.acquire('lock', { ...options, signal: controller.signal });
  }

  async #takeTurn(caller: Caller, lock: Lock): Promise<void> {
    const { contender } = caller;
    const { ttlMs, holdMsMax } = this.#plan;
    const isQuiet = this.#phase !== 'faults';
    const draw = isQuiet ? 1 : this.#random.float();
    if (draw < 0.03) {
      await contender.write(lock, () => {
        contender.freeze(ttlMs + 1_000);
        return contender.sleep(0);
      });
    } else if (draw < 0.1) {
      await contender.write(lock, () => contender.release(lock).then(() => contender.sleep(200)));
    } else {
      const hasWritten = await contender.write(lock);
      // A few turns are long enough for extensions.
      await this.#hold(contender, lock, draw < 0.14 ? ttlMs : holdMsMax * this.#random.float());
      if (hasWritten) await contender.readBack(lock);
      if (hasWritten && isQuiet) caller.isServed = true;
    }
    await contender.release(lock);
  }

  async #hold(contender: Contender, lock: Lock, forMs: number): Promise<void> {
    for (let leftMs = forMs; leftMs > 0; leftMs -= relyEveryMs) {
      await contender.sleep(Math.min(leftMs, relyEveryMs));
      this.#monitor.relyOn(lock);
    }
  }
}
