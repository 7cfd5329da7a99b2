import type { SeededRandom } from '@kv/testing';
import type { Level } from '@kv/testing/checkers';

import { withCache } from './draw-cache.js';
import { withAtomicReads, withTransactions } from './draw-transactions.js';
import { withUpdates } from './draw-updates.js';
import type { ClientPlan, PlannedOperation } from './plan.js';
import type { Profile } from './profile.js';

export interface OperationsFacts {
  readonly clients: readonly ClientPlan[];
  readonly safetyMs: number;
  /** The approximate number of operations. It is rounded up so that all sequences are equally long. */
  readonly count: number;
  readonly profile: Profile;
}

interface Mix {
  readonly keys: readonly string[];
  /** The consistency levels for each key. A level that is listed twice is drawn twice as often. */
  readonly levels: ReadonlyMap<string, readonly Level[]>;
  readonly getShare: number;
  readonly deleteShare: number;
  readonly ttlShare: number;
  readonly abandonShare: number;
  readonly thinkMs: number;
  readonly coldShare: number;
  readonly ttlMsMax: number;
  readonly scanShare: number;
  readonly rangeLimit: number | undefined;
  readonly timeoutsMs: readonly number[];
}

/** There are many cold keys, so that each is written only a few times. */
const coldKeys = 100;

const ttlMsLong = 4_000;

const roundTripMs = 8;

/** This equals the default timeout of `KvClient`. */
export const timeoutMsDefault = 5_000;

/**
 * Draws the clients' operations. Few keys and bursts make them overlap, and pauses give faults time to act.
 */
export function drawOperations(random: SeededRandom, facts: OperationsFacts): PlannedOperation[] {
  const { clients, safetyMs, count, profile } = facts;
  const sequences = clients.flatMap(({ sequences }, client) =>
    Array.from({ length: sequences }, (_, sequence) => ({ client, sequence })),
  );
  const each = Math.ceil(count / sequences.length);
  const mix = drawMix(random, profile, Math.max(1, safetyMs / each - roundTripMs));
  const operations: PlannedOperation[] = [];
  for (let number = 0; number < each; number += 1) {
    for (const sequence of sequences) {
      const operation = { id: operations.length, ...sequence, ...drawOperation(random, mix) };
      operations.push(profile.hasCache === true ? withCache(random, operation) : operation);
    }
  }
  if (profile.hasAtomicReads === true)
    return operations.map((each) => withAtomicReads(random, withTransactions(random, each)));
  if (profile.hasTransactions === true) return operations.map((each) => withTransactions(random, each));
  if (profile.hasUpdates !== true) return operations;
  const hold = profile.lockTtlMs === undefined ? {} : { hold: { ttlMs: profile.lockTtlMs } };
  return operations.map((each) => ({ ...withUpdates(random, each), ...hold }));
}

function drawMix(random: SeededRandom, profile: Profile, thinkMs: number): Mix {
  const { keysMax = 17, thinkFactor = 1, linearizableShare } = profile;
  const { coldShare = 0.02, scanShare = 0.006, ttlMsMax = ttlMsLong } = profile;
  const keyCount = Math.min(keysMax, 3 + random.below(14));
  const keys = Array.from({ length: keyCount }, (_, index) => `k${index}`);
  const levels = new Map(keys.map((key) => [key, profile.levels ?? drawLevels(random, linearizableShare)]));
  const drawn = {
    getShare: 0.4 + random.float() * 0.25,
    deleteShare: 0.05 + random.float() * 0.15,
    ttlShare: random.float() < 0.5 ? 0 : 0.05 + random.float() * 0.25,
    abandonShare: random.float() < 0.5 ? 0 : random.float() * 0.08,
  };
  return {
    keys,
    levels,
    thinkMs: thinkMs * thinkFactor,
    coldShare,
    scanShare,
    rangeLimit: profile.rangeLimit,
    ttlMsMax,
    timeoutsMs:
      profile.timeoutsMs ??
      (profile.waitsLong === true ? [timeoutMsDefault] : [500, 1_500, 3_000, timeoutMsDefault]),
    ...drawn,
    ...sharesOf(profile),
  };
}

function sharesOf({ getShare, deleteShare, ttlShare, abandonShare }: Profile): Partial<Mix> {
  const given = Object.entries({ getShare, deleteShare, ttlShare, abandonShare });
  return Object.fromEntries(given.filter(([, share]) => share !== undefined));
}

/**
 * Most keys are used at one level, because LINEARIZABLE is promised only for keys that are written at no
 * other.
 */
function drawLevels(random: SeededRandom, linearizableShare = 0.6): readonly Level[] {
  if (random.float() < linearizableShare) return ['linearizable'];
  const draw = random.float();
  if (draw < 0.6) return ['quorum'];
  if (draw < 0.8) return ['quorum', 'quorum', 'all', 'linearizable'];
  if (draw < 0.93) return ['quorum', 'quorum', 'one'];
  return ['one'];
}

function drawOperation(random: SeededRandom, mix: Mix): Omit<PlannedOperation, 'id' | 'client' | 'sequence'> {
  const operation = drawHotOperation(random, mix);
  const draw = random.float();
  if (draw >= mix.coldShare + mix.scanShare) return operation;
  if (draw >= mix.coldShare) {
    // A scan is refused at LINEARIZABLE.
    const level = operation.level === 'linearizable' ? 'quorum' : operation.level;
    return {
      ...operation,
      kind: 'scan',
      level,
      ...(mix.rangeLimit !== undefined && { limit: mix.rangeLimit }),
    };
  }
  const kind = random.float() < 0.6 ? 'delete' : 'put';
  const level = operation.level === 'linearizable' ? operation.level : 'quorum';
  return { ...operation, kind, key: `cold${random.below(coldKeys)}`, level };
}

function drawHotOperation(
  random: SeededRandom,
  mix: Mix,
): Omit<PlannedOperation, 'id' | 'client' | 'sequence'> {
  // Half of all operations go to two keys.
  const key = random.pick(random.float() < 0.5 ? mix.keys.slice(0, 2) : mix.keys);
  const draw = random.float();
  const kind = draw < mix.getShare ? 'get' : draw < mix.getShare + mix.deleteShare ? 'delete' : 'put';
  const isBurst = random.float() < 0.85;
  return {
    kind,
    key,
    level: random.pick(mix.levels.get(key)!),
    ttlMs: random.float() < mix.ttlShare ? drawTtlMs(random, mix) : 0,
    valueBytes: random.float() < 0.95 ? 8 + random.below(60) : random.below(4_000),
    // Operations come in bursts. The pauses between them spread the operations over the whole run.
    thinkMs: isBurst ? random.float() * 4 : random.float() * 2 * (mix.thinkMs / 0.15),
    timeoutMs: random.pick(mix.timeoutsMs),
    abandonMs: random.float() < mix.abandonShare ? 1 + random.below(200) : 0,
    wantPrevious: random.float() < 0.7,
  };
}

function drawTtlMs(random: SeededRandom, { ttlMsMax }: Mix): number {
  return 20 + random.below(random.float() < 0.7 ? ttlMsMax : ttlMsLong);
}
