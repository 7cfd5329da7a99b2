/**
 * Without any fault, up to nine operations of any kinds and levels race on one key,
 * and the checker `contention` gives each a second. Most keys were quiet before,
 * because an operation that finds a key in use takes another path (rules *Strong reads*, *Plain writes* and *Expired tickets*).
 */
import type { Probe } from '../../history/probes.js';
import type { SimulatedClient } from '../../history/simulated-client.js';
import { twinOf } from '../../plan/draw-transactions.js';
import type { Undo } from '../fault.js';
import type { Stage } from './stage.js';

const racersMax = 9;
const races = 40;
const operationMsMax = 1_000;
/** After this long, a ticket no longer tells of a key's last update. */
const quietMs = 1_200;

type Move = Omit<Probe, 'key'>;

interface Field {
  readonly clients: readonly SimulatedClient[];
  /** Amid faults, only the checkers of the history judge a race. */
  readonly isCalm: boolean;
}

const levels = ['one', 'quorum', 'all', 'linearizable', 'linearizable'] as const;
const plainMoves = (['get', 'put', 'put', 'delete'] as const).flatMap((kind) =>
  levels.map((level): Move => ({ kind, level })),
);
const updates = (['put-if-absent', 'put-if-version', 'delete-if-version', 'increment', 'touch'] as const).map(
  (kind): Move => ({ kind }),
);

export async function raceOnKeys(stage: Stage, { isCalm }: { readonly isCalm: boolean }): Promise<Undo> {
  const hosts = stage.machines.map(({ host }) => host);
  const clients = Array.from({ length: racersMax }, () =>
    stage.createClient(stage.chance(0.7) ? hosts : [stage.pick(hosts)!], {
      isCoordinating: stage.chance(0.6),
    }),
  );
  const name = Math.round(stage.nowMs);
  const keys = Array.from(
    { length: races },
    (_, index) => `${index % 3 === 0 ? 'serial' : 'mixed'}-${name}-${index}`,
  );
  // Half of the keys have a past, and the clients get to know the ring.
  for (const key of keys) if (stage.chance(0.5)) await race(stage, key, { clients, isCalm });
  await stage.sleep(quietMs);
  for (const key of keys) {
    do await race(stage, key, { clients, isCalm });
    while (stage.chance(0.2));
  }
  for (const client of clients) await client.close();
  return stage.end;
}

async function race(stage: Stage, key: string, { clients, isCalm }: Field): Promise<void> {
  const racers = stage.pick([2, 2, 3, 3, 4, 6, racersMax])!;
  const stepMs = stage.pick([0, 0.3, 1, 3])!;
  const moves = Array.from({ length: racers }, () => drawMove(stage, key));
  await Promise.all(
    moves.map(async (move, index) => {
      await stage.sleep(stepMs * stage.pick([0, 1, 2, 3, 4])!);
      const beganAtMs = stage.nowMs;
      const client = stage.chance(0.8) ? clients[index]! : clients[0]!;
      const probe = { ...move, key, wantPrevious: stage.chance(0.5) };
      const [failure] = await stage.probes.run([probe], [client]);
      if (!isCalm) return;
      const tookMs = Math.round(stage.nowMs - beganAtMs);
      const what = `in a race of ${racers} on ${key}, a ${move.kind} at ${move.level ?? 'linearizable'}`;
      if (tookMs > operationMsMax) stage.object('contention', `${what} took ${tookMs} ms`);
      if (failure !== undefined && !(failure.outcome === 'unknown' && mayEndUnknown(move, moves)))
        stage.object('contention', `${what} failed: ${failure.message}`);
    }),
  );
}

function drawMove(stage: Stage, key: string): Move {
  if (!key.startsWith('serial')) return stage.pick(stage.chance(0.6) ? plainMoves : updates)!;
  // A write at ONE has no place in the order that judges the keys of transactions.
  if (stage.chance(0.6))
    return stage.pick(plainMoves.filter(({ kind, level }) => kind === 'get' || level !== 'one'))!;
  const checks = stage.chance(0.3) ? [{ key: twinOf(key), entry: undefined }] : [];
  const written = stage.pick([[key], [key, `${key}-other`]])!;
  return stage.pick<Move>([{ kind: 'put-if-version' }, { kind: 'commit', commit: { checks, written } }])!;
}

/** A plain write leaves no receipt, so it can hide what has become of an update. A write with a ticket is safe from that by its mark. */
function mayEndUnknown(move: Move, moves: readonly Move[]): boolean {
  const isPlain = ({ kind }: Move): boolean => kind === 'put' || kind === 'delete';
  return !isPlain(move) && moves.some(isPlain);
}
