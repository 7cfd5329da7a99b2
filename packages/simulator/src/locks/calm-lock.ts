/** Checks the promises of a lock that hold only without faults: it shows its holders, passes a silent waiter soon, and leaves no key. */
import type { KvClient, Lock } from '@kv/client';

import type { SimulatedCluster } from '../machines/simulated-cluster.js';
import { waitUntil } from '../runner/start-and-stop.js';
import type { World } from '../world/world.js';
import type { Contender } from './contender.js';
import { type LockMonitor, lockName } from './lock-monitor.js';

interface CalmRun extends Pick<SimulatedCluster, 'evidence'> {
  readonly world: World;
  readonly monitor: LockMonitor;
  /** Starts a new process. */
  readonly start: () => Contender;
}

interface Terms {
  readonly permits: number;
  readonly ttlMs: number;
}

/** The keys of dead processes have expired after this time. */
const expiryMsMax = 20_000;

/** Living processes have removed their keys after this time, which is too short for any of them to expire. */
const removalMsMax = 500;

/** A watch shows a change within this time. */
const showMsMax = 5_000;

/** A dead or frozen waiter may delay the next one by this time. */
const passMsMax = 1_000;

/** A caller stands in the queue after this time. */
const lineUpMs = 700;

const frozenMs = 3 * passMsMax;

export async function judgeCalmLock(terms: Terms, run: CalmRun): Promise<void> {
  const holder = run.start();
  if (!(await demandNoKeys(holder.client, expiryMsMax, run))) return;
  const locks: Lock[] = [];
  const labels: string[] = [];
  for (let count = 0; count < terms.permits; count += 1) {
    const label = holder.newLabel();
    const lock = await holder.acquire('tryLock', { ...terms, label });
    if (lock === undefined) {
      run.evidence.object('lock-turns', lockName, 'a free permit was refused');
      return;
    }
    locks.push(lock);
    labels[lock.permit] = label;
  }
  await demandShown(labels, run);
  await passFrozenWaiter(terms, () => holder.release(locks[0]!), run);
  await Promise.all(locks.map((lock) => holder.release(lock)));
  await demandNoKeys(holder.client, removalMsMax, run);
  await demandShown([], run);
}

/** Queues two waiters, freezes the first, and frees one permit. The second must get it soon, and the first after it has woken. */
async function passFrozenWaiter(terms: Terms, freePermit: () => Promise<void>, run: CalmRun): Promise<void> {
  const { world, evidence } = run;
  const served = new Set<Contender>();
  const turns: Promise<void>[] = [];
  const [frozen, next] = [run.start(), run.start()];
  for (const waiter of [frozen, next]) {
    const takeTurn = async (): Promise<void> => {
      const lock = await waiter.acquire('lock', { ...terms, timeoutMs: 3 * frozenMs });
      if (lock === undefined) return;
      served.add(waiter);
      await waiter.release(lock);
    };
    turns.push(takeTurn());
    await world.sleep(lineUpMs);
  }
  frozen.freeze(frozenMs);
  await freePermit();
  if (!(await waitUntil(() => served.has(next), { withinMs: passMsMax, world })))
    evidence.object('lock-turns', lockName, `a frozen waiter delays the next by over ${passMsMax} ms`);
  await Promise.all(turns);
  if (!served.has(frozen)) evidence.object('lock-turns', lockName, 'a waiter that was passed gets no turn');
}

async function demandShown(labels: readonly string[], { world, evidence, monitor }: CalmRun): Promise<void> {
  const expected = JSON.stringify(labels);
  const shown = (): string => {
    const state = monitor.lastShown;
    return state?.isStale === false ? JSON.stringify(state.holders.map(({ label }) => label)) : 'no state';
  };
  if (await waitUntil(() => shown() === expected, { withinMs: showMsMax, world })) return;
  evidence.object('lock-labels', lockName, `a watch shows ${shown()}, but the holders are ${expected}`);
}

/** Returns whether all keys of the lock have gone in time. */
async function demandNoKeys(client: KvClient, withinMs: number, run: CalmRun): Promise<boolean> {
  const { world, evidence } = run;
  const endMs = world.nowMs + withinMs;
  for (;;) {
    const keys: string[] = [];
    for await (const { key } of client.scan({ prefix: lockName, consistency: 'quorum' })) keys.push(key);
    if (keys.length === 0) return true;
    if (world.nowMs >= endMs) {
      evidence.object(
        'lock-keys',
        lockName,
        `${withinMs} ms after the last turn, ${keys.join(', ')} is left`,
      );
      return false;
    }
    await world.sleep(removalMsMax);
  }
}
