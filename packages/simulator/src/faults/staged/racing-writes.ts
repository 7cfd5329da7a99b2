/**
 * Rules *Fast path* and *Write recovery*: clients that know the ring race with default writes on a few keys, alone and in batches. Updates,
 * commits, atomic reads and holds share some of these keys. A fault leaves a proposed version in doubt only if it strikes within a
 * millisecond or two of the write, so short faults strike throughout the race.
 */
import type { Probe } from '../../history/probes.js';
import type { SimulatedClient } from '../../history/simulated-client.js';
import type { Machine } from '../../machines/machine.js';
import type { Undo } from '../fault.js';
import type { Stage } from './stage.js';

const racers = 5;
const raceMs = 2_500;
const keysOfEachUse = 4;
const batchLengthMax = 8;

type Mishap = (stage: Stage, victim: Machine, others: readonly Machine[]) => Promise<void>;

const mishaps: readonly Mishap[] = [loseAnswers, loseAnswers, loseAnswers, lagBehind, lagBehind, freeze];

/** @param beside is a play that runs during the race, such as a change of the members */
export async function raceWrites(stage: Stage, beside?: (stage: Stage) => unknown): Promise<Undo> {
  const endMs = stage.nowMs + raceMs;
  const hosts = stage.members.map(({ host }) => host);
  const clients = Array.from({ length: racers }, () => stage.createClient(hosts));
  const name = Math.round(stage.nowMs);
  const keysOf = (use: string): string[] =>
    Array.from({ length: keysOfEachUse }, (_, index) => `${use}-${name}-${index}`);
  const keys = { plain: keysOf('raced'), mixed: keysOf('mixed'), serial: keysOf('serial') };
  const repeat = async (act: () => Promise<unknown>, restsMs: readonly number[]): Promise<void> => {
    while (stage.nowMs < endMs) {
      await act();
      await stage.sleep(stage.pick(restsMs)!);
    }
  };
  await Promise.all([
    ...clients.map((client) => repeat(() => move(stage, client, keys), [0, 0, 1, 5, 20, 150])),
    repeat(() => strike(stage), [20, 60, 150]),
    stage.sleep(stage.between(300, raceMs / 2)).then(() => (beside ?? loseNode)(stage)),
  ]);
  for (const client of clients) await client.close();
  return stage.end;
}

type Keys = Readonly<Record<'plain' | 'mixed' | 'serial', readonly string[]>>;

function move(stage: Stage, client: SimulatedClient, keys: Keys): Promise<unknown> {
  const { plain, mixed, serial } = keys;
  const write = {
    kind: stage.pick(['put', 'put', 'put', 'delete'] as const)!,
    level: 'linearizable',
    wantPrevious: stage.chance(0.7),
  } as const;
  const ttlMs = (): number => (stage.chance(0.2) ? stage.pick([30, 300, 1_500])! : 0);
  if (stage.chance(0.1)) {
    const length = 2 + stage.pick([0, 2, batchLengthMax - 2])!;
    const batch = Array.from({ length }, () => ({
      ...write,
      key: stage.pick([...plain, ...mixed])!,
      ttlMs: ttlMs(),
    }));
    return stage.probes.runAsOneCall(batch, client);
  }
  const key = stage.pick(stage.pick([plain, plain, mixed, serial])!)!;
  const probes = stage.chance(0.6) ? [{ ...write, key, ttlMs: ttlMs() }] : otherMoves(stage, key, keys);
  return stage.probes.run(probes, [client]);
}

/** Updates are rare, because a key takes no proposed version for a second after one. */
function otherMoves(stage: Stage, key: string, { plain, mixed, serial }: Keys): Probe[] {
  if (plain.includes(key) || stage.chance(0.7)) return [{ kind: 'get', key, level: 'linearizable' }];
  if (mixed.includes(key))
    return [{ kind: stage.pick(['put-if-version', 'touch', 'put-if-absent'] as const)!, key }];
  const commitOf = (...written: string[]): Probe => ({
    kind: 'commit',
    key,
    commit: { checks: [], written },
  });
  return stage.pick<Probe[]>([
    [commitOf(key, `${key}-a`)],
    // Commits on different keys that arrive together are merged.
    [commitOf(key, `${key}-a`), commitOf(`${key}-b`, `${key}-c`), commitOf(`${key}-d`, `${key}-e`)],
    [{ kind: 'atomic-read', key, readKeys: serial, padding: 0 }],
    [{ kind: 'hold', key, readKeys: serial }],
  ])!;
}

/** Lets one short fault strike one member. */
export async function strike(stage: Stage): Promise<void> {
  const mishap = stage.pick(mishaps)!;
  const victim = stage.pick(stage.members)!;
  await mishap(
    stage,
    victim,
    stage.members.filter((member) => member !== victim),
  );
}

/** Requests leave the node, and its connections break before the answers are back. */
async function loseAnswers(stage: Stage, victim: Machine, others: readonly Machine[]): Promise<void> {
  const undos = others.map((other) => stage.slow(other, victim, 100));
  await stage.sleep(stage.pick([5, 15, 40])!);
  for (const undo of undos) await undo();
  stage.reset(victim, others);
}

async function lagBehind(stage: Stage, victim: Machine, others: readonly Machine[]): Promise<void> {
  const undo = stage.slow(stage.pick(others)!, victim, stage.pick([10, 60, 300])!);
  await stage.sleep(50);
  await undo();
}

async function freeze(stage: Stage, victim: Machine): Promise<void> {
  const forMs = stage.pick([30, 100, 200])!;
  victim.pause(forMs);
  await stage.sleep(forMs);
}

export function loseNode(stage: Stage): Promise<void> {
  const victim = stage.pick(stage.members)!;
  return stage.chance(0.3) ? stage.lose(victim) : stage.restart(victim);
}
