/**
 * Rules *Expiry* and *Clock lead*: the clocks of one machine or zone run at a wrong rate, and are then corrected.
 * The wall clock and the monotonic clock drift together, so only the peers can tell.
 * No other member may follow that time, and no entry may expire by it.
 */
import { ownerLists } from '@kv/membership';

import { partitionOf } from '../../history/partition-of.js';
import type { Probe } from '../../history/probes.js';
import type { Machine } from '../../machines/machine.js';
import type { Undo } from '../fault.js';
import type { Stage } from './stage.js';
import { allServe, calmDown, holdDown, sessions, soon, splitByZone } from './zone-faults.js';

const driftForMs = 4_000;
/** A session outlives the drift and its correction, but not by the fastest clock. */
const sessionMs = 16_000;
/** Within this time the members have probed each other, and know each other's clocks and health. */
const noticeMs = 3_000;

export async function driftAndCorrect(stage: Stage): Promise<Undo> {
  const { zone, others } = await splitByZone(stage);
  // The first rate nearly stands still, and the last gains 12 seconds.
  const rate = stage.pick([0.01, 0.5, 1.2, 3, 4, 4])!;
  const gainedMs = (rate - 1) * driftForMs;
  await stage.probes.run(sessions('put', sessionMs));

  const beganMs = stage.nowMs;
  const reconnect = stage.chance(0.6) ? stage.cut(zone, others) : undefined;
  if (reconnect !== undefined) stage.leaveUnchecked(zone, rate * driftForMs + 2_000);
  await runAt(stage, zone, { rate, forMs: driftForMs });
  if (stage.chance(0.5)) {
    await reconnect?.();
    await stage.sleep(stage.between(0, 2_000));
  }
  await correct(stage, zone, gainedMs);
  await reconnect?.();

  await stage.sleep(1_500);
  stage.burst(500);
  const client = stage.createClient(others.map(({ host }) => host));
  const reads = sessions('get').map((probe) => ({ ...probe, timeoutMs: 3_000 }));
  for (const { message } of await stage.probes.run(reads, [client]))
    stage.object(
      'available',
      `a session cannot be read through the members whose clocks are right: ${message}`,
    );
  if (!(await allServe(stage, others)))
    stage.object('available', 'a member whose clock is right does not serve');
  // A member that nobody could contradict has used its wrong time, and has to wait until that time has come.
  if (reconnect !== undefined) await stage.sleep(Math.max(0, gainedMs));
  if (!(await soon(stage, () => allServe(stage, zone))))
    stage.object('available', 'a member does not serve after its clock was corrected');
  stage.drifted(zone, { beganMs, errorMs: Math.abs(gainedMs) });
  return calmDown(stage);
}

/**
 * Rule *Clocks*: the clocks of two owners fall behind together, and one of them is asked to store sessions.
 * If the members that are no owners are down, too few clocks are left to fence the pair.
 */
export async function slowPair(stage: Stage): Promise<Undo> {
  const { members } = stage;
  const lists = ownerLists(stage.view.layout);
  const owners = stage.pick(lists)!;
  const keys = Array.from({ length: 1_000 }, (_, index) => `session-${Math.round(stage.nowMs)}-${index}`)
    .filter((key) => lists[partitionOf(key, lists.length)] === owners)
    .slice(0, 60);
  const pair = members.filter(({ member }) => owners.includes(member)).slice(0, 2);
  const others = members.filter(({ member }) => !owners.includes(member));
  const rate = stage.pick([0.01, 0.5])!;
  const start = stage.chance(0.7) ? await holdDown(others, (machine) => machine.kill()) : undefined;
  await storeBySlowClocks(stage, { slow: pair, rate, keys, start });
  return stage.end;
}

/**
 * Rule *Clocks*: one of three clocks is ahead while another member is down.
 * Sessions and locks must go on if the gap is below a second, or if the absent member has confirmed the right clock,
 * however late messages are. Once the fast clock is corrected, it excuses no slow one.
 */
export async function fastClockAndOutage(stage: Stage): Promise<Undo> {
  const [fast, right, absent] = stage.members as [Machine, Machine, Machine];
  const gapMs = stage.pick([900, 5_000, 60_000])!;
  const aheadMs = gapMs - (fast.clock.nowMs() - right.clock.nowMs());
  fast.clock.mislead(aheadMs);
  if (gapMs > 1_000 || stage.chance(0.3)) await stage.sleep(noticeMs);
  const start = await holdDown([absent], (machine) => machine.kill());
  const outageBeganMs = stage.nowMs;
  await stage.sleep(noticeMs);
  const stallMs = stage.between(1_500, 6_000);
  for (const stalled of [right, fast]) {
    stalled.pause(stallMs);
    await stage.sleep(stallMs + noticeMs);
  }

  const keys = Array.from({ length: 8 }, (_, index) => `${Math.round(stage.nowMs)}-${index}`);
  const writes = keys.flatMap((key): Probe[] => [
    { kind: 'put', key: `session-${key}`, level: stage.pick(['quorum', 'linearizable'])!, ttlMs: sessionMs },
    { kind: 'lock', key: `lock-${key}`, hold: { ttlMs: sessionMs } },
  ]);
  for (const { message } of await stage.probes.run(writes))
    stage.object('available', `no time to live is set beside a clock that is ${gapMs} ms ahead: ${message}`);

  fast.clock.mislead(-aheadMs);
  await stage.sleep(noticeMs);
  stage.disputedSince(outageBeganMs);
  await storeBySlowClocks(stage, { slow: [right], rate: 0.01, keys, start });
  return stage.end;
}

interface SlowClocks {
  readonly slow: readonly Machine[];
  readonly rate: number;
  readonly keys: readonly string[];
  /** Starts the members that are down. */
  readonly start: Undo | undefined;
}

/** Stores sessions through a member whose clock has fallen behind, and reads them just before they should expire. */
async function storeBySlowClocks(stage: Stage, { slow, rate, keys, start }: SlowClocks): Promise<void> {
  const lostMs = (1 - rate) * driftForMs;
  const beganMs = stage.nowMs;
  await runAt(stage, slow, { rate, forMs: driftForMs });
  const puts = [...keys, ...keys].map((key) => {
    const level = stage.pick(['quorum', 'linearizable', 'all'] as const)!;
    return { kind: 'put', key, level, ttlMs: sessionMs, timeoutMs: 1_000 } as const;
  });
  const nearlyExpired = stage.sleep(sessionMs - 1_500);
  await stage.probes.run(puts, [stage.createClient([slow[0]!.host])]);
  await start?.();
  await correct(stage, slow, -lostMs);
  if (!(await soon(stage, () => allServe(stage, stage.members))))
    stage.object('available', 'a member does not serve after slow clocks were corrected');
  stage.drifted(slow, { beganMs, errorMs: lostMs });
  if (start !== undefined) stage.disputedSince(beganMs);
  await nearlyExpired;
  await stage.probes.run(keys.map((key) => ({ kind: 'get', key })));
}

/** Corrects the clocks by a step, by a step while their nodes are down, or slowly. */
async function correct(stage: Stage, machines: readonly Machine[], gainedMs: number): Promise<void> {
  if (stage.chance(0.2)) {
    const rate = gainedMs > 0 ? 0.2 : 2;
    await runAt(stage, machines, { rate, forMs: gainedMs / (1 - rate) });
    return;
  }
  const start = stage.chance(0.4) ? await holdDown(machines, (machine) => machine.kill()) : undefined;
  for (const { clock } of machines) clock.mislead(-gainedMs);
  await start?.();
}

async function runAt(
  stage: Stage,
  machines: readonly Machine[],
  { rate, forMs }: { readonly rate: number; readonly forMs: number },
): Promise<void> {
  for (const { clock } of machines) clock.misleadRate(rate - 1);
  await stage.sleep(forMs);
  for (const { clock } of machines) clock.misleadRate(1 - rate);
}
