/**
 * Races between a write and a watch that need exact timing of every message. Each race has a new key with
 * three owners, and a watch at a fourth member, so that all of its notices and reads cross the network. The
 * writer contacts the first owner.
 */
import { ownerLists } from '@kv/membership';
import type { WatchedKeys } from '@kv/testing/checkers';

import { partitionOf } from '../../history/partition-of.js';
import type { ClientWatcher } from '../../history/client-watcher.js';
import type { Probe } from '../../history/probes.js';
import type { Machine } from '../../machines/machine.js';
import type { Undo } from '../fault.js';
import type { Stage } from './stage.js';

interface Race {
  readonly key: string;
  readonly owners: readonly [Machine, Machine, Machine];
  /** The member that serves the watch. */
  readonly server: Machine;
  /** Starts the watch. Resolves at its first mark, or when that takes too long. */
  readonly watch: (keys?: WatchedKeys) => Promise<void>;
  /**
   * Runs an operation on the race's key, unless it names another. It is part of the history, and may fail.
   */
  readonly run: (probe: Omit<Probe, 'key'> & { readonly key?: string }) => Promise<unknown>;
}

/** This is longer than the time between two marks, and shorter than a call for notices may take. */
const lateMs = 1_700;

/** A member that is cut off is considered silent after this time. */
const silentMs = 3_000;

type Play = (stage: Stage, race: Race) => Promise<void>;

const plays: readonly Play[] = [
  writeWhileListing,
  overtakeRead,
  (stage, race) => completeQuorumLate(stage, race, 'slow notice'),
  (stage, race) => delayNotices(stage, race, 'slow'),
  (stage, race) => completeQuorumLate(stage, race, 'repair'),
  (stage, race) => delayNotices(stage, race, 'lost'),
  (stage, race) => completeQuorumLate(stage, race, 'no source'),
  (stage, race) => completeQuorumLate(stage, race, 'lost source'),
  replaceSource,
];

/** Counts the plays of each run. The run's array of machines identifies it. */
const playsBegun = new WeakMap<Stage['machines'], number>();

/** A run has time for about eight plays. They take turns, because a draw would leave some out. */
export function raceWithWatch(stage: Stage): Promise<Undo | undefined> {
  const turn = playsBegun.get(stage.machines) ?? stage.pick([...plays.keys()])!;
  playsBegun.set(stage.machines, turn + 1);
  return race(stage, plays[turn % plays.length]!);
}

/** Rule *Notices*: new keys are written all the time while a watch subscribes and lists over slow links. */
async function writeWhileListing(stage: Stage, { key, owners, server, watch, run }: Race): Promise<void> {
  for (const owner of owners) stage.slow(server, owner, 150);
  const synced = watch({ prefix: key });
  for (let index = 0; index < 16; index += 1) {
    await run({ kind: 'put', key: `${key}/${index}` });
    await stage.sleep(40);
  }
  await synced;
}

/** Rule *Watch reads*: the owners have answered the read for one write, and the notices of the next write overtake these answers. */
async function overtakeRead(stage: Stage, { owners, server, watch, run }: Race): Promise<void> {
  await watch();
  for (const owner of owners) stage.slow(server, owner, 100);
  await run({ kind: 'put', level: 'all' });
  await stage.sleep(40);
  for (const owner of owners) stage.slow(owner, server, 600);
  await stage.sleep(250);
  await stage.end();
  await run({ kind: stage.pick(['put', 'delete'] as const)!, level: 'all' });
  await stage.sleep(600);
}

/**
 * Rules *Notices*, *Watch reads*, *Marks* and *Watch sources*: a write lies on the first owner alone,
 * whose notice leads to a read of the other two. Only then the third owner gets it, from the writer or by repair.
 * That owner's notice is slow or never comes, or it is no source because its stream has just broken.
 */
async function completeQuorumLate(
  stage: Stage,
  { owners: [first, second, third], server, watch, run }: Race,
  story: 'slow notice' | 'no source' | 'lost source' | 'repair',
): Promise<void> {
  await run({ kind: 'put', level: 'all' });
  await watch();
  if (story === 'no source') {
    stage.reset(server, [third]);
    await stage.sleep(100);
  }
  stage.cut([first], story === 'repair' ? [second, third] : [second]);
  stage.cut([second], [third]);
  stage.slow(first, third, 400);
  stage.slow(server, first, 200);
  const put = run({ kind: 'put', level: story === 'repair' ? 'one' : 'quorum' });
  await stage.sleep(300);
  if (story === 'slow notice') stage.slow(third, server, lateMs);
  if (story === 'lost source') stage.cutOneWay([third], [server]);
  await put;
  if (story === 'lost source') await (stage.chance(0.5) ? stage.lose(third) : stage.sleep(lateMs));
  await stage.sleep(story === 'repair' ? 0 : lateMs);
}

/** Rule *Watch sources*: an owner returns with an empty disk. Sooner or later the watch has to rely on it, because another one is lost. */
async function replaceSource(
  stage: Stage,
  { owners: [first, second, third], server, watch, run }: Race,
): Promise<void> {
  await watch();
  stage.cut([first], [second]);
  await run({ kind: 'put' });
  await stage.lose(third);
  await stage.end();
  await stage.sleep(stage.pick([100, 1_000, silentMs])!);
  stage.cut([server], [first]);
  await run({ kind: stage.pick(['put', 'delete'] as const)! });
  await stage.sleep(lateMs);
}

/** Rules *Marks* and *Gaps*: all notices of a write are slower than the next pings, or are lost with their connections. */
async function delayNotices(
  stage: Stage,
  { owners, server, watch, run }: Race,
  story: 'slow' | 'lost',
): Promise<void> {
  await watch();
  await stage.sleep(100);
  for (const owner of owners) stage.slow(owner, server, lateMs);
  await run({ kind: 'put', level: 'all' });
  await stage.sleep(20);
  await stage.end();
  if (story === 'lost') stage.reset(server, owners);
}

async function race(stage: Stage, play: Play): Promise<Undo | undefined> {
  const key = `watched-${Math.round(stage.nowMs)}`;
  const lists = ownerLists(stage.view.layout);
  const numbers = lists[partitionOf(key, lists.length)]!;
  const serving = stage.members.filter(({ isServing }) => isServing);
  const [first, second, third] = numbers.map((number) => serving.find(({ member }) => member === number));
  const server = serving.find(({ member }) => !numbers.includes(member));
  if (first === undefined || second === undefined || third === undefined || server === undefined)
    return undefined;
  const writer = stage.createClient([first.host]);
  const reader = stage.createClient([server.host]);
  let watcher: ClientWatcher | undefined;
  const nextMark = async (): Promise<void> => {
    const { nowMs } = stage;
    await stage.until(() => watcher!.vouchedMs > nowMs, silentMs);
  };
  const watch: Race['watch'] = (keys = { key }) => {
    watcher = reader.watch({ keys });
    return nextMark();
  };
  const run: Race['run'] = (probe) => stage.probes.run([{ key, ...probe }], [writer]);
  // This read connects the writer before the race begins.
  await run({ kind: 'get' });
  await play(stage, { key, owners: [first, second, third], server, watch, run });
  await stage.end();
  // This read repairs what the play has left, and the next mark has to reflect its result.
  await run({ kind: 'get', timeoutMs: lateMs });
  await nextMark();
  watcher?.close({ isAtEnd: false });
  await Promise.all([writer.close(), reader.close()]);
  return stage.end;
}
