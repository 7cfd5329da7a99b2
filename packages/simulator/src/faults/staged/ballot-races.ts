/**
 * Races on one key that need exact timing of every message, and so hardly ever happen by chance. Each race
 * has a new key, and a client at each of its three owners. The first of them is the key's home, and keeps its queue.
 */
import { homeOrders } from '@kv/membership';

import { partitionOf } from '../../history/partition-of.js';
import type { Probe } from '../../history/probes.js';
import type { Failure } from '../../history/simulated-client.js';
import type { Machine } from '../../machines/machine.js';
import type { KeyUse } from '../../plan/plan.js';
import type { Undo } from '../fault.js';
import { comeBack } from './minority-faults.js';
import type { Stage } from './stage.js';

interface Race {
  readonly key: string;
  readonly owners: readonly [Machine, Machine, Machine];
  /** Runs an operation on the key through that owner. It is part of the history, and may fail. */
  readonly via: (owner: Machine, probe: Omit<Probe, 'key'>) => Promise<Failure[]>;
}

/** This is more than clocks differ, so a timestamp that is made this much later is the higher one. */
const skewMs = 300;

/** After a cut of this length, two members have each missed a probe of the other. */
export const missedProbeMs = 2_100;

/** This is longer than any operation waits. */
export const neverMs = 6_000;

/**
 * Rules *Ballots*, *Accept*, *Promises*, *Strong reads* and *Promise retention*:
 * a put lies on the third owner when the first two promise a higher ballot. The put, or a read of it, must not count at the
 * second owner, also if that restarts or loses its disk: the ballot has passed the put over, and its record is still to come.
 */
export function passOverPut(stage: Stage): Promise<Undo | undefined> {
  return race(stage, 'mixed', async ({ key, owners: [first, second, third], via }) => {
    const story = stage.pick(['put', 'get', 'scan', 'lone put', 'restart', 'lost disk'] as const);
    await via(first, { kind: 'put', level: 'all' });
    stage.cut([first], [third]);
    const arrives = stage.slow(third, second, story === 'lone put' ? neverMs : 2 * skewMs);
    const put = via(third, { kind: 'put', abandonMs: story === 'put' ? 0 : 50 });
    await stage.sleep(50);
    await arrives();
    await stage.sleep(skewMs);
    stage.slow(second, first, 30);
    const update = via(first, { kind: stage.pick(['increment', 'touch'] as const)! });
    await stage.until(() => hasPromised(second, key), skewMs);
    stage.slow(first, second, 2_500);
    await stage.sleep(skewMs);
    if (story === 'lost disk' && stage.mayLoseData(second)) await stage.lose(second);
    if (story === 'restart') await stage.restart(second);
    await stage.until(() => second.isServing, 1_000);
    await put;
    if (story !== 'put') await via(third, { kind: story === 'scan' ? 'scan' : 'get', timeoutMs: 1_500 });
    await stage.end();
    stage.reset(first, [second, third]);
    await update;
  });
}

/**
 * Rules *Accept*, *Strong reads* and *Update retries*:
 * a majority has accepted a try and a client reads it, but its coordinator never learns that.
 * The next ballot finds the try itself, a put that has replaced it, or nothing because it was deleted and purged.
 */
export function loseAcceptance(stage: Stage): Promise<Undo | undefined> {
  return race(stage, 'mixed', async ({ key, owners, via }) => {
    const [first, second, third] = owners;
    const next = stage.pick(['get', 'put', 'delete'] as const)!;
    stage.slow(first, third, neverMs);
    stage.slow(first, second, 30);
    const update = via(first, { kind: next === 'get' ? 'put-if-absent' : 'increment' });
    await stage.until(() => hasPromised(second, key), skewMs);
    await stage.sleep(20);
    stage.slow(second, first, neverMs);
    await stage.sleep(50);
    await stage.end();
    await via(third, { kind: 'get' });
    await via(third, { kind: next });
    const isPurged = (): boolean => owners.every(({ engine }) => engine?.get(Buffer.from(key)) === undefined);
    if (next === 'delete') await stage.until(isPurged, 4_000);
    stage.reset(first, [second, third]);
    await update;
  });
}

/** Rule *Accept*: an entry expires, and a read finds it expired, while the ballot of a touch is in flight. */
export function touchLate(stage: Stage): Promise<Undo | undefined> {
  return race(stage, 'mixed', async ({ owners: [first, second, third], via }) => {
    await via(first, { kind: 'put', level: 'all', ttlMs: skewMs });
    for (const other of [second, third]) stage.slow(first, other, 3 * skewMs);
    const touch = via(first, { kind: 'touch' });
    // The coordinator asks the spare owner after 50 ms, and both owners again half a second later. Those requests have to be delayed too.
    await stage.sleep(2 * skewMs);
    await stage.end();
    stage.slow(first, second, skewMs);
    await stage.sleep(100);
    await Promise.all([touch, via(second, { kind: 'get' })]);
  });
}

/**
 * Rule *Update retries*: an increment takes effect, and its coordinator dies before the forwarding node gets the answer.
 */
export function loseAnswer(stage: Stage): Promise<Undo | undefined> {
  return race(stage, 'counter', async ({ owners: [first, , third], via }) => {
    stage.slow(first, third, skewMs);
    const increment = via(third, { kind: 'increment' });
    await stage.sleep(skewMs / 2);
    await stage.end();
    await stage.restart(first);
    await increment;
  });
}

/**
 * Rules *Update retries* and *Tracing*: a touch takes effect, and its coordinator dies before the forwarding
 * node gets the answer. The client learns the result, unless some nodes keep no receipts.
 */
export function loseTouchAnswer(stage: Stage): Promise<Undo | undefined> {
  return race(stage, 'counter', async ({ owners: [first, ...others], via }) => {
    const forwarder = stage.pick(others)!;
    await via(first, { kind: 'increment' });
    await stage.sleep(skewMs);
    stage.slow(first, forwarder, skewMs);
    const touch = via(forwarder, { kind: 'touch' });
    await stage.sleep(skewMs / 2);
    await stage.end();
    await stage.restart(first);
    const [failure] = await touch;
    if (failure !== undefined && stage.machines.every(({ knowsReceipts }) => knowsReceipts))
      stage.object('available', `a touch failed whose answer was lost: ${failure.message}`);
  });
}

/**
 * Rule *Ballots*: the first and the third owner each run a queue of the key, as they do for a moment in a rolling restart.
 * The second owner is asked to stop between its promise to the first and the record.
 * It has to stay, or the third would build on a try that no quorum holds.
 */
export function stopAmidBallot(stage: Stage): Promise<Undo | undefined> {
  return race(stage, 'counter', async ({ key, owners: [first, second, third], via }) => {
    const mend = stage.cut([first], [third]);
    await stage.sleep(missedProbeMs);
    await mend();
    stage.slow(second, first, 20);
    const update = via(first, { kind: 'increment' });
    await stage.until(() => hasPromised(second, key), skewMs);
    stage.slow(first, second, 100);
    const rival = via(third, { kind: 'increment' });
    await stage.sleep(10);
    second.holdDown();
    const [failures] = await Promise.all([Promise.all([update, rival]), second.stop()]);
    for (const { message } of failures.flat())
      stage.object('available', `an increment failed while an owner stopped gracefully: ${message}`);
    await comeBack(stage, second);
  });
}

function hasPromised({ engine }: Machine, key: string): boolean {
  return engine?.promises.get(Buffer.from(key)) !== undefined;
}

/** Returns the key's owners, beginning with its home. Returns undefined unless they are three, and all serve. */
export function threeOwnersOf(stage: Stage, key: string): Race['owners'] | undefined {
  const lists = homeOrders({ ...stage.view, next: undefined });
  const [first, second, third, ...others] = lists[partitionOf(key, lists.length)]!.map((number) =>
    stage.members.find(({ member, isServing }) => member === number && isServing),
  );
  if (first === undefined || second === undefined || third === undefined || others.length > 0)
    return undefined;
  return [first, second, third];
}

async function race(
  stage: Stage,
  use: KeyUse,
  play: (race: Race) => Promise<void>,
): Promise<Undo | undefined> {
  const key = `${use}-${Math.round(stage.nowMs)}`;
  const owners = threeOwnersOf(stage, key);
  if (owners === undefined) return undefined;
  const clients = new Map(owners.map((owner) => [owner, stage.createClient([owner.host])]));
  const via: Race['via'] = (owner, probe) => stage.probes.run([{ ...probe, key }], [clients.get(owner)!]);
  // These reads connect each client before the race begins.
  await Promise.all(owners.map((owner) => via(owner, { kind: 'get' })));
  await play({ key, owners, via });
  await stage.end();
  await via(owners[1], { kind: 'get' });
  for (const client of clients.values()) await client.close();
  return stage.end;
}
