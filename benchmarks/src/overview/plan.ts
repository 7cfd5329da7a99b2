import { baseLoad, combine } from '../cluster/settings.js';
import type { Step } from '../cluster/step.js';
import { keyCountFor } from '../load/keys.js';
import type { Load } from '../load/load.js';
import type { Contender } from './contenders.js';
import { type OverviewOptions, type OverviewPart, overviewParts } from './options.js';

const putAndGet = ['put', 'get'] as const;
const clients = 10;
/** A peer has only its client for V8 to compile, where we have three nodes as well. */
const peerRunInShare = 1 / 4;

/** One step for each table, so that a failure costs only that table. */
export function planOf(options: OverviewOptions, present: readonly Contender[]): Step[] {
  const { only, rounds, runInMs } = options;
  const targets = present.map(({ system, durability }) => ({
    ...{ system, durability, nodes: 3 },
    runInMs: system === 'kv' ? runInMs : runInMs * peerRunInShare,
  }));
  return overviewParts
    .filter((part) => only.includes(part))
    .map((part) => ({ part, targets, rounds, loads: () => loadsOf(part, options) }));
}

export function loadsOf(part: OverviewPart, options: OverviewOptions): Load[] {
  const { keys, durationMs, warmUpMs } = options;
  const base = baseLoad({ ...options, valueBytes: 100, seed: 1 });
  switch (part) {
    case 'throughput':
      return combine(putAndGet, options.inFlight).map(([workload, inFlight]) => {
        // With so many in flight etcd answers after hundreds of milliseconds, and in bursts.
        const factor = inFlight > 256 ? 2 : 1;
        return { ...base, workload, inFlight, warmUpMs: factor * warmUpMs, durationMs: factor * durationMs };
      });
    case 'mixes':
      return combine(['read-heavy', 'mixed', 'write-heavy'] as const, ['uniform', 'zipf'] as const).map(
        ([workload, keyOrder]) => ({ ...base, workload, keyOrder }),
      );
    case 'clients':
      return combine(putAndGet, [clients, 256]).map(([workload, inFlight]) => ({
        ...base,
        ...{ workload, inFlight, clients },
      }));
    case 'values':
      return combine(putAndGet, [1_000, 10_000]).map(([workload, valueBytes]) => ({
        ...base,
        ...{ workload, valueBytes, keys: keyCountFor({ keys, valueBytes }), inFlight: 64 },
        // The system before may sync for another second after its turn, on the disk that all share.
        warmUpMs: workload === 'put' ? 4 * warmUpMs : warmUpMs,
      }));
  }
}
