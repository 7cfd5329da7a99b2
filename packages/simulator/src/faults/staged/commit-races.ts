/**
 * Races of a commit's decision and its settles, which are written without promises (rule *Next stamp*).
 * The *home* of all keys and the next owner, its *rival*, do not hear each other in most races.
 * So each runs its own queues, and learns of the other's writes only from the third owner.
 */
import type { Update } from '@kv/replication';
import type { SerialRead } from '@kv/testing/checkers';

import type { Probe } from '../../history/probes.js';
import type { Failure, SimulatedClient } from '../../history/simulated-client.js';
import type { Machine } from '../../machines/machine.js';
import type { Undo } from '../fault.js';
import type { HeldSteps } from '../step-delays.js';
import { missedProbeMs, neverMs, threeOwnersOf } from './ballot-races.js';
import type { Stage } from './stage.js';

export interface Race extends Readonly<Record<'home' | 'rival' | 'third', Machine>> {
  readonly stage: Stage;
  /** Each owner has a client that contacts no other node, and lets its own calls race. */
  readonly clients: ReadonlyMap<Machine, SimulatedClient>;
  /** Each race has two new keys, which have a value on all owners. */
  readonly keys: readonly [string, string];
  /** Runs an operation through that owner, by default on the first key and at QUORUM. It is part of the history, and may fail. */
  readonly via: (owner: Machine, probe: Partial<Probe> & Pick<Probe, 'kind'>) => Promise<Failure[]>;
}

/** The steps that are in flight end within this time, and so do their deferred copies. */
export const stepsMs = 120;

/** A read that meets the intent of a silent coordinator begins to close its transaction within this time. */
const closesMs = 1_200;

export function raceCommits(stage: Stage): Promise<Undo | undefined> {
  return racing(stage, async (run, { home, rival }) => {
    for (const play of [prepareLate, loseSettle, settleOnStaleCopy]) await run(play);
    stage.cut([home], [rival]);
    await stage.sleep(missedProbeMs);
    for (const play of [checkOnStaleCopy, closeBeforeDecision, replaceIntents, renewIntent]) await run(play);
    for (const ttlMs of [0, closesMs + 2 * stepsMs]) await run((race) => settleTwice(race, ttlMs));
    await run(loseAcceptedDecision);
  });
}

type RunRace = (play: (race: Race) => Promise<void>) => Promise<void>;

/** Runs a script of races. It needs three members and no other clients, because it holds back the steps of every commit. */
export async function racing(
  stage: Stage,
  script: (run: RunRace, owners: Pick<Race, 'home' | 'rival'>) => Promise<void>,
): Promise<Undo | undefined> {
  const owners = threeOwnersOf(stage, 'serial');
  if (owners === undefined || stage.members.length > 3 || stage.probes.areOff) return undefined;
  const [home, rival, third] = owners;
  const clients = new Map(
    owners.map((owner) => [owner, stage.createClient([owner.host], { isOrdering: false })]),
  );
  const run: RunRace = async (play) => {
    const name = `serial-${Math.round(stage.nowMs)}`;
    const keys = [`${name}-a`, `${name}-b`] as const;
    const via: Race['via'] = (owner, probe) =>
      stage.probes.run([{ key: keys[0], level: 'quorum', ...probe }], [clients.get(owner)!]);
    for (const key of keys) await via(third, { kind: 'put', key, level: 'all' });
    await play({ stage, clients, home, rival, third, keys, via });
    await stage.sleep(stepsMs);
    for (const key of keys) await via(third, { kind: 'get', key });
  };
  await script(run, { home, rival });
  for (const client of clients.values()) await client.close();
  return stage.end;
}

/** Rule *Confirm*: a put replaces the first intent, and the second key is read before it is prepared. */
export async function prepareLate(race: Race, other = race.home): Promise<void> {
  const { stage, keys, via } = race;
  const prepare = stage.holdSteps('prepare', keys[1]);
  const commit = commitBoth(race);
  await stage.sleep(stepsMs);
  await via(other, { kind: 'put' });
  await stage.sleep(stepsMs);
  await via(other, { kind: 'get', key: keys[1] });
  prepare.release();
  await commit;
}

/** Rule *Settle*: one settle fails, so the status must stay for the next reader of that key. */
async function loseSettle(race: Race): Promise<void> {
  const settle = race.stage.holdSteps('settle', race.keys[0]);
  await commitBoth(race);
  settle.fail();
}

/** The home's disk is full, so its copy lacks the intents that it is asked to settle. */
async function settleOnStaleCopy({ stage, home, third, keys, via }: Race): Promise<void> {
  const undo = stage.fill(home);
  // The home notices the full disk by this put.
  await via(third, { kind: 'put' });
  await stage.sleep(stepsMs);
  await via(third, { kind: 'commit', commit: { checks: [], written: keys } });
  await undo();
}

/** Rule *Prepare*: the home has missed the entry that its commit checks. */
async function checkOnStaleCopy({ stage, home, rival, keys, via }: Race): Promise<void> {
  await via(rival, { kind: 'put' });
  await via(home, { kind: 'commit', commit: { checks: [lastPut(stage, keys[0])], written: keys } });
}

/** Rules *Decide* and *Next stamp*: the rival closes the status and drops an intent. The home knows nothing of that when it decides. */
async function closeBeforeDecision(race: Race): Promise<void> {
  const { stage, home, rival, via } = race;
  const { held, commit } = await commitUpTo(race, 'decide');
  await via(rival, { kind: 'get' });
  await catchUp(stage, home);
  held.release();
  for (const { message } of await commit)
    stage.object('available', `a commit did not learn that its status was closed: ${message}`);
}

/** Puts replace both intents behind the home's back. Then one settle runs alone, and the other in a batch with a later write. */
async function replaceIntents(race: Race): Promise<void> {
  const { stage, home, rival, keys, via } = race;
  const settles = stage.holdSteps('settle');
  await commitBoth(race);
  // A put with a lower stamp than the intent would join the queue, and wait.
  await catchUp(stage, rival);
  await Promise.all(keys.map((key) => via(rival, { kind: 'put', key })));
  await catchUp(stage, home);
  const { held, commit } = await commitUpTo(race, 'write', () =>
    via(home, { kind: 'commit', commit: { checks: [], written: [keys[0]] } }),
  );
  settles.release();
  held.release();
  await commit;
}

/** A ballot of the rival writes an intent again, above the stamp that the home is about to settle it with. */
async function renewIntent(race: Race): Promise<void> {
  const { stage, rival, keys, via } = race;
  const checks = [lastPut(stage, keys[0])];
  const settles = stage.holdSteps('settle');
  // The rival avoids the home, and so would ask for the transaction's fate before its status is deleted.
  const close = stage.holdSteps('close');
  await commitBoth(race);
  const update = via(rival, { kind: 'commit', commit: { checks, written: [keys[0]] } });
  await stage.sleep(stepsMs);
  settles.release();
  await stage.sleep(stepsMs);
  close.release();
  await update;
}

/**
 * The rival settles an intent that the home has settled already. By then the status is deleted, or else the new entry has expired. The
 * read that made the rival do so has timed out, so the settle is alone in its batch.
 */
async function settleTwice(race: Race, ttlMs: number): Promise<void> {
  const { stage, rival, keys, via } = race;
  const first = stage.holdSteps('settle', keys[0]);
  const second = stage.holdSteps('settle', keys[1]);
  const close = stage.holdSteps('close');
  await commitBoth(race, ttlMs);
  await via(rival, { kind: 'get', timeoutMs: closesMs });
  first.release();
  if (ttlMs === 0) second.release();
  await stage.sleep(ttlMs === 0 ? stepsMs : 3 * stepsMs);
  close.release();
  await stage.sleep(stepsMs);
  second.release();
}

/** A quorum stores the decision, but the third owner's answer is lost. The rival reads a key before the home settles it. */
async function loseAcceptedDecision(race: Race): Promise<void> {
  const { stage, home, rival, third, via } = race;
  const settles = stage.holdSteps('settle');
  const { held, commit } = await commitUpTo(race, 'decide');
  const undo = stage.slow(third, home, neverMs);
  held.release();
  await stage.sleep(stepsMs);
  await undo();
  stage.reset(home, [third]);
  await via(rival, { kind: 'get' });
  settles.release();
  await commit;
}

export function commitBoth({ home, keys, via }: Race, ttlMs = 0): Promise<Failure[]> {
  return via(home, { kind: 'commit', ttlMs, commit: { checks: [], written: keys } });
}

/** Begins a commit, and resolves when it stands still before this kind of step. */
export async function commitUpTo(
  race: Race,
  kind: Update['kind'],
  begin = () => commitBoth(race),
): Promise<{ held: HeldSteps; commit: Promise<Failure[]> }> {
  const held = race.stage.holdSteps(kind);
  const commit = begin();
  await Promise.race([held.reached, commit]);
  return { held, commit };
}

/** Waits until this owner's clock is past every timestamp that has been issued so far. */
export function catchUp(stage: Stage, owner: Machine): Promise<void> {
  return stage.sleep(
    1 + Math.max(...stage.members.map(({ clock }) => clock.skewMs())) - owner.clock.skewMs(),
  );
}

/** Returns the entry of the key's latest put from the history, because a read would repair the copies. */
export function lastPut({ serial }: Stage, key: string): SerialRead {
  const { value, version } = serial.findLast(({ writes }) => writes[0]?.key === key)?.writes[0] ?? {};
  return { key, entry: value === undefined || version === undefined ? undefined : { value, version } };
}
